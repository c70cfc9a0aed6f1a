#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 1
#
# Drivers against real servers whose certificate has only a DNS name, like that of a managed database. An endpoint with that
# `host` is trusted; one with another name of the same address is not. SYSTEMS selects some of the servers.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq openssl curl ss; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
[ "${1-}" = private ] || exec unshare --net --mount "$0" private
tmp=$(mktemp -d "${TMPDIR:-/tmp}/drivers-names-XXXXXX") || exit 1
server=
trap 'stop_server; rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

stop_server()
{
	[ -z "$server" ] || kill_own KILL "$server"
	server=
}

# It is almost as long as a name can be.
label=$(printf 'x%.0s' {1..60})
export SERVER_NAME=db.$label.$label.$label.$label.test SECRET=Zq7xW$RANDOM$RANDOM
ip=192.0.2.10
echo "127.0.0.1 localhost $HOSTNAME"$'\n'"$ip $SERVER_NAME other.test" >hosts
ip link set lo up && ip addr add $ip/32 dev lo && mount --bind hosts /etc/hosts || exit 1
request=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2)
"${request[@]}" -subj /O=ca -keyout ca.key -out ca.crt 2>/dev/null
"${request[@]}" -subj /O=client -keyout client.key -out client.crt -CA ca.crt -CAkey ca.key 2>/dev/null
cp "$tap_root/tests/tools/secure_server" .
chmod a+rx . ca.key secure_server

# succeeded FILTER: prints the distinct results of a jq filter.
succeeded()
{
	jq -r "$1" "$system/events.jsonl" | sort -u | paste -sd ' '
}

# Returns true if operations have begun, and a client has the name before those of the host.
is_pinned()
{
	grep -qs invoke_ns "$system/events.jsonl" &&
		head -n 1 "/proc/$(pgrep -o --ns $$ --nslist net -x chaos-client)/root/etc/hosts" | grep -q "^$ip "
}

for system in ${SYSTEMS:-redis memcached etcd postgres mysql nats rabbitmq}; do
	user=root login='user: chaos, password' check=register
	case $system in
	postgres | mysql) user=$system ;;
	nats) login=token ;;
	rabbitmq) check=queue ;;
	esac
	keys="system: $system, ca_file: ca.crt, cert_file: client.crt, key_file: client.key, $login: {env: SECRET}"
	cat >"$system.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 3s
		  settle: 0s
		  endpoints: {db: {host: $SERVER_NAME}, alias: {host: other.test}}
		  observe:
		    workloads:
		      - {name: db, target: db, check: $check, clients: 1, rate: 4/s, timeout: 10s, $keys}
		      - {name: alias, target: alias, check: $check, clients: 1, rate: 4/s, timeout: 10s, $keys}
	END
	[[ ! $system =~ redis|etcd|postgres ]] ||
		echo "    roles: [{resource: r, endpoints: [db, alias], every: 500ms, $keys}]" >>"$system.yaml"
	[ "$system" != postgres ] || cat >>"$system.yaml" <<-END
		  invariants:
		    - {name: own, endpoints: [db], sql: {query: select 1, $keys}, ok: '1'}
		    - {name: named, sql: {host: $SERVER_NAME, query: select 1, $keys}, ok: '1'}
		    - {name: endpoint, sql: {host: db, query: select 1, $keys}, ok: '1'}
	END
	install -do "$user" "$system.data"
	env -C "$system.data" unshare --pid --fork --kill-child setpriv --reuid "$user" --pdeathsig keep \
		"$tmp/secure_server" "$system" $ip "$tmp" >"$system.log" 2>&1 &
	server=$!
	wait_until 240 test -e "$system.data/ready"
	"$CHAOS" run -q --out "$system" "$system.yaml" >>"$system.log" 2>&1 &
	pid=$!
	check "$system: clients need no name server" wait_until 20 is_pinned
	wait $pid
	stop_server
	is "$system: clients trust only the name of the certificate" db \
		"$(succeeded 'select(.type == "op" and .outcome == "ok").workload')" ||
		diag "$(tail -n 30 "$system.log"; succeeded 'select(.error).error')"
	is "$system: those of the other name have tried" "alias db" "$(succeeded 'select(.type == "op" and .invoke_ns).workload')"
	! grep -q roles: "$system.yaml" ||
		is "$system: so do probes" db "$(succeeded 'select(.type == "role" and .role != "error").node')"
	! grep -q invariants: "$system.yaml" ||
		is "$system: and invariants" '["pass","pass","pass"]' "$(jq -c '[.invariants[].verdict]' "$system/summary.json")"
done
finish
