#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1800
#
# test_bare.sh: the shipped binary works in a root file system that has nothing else but glibc: that of RHEL 8 (2.28, from the
# compiler's sysroot) and those of Debian 11, 12, 13 and sid.
[ "${1-}" = --unshared ] || [ "$(id -u)" -ne 0 ] || exec unshare --mount "$0" --unshared
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"

mount --mkdir -t tmpfs netns /run/netns
add_netns a b
ip link add eth0 netns a type veth peer name eth0 netns b
ip -n a addr add 192.0.2.1/24 dev eth0 && ip -n a link set eth0 up
ip -n b addr add 192.0.2.2/24 dev eth0 && ip -n b link set eth0 up

for name in trusted other; do
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=$name \
		-addext subjectAltName=IP:192.0.2.2 -keyout "$work/$name.key" -out "$work/$name.crt" 2>/dev/null
done
ip netns exec b openssl s_server -quiet -www -accept 443 -cert "$work/trusted.crt" -key "$work/trusted.key" >/dev/null 2>&1 &
wait_until 60 ip netns exec a curl -sk https://192.0.2.2/
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=rsa -addext subjectAltName=IP:192.0.2.2 \
	-keyout "$work/rsa.key" -out "$work/rsa.crt" 2>/dev/null
ip netns exec b openssl s_server -quiet -www -accept 444 -tls1_2 -cert "$work/rsa.crt" -key "$work/rsa.key" >/dev/null 2>&1 &
wait_until 60 ip netns exec a curl -sk https://192.0.2.2:444/

# experiment WORKLOAD: prints an experiment whose clients in a use the server in b.
experiment()
{
	cat <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: bare}
	spec:
	  duration: 3s
	  endpoints: {a: {netns: a}, b: {netns: b}}
	  observe:
	    workloads: [{name: w, endpoints: [a], target: b, rate: 2/s, timeout: 20s, $1}]
	END
}

# https ROOT BUNDLE CERTIFICATE [PORT]: runs an HTTPS workload with that CA bundle, and prints the outcomes of its requests.
https()
{
	install -D -m 644 "$work/$3.crt" "$1$2"
	experiment "system: http, url: 'https://192.0.2.2:${4:-443}/'" >"$1/https.yaml"
	rm -rf "$1/out"
	"$enter" "$1" chaos run --out /out /https.yaml >"$work/log" 2>&1
	jq -r 'select(.type == "op" and .outcome) | .outcome' "$1/out/events.jsonl" | sort -u | xargs
}

reaches()
{
	ip netns exec a ping -c 1 -W "$1" 192.0.2.2
}

# Prints the shortest round-trip time of a few pings, in milliseconds.
rtt()
{
	ip netns exec a ping -c 3 -i 0.2 -W 20 192.0.2.2 | sed -n 's,^rtt.* = \([0-9]*\).*,\1,p'
}

# under ROOT TEST FAULT...: succeeds if the function TEST does while the fault is active. $to replaces its target.
under()
{
	local pid status

	"$enter" "$1" chaos inject "${@:3}" --from netns:a --to "${to:-netns:b}" >"$work/log" 2>&1 &
	pid=$!
	wait_until 120 "$2"
	status=$?
	kill_own TERM "$pid"
	cat "$work/log"
	return "$status"
}

is_partitioned() { ! reaches 3; }
is_slow() { [ "$(rtt)" -ge 300 ]; }

for system in rhel8 bullseye bookworm trixie sid; do
	root=$work/$system bundle=/etc/ssl/certs/ca-certificates.crt
	if [ $system = rhel8 ]; then
		mkdir "$root" && cp -a "$CHAOS_DIST_CACHE"/toolchain-amd64/x86_64-*/sysroot/lib64 "$root/"
		mkdir "$root/etc" && echo 'ID="rhel"' >"$root/etc/os-release"
		bundle=/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem package=mariadb-connector-c
	else
		extract $system amd64 "$root" libc6 || { fail "$system: its glibc can be downloaded"; continue; }
		mkdir -p "$root/etc" && echo ID=debian >"$root/etc/os-release"
		package=libmariadb3
	fi
	unpack amd64 "$root/usr/bin"
	like "$system: --version" "^chaos $VERSION \(commit $COMMIT, libbpf [0-9.]+\)$" "$("$enter" "$root" chaos --version 2>&1)"

	check "$system: a partition cuts two namespaces apart" under "$root" is_partitioned partition
	like "$system: and reports the packets that it dropped" '[1-9][0-9]* .*dropped|dropped.* [1-9]' "$(<"$work/log")"
	check "$system: they are connected afterwards" wait_until 60 reaches 5
	check "$system: a delay slows them down" under "$root" is_slow delay 300ms

	experiment 'system: http, url: "https://b/", insecure: true' >"$root/name.yaml"
	check "$system: without /etc/hosts, the name of an endpoint resolves" "$enter" "$root" chaos run --out /name /name.yaml

	echo '192.0.2.2 server.test' >"$root/etc/hosts"
	echo 'hosts: files' >"$root/etc/nsswitch.conf"
	to=host:server.test check "$system: a host name is resolved" under "$root" is_partitioned partition

	is "$system: HTTPS trusts the system's CA certificates" ok "$(https "$root" $bundle trusted)" || diag "$(<"$work/log")"
	check "$system: the report is written" test -s "$root/out/report.html"
	is "$system: and no others" fail "$(https "$root" $bundle other)"
	is "$system: TLS 1.2 with RSA" ok "$(https "$root" $bundle rsa 444)"

	experiment 'system: mysql, check: set' >"$root/mysql.yaml"
	like "$system: a missing client library is named with its package" "install the package $package\$" \
		"$("$enter" "$root" chaos run --out /mysql /mysql.yaml 2>&1)"
	rm -rf "$root"
done
finish
