#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# inject.sh: typical uses of `chaos inject`. A fault that matches no packet fails, explains why, and suggests what to
# select instead.
# shellcheck source=../safety/lib.sh
. "$(dirname "$0")/../safety/lib.sh"
private_host "$@"
need_chaos

add_netns a b
ip link add eth0 netns a type veth peer name eth0 netns b
for ns in a b; do
	# The kernel's own IPv6 packets could hit a fault that expects none.
	ip netns exec $ns sysctl -qw net.ipv6.conf.all.disable_ipv6=1 net.ipv6.conf.default.disable_ipv6=1
	ip -n $ns link set lo up
	ip -n $ns link set eth0 up
done
ip -n a addr add 192.0.2.1/24 dev eth0
ip -n b addr add 192.0.2.2/24 dev eth0
ip -n a route add 198.51.100.0/24 via 192.0.2.2

# echoes NETNS PORT: starts an echo server.
echoes()
{
	ip netns exec "$1" socat "TCP-LISTEN:$2,fork,reuseaddr" EXEC:cat >/dev/null 2>&1 &
	wait_until 60 sh -c "ip netns exec $1 ss -Htln sport = :$2 | grep -q ."
}

# start_client ADDRESS:PORT: starts a client in a that keeps sending bytes, replacing the previous client. Its pid is in
# $client.
client=
start_client()
{
	kill_own TERM "$client"
	wait_until 60 sh -c '! ip netns exec a ss -Htn state connected exclude time-wait | grep -q .'
	rm -f "$work/echoed"
	ip netns exec a bash -c "exec 3<>/dev/tcp/${1/://} &&
		exec -a talker bash -c 'while printf x >&3; do read -n 1 -u 3 && : >$work/echoed; sleep 0.02; done'" &
	client=$!
	wait_until 60 test -e "$work/echoed" || fail "$1 accepts the connection"
}

# idle NAME ERE ARGUMENT...: expects no hits, exit status 1, and a matching explanation.
idle()
{
	local name=$1 ere=$2 out

	shift 2
	out=$("$CHAOS" -q inject delay 1ms "$@" --for 300ms 2>&1)
	is "$name: exit status" 1 $?
	like "$name: the reason" "^chaos: nothing was hit: .*$ere" "$out"
}

# counts FILTER ARGUMENT...: succeeds if chaos does, and the jq filter is true of the counters. On a busy host the
# senders may not run during a short fault, so longer ones follow.
counts()
{
	local filter=$1 time out

	shift
	for time in 300ms 5s; do
		[ "$time" = 300ms ] || flaky "the counters were not as expected after a shorter fault: $*"
		out=$("$CHAOS" inject "$@" --for "$time" --json) && jq -en "input | $filter" <<<"$out" && return
		echo "$out"
		[ -n "$out" ] || return # It has crashed, or refused its arguments.
	done
	return 1
}

# hits NAME ARGUMENT...: checks that these arguments, such as those that an explanation suggests, hit packets.
hits()
{
	check "$1" counts '.[0].hits.delayed > 0' delay 1ms "${@:2}"
}

echoes a 80
echoes b 80
start_client 192.0.2.2:80
hits "a connection is hit" --from netns:a --to netns:b
idle "another port" 'other ports, as 80$' --from netns:a --to netns:b --port 81
idle "all ports but the one in use" 'only excluded ports, as 80$' --from netns:a --to netns:b --port '!80'
idle "an unused address" 'there is no connection between them now$' --from netns:a --to cidr:192.0.2.77
idle "an interface and its own namespace" 'interface eth0 is in the namespace that is the other side' \
	--from interface:a/eth0 --to netns:a
check "--allow-idle accepts a fault without hits" \
	"$CHAOS" inject delay 1ms --from netns:a --to cidr:192.0.2.77 --for 100ms --allow-idle

start_client 192.0.2.1:80
idle "both ends in one namespace" 'connections of a do not leave it; select it on both sides' --from netns:a
hits "the namespace on both sides" --from netns:a --to netns:a

if command -v nft >/dev/null && ip netns exec a nft -f - <<'RULES'
table ip nat {
	chain out {
		type nat hook output priority -100;
		ip daddr 198.51.100.10 tcp dport 8080 dnat to 192.0.2.2:80
		meta skuid 0 tcp dport 9000 redirect to :15001
	}
}
RULES
then
	start_client 198.51.100.10:8080
	hits "a virtual IP: the fault follows it" --from netns:a --to cidr:198.51.100.10
	hits "with its port" --from netns:a --to cidr:198.51.100.10 --port 8080
	hits "a published port" --from netns:a --to netns:b --port 8080
	hits "a published port in the selector" --from netns:a --to 'netns:b#8080'
	# A service behind a virtual IP, with DNAT on the host between the two namespaces, as in Kubernetes.
	sysctl -qw net.ipv4.ip_forward=1
	for ns in a b; do
		ip link add v$ns type veth peer name eth1 netns $ns
		ip link set v$ns up
		ip -n $ns link set eth1 up
	done
	ip addr add 10.1.0.1/24 dev va
	ip addr add 10.2.0.1/24 dev vb
	ip -n a addr add 10.1.0.2/24 dev eth1
	ip -n b addr add 10.2.0.2/24 dev eth1
	ip -n a route add 10.0.0.0/8 via 10.1.0.1
	ip -n b route add 10.0.0.0/8 via 10.2.0.1
	nft -f - <<-'RULES'
		table ip nat {
			chain pre {
				type nat hook prerouting priority -100;
				ip daddr 10.96.0.10 tcp dport 80 dnat to 10.2.0.2:80
			}
			chain post {
				type nat hook postrouting priority 100;
			}
		}
	RULES
	start_client 10.96.0.10:80
	hits "responses from a service behind a virtual IP" --from netns:b --to netns:a
	hits "requests to it" --from netns:a --to netns:b
	hits "selected by the virtual IP" --from cidr:10.96.0.10 --to netns:a
	nft add rule ip nat post ip daddr 10.2.0.2 masquerade
	start_client 10.96.0.10:80
	hits "responses to a client behind SNAT" --from netns:b --to netns:a
	hits "requests from it" --from netns:a --to netns:b --port 80
	ip netns exec a setpriv --reuid=65534 --clear-groups socat TCP-LISTEN:15001,fork,reuseaddr TCP:192.0.2.2:80 &
	wait_until 60 sh -c "ip netns exec a ss -Htln sport = :15001 | grep -q ."
	start_client 192.0.2.2:9000
	idle "a local proxy" 'port 9000 go through the local proxy .socat. of user .*; for what it sends, select comm:socat' \
		--from netns:a --to netns:b --port 9000
	cat >"$work/e.yaml" <<'EXPERIMENT'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: proxied}
spec:
  duration: 1s
  endpoints: {app: {netns: a}, db: {netns: b}}
  faults: [{name: slow, at: 0s, from: app, to: db, match: {ports: [9000]}, delay: {latency: 1ms}}]
EXPERIMENT
	like "check warns in advance" 'may hit nothing: .* select comm:socat' "$("$CHAOS" check "$work/e.yaml")"
else
	skip "translated addresses" "no nftables here"
fi
# --- argument syntax --------------------------------------------------------------------------------

start_client 192.0.2.2:80
ip netns exec a ping -q -n -i 0.02 192.0.2.2 >/dev/null &
ip netns exec a bash -c 'exec 3<>/dev/udp/192.0.2.2/4433; while :; do echo x >&3; sleep 0.02; done' 2>/dev/null &
ab=(--from netns:a --to netns:b)
check "a bare number is a percentage" counts '.[0] | .dropped > 0 and .dropped == .matched' loss 100 "${ab[@]}"
check "a port with its protocol" counts '.[0].dropped > 0' reject --port 4433/udp "${ab[@]}"
like "a partition with one side has no direction" 'give --from and --to' \
	"$("$CHAOS" inject partition --to netns:b --direction from --dry-run 2>&1)"
check "two directions" counts 'length == 2 and all(.[]; .hits.shaped > 0)' rate 20mbit --back 5mbit "${ab[@]}"
like "several senders share a rate" 'members of .from. share one rate' \
	"$("$CHAOS" inject rate 20mbit --from netns:a --from netns:b --to 203.0.113.1 -- true 2>&1)"
is "one sender has no such warning" 0 "$("$CHAOS" inject rate 20mbit "${ab[@]}" -- true 2>&1 | grep -c 'share one rate')"
check "a bare address with a port" counts '.[0].matched > 0' delay 1ms --from netns:a --to 192.0.2.2:80
check "several selectors on a side" counts '.[0].matched > 0' delay 1ms --from netns:b --from netns:a --to cidr:192.0.2.2 --to cidr:203.0.113.0/24
# A reset ends the client's connection, so a second attempt needs other TCP packets.
ip netns exec a bash -c 'while :; do true </dev/tcp/192.0.2.2/81; sleep 0.1; done' 2>/dev/null &
check "reset and reject: each for its protocol" counts 'length == 2 and all(.[]; .matched > 0)' reset reject "${ab[@]}"
check "reject with --isolate" counts '.[0].matched > 0' reject --isolate netns:b
# A controller that is stalled for a whole period misses a window, and says so.
for ms in 300 5000; do
	[ $ms = 300 ] || flaky "the controller was stalled for a whole period"
	out=$("$CHAOS" inject loss 100 "${ab[@]}" --every $((2 * ms))ms --for ${ms}ms --times 3 2>&1)
	[[ $out == *stalled* ]] || break
done
is "periodic faults" 3 "$(grep -c armed <<<"$out")"
like "a name that does not resolve: the error names the server" 'nosuch.invalid. does not resolve: .*(queried|no name server)' \
	"$("$CHAOS" inject loss 1 --from netns:a --to host:nosuch.invalid 2>&1)"
like "in a user namespace" 'this is a user namespace' "$(unshare -r "$CHAOS" inject loss 1 "${ab[@]}" 2>&1)"
like "another tool's name for a fault" 'unknown fault .latency.; use .delay 100ms' "$("$CHAOS" inject latency 1ms 2>&1)"

# --- in the background ------------------------------------------------------------------------------

run=$("$CHAOS" inject partition --from netns:a --to netns:b --detach)
is "--detach returns with 0" 0 $?
check "once the fault is active" silent a 192.0.2.2
install -m 755 "$CHAOS" /run/tool
for verb in status stop; do
	like "$verb by another user" "root has runs, which only root can see" \
		"$(setpriv --reuid=65534 --regid=65534 --clear-groups /run/tool $verb 2>&1)"
done
wait_until 60 sh -c "'$CHAOS' status | grep -Eq '[0-9] packets? (was|were) dropped'"
like "stop reports the hits" "^$run: ended; partition: [0-9]+ packets? (was|were) dropped" "$("$CHAOS" stop "$run")"
check "and returns once the fault is removed" can_ping a 192.0.2.2
# shellcheck disable=SC2016
check "no helper of a recording keeps the caller's pipe open" timeout 120 bash -c '"$@" 2>&1 | cat' - \
	"$CHAOS" inject partition --from netns:a --to netns:b --detach --name recorded --out /run/recorded --listen 0
"$CHAOS" stop recorded >/dev/null
is "an error before detaching sets the exit status" 2 "$("$CHAOS" inject partition --from netns:a --to netns:nosuch --detach 2>/dev/null; echo $?)"

# The examples of using chaos in a user's own tests.
mkdir "$work/bin"
ln -s "$CHAOS" "$work/bin/chaos"
PATH=$work/bin:$PATH
export PATH
ci=$tap_root/chaos/ci
check "shell" "$ci/fault.sh"
check "pytest" env PYTHONDONTWRITEBYTECODE=1 PYTHONPATH="$ci" python3 -c 'import test_fault; test_fault.test_partition()'
# `go test chaos/ci/fault_test.go` would run it, but takes too long to compile here.
if command -v gofmt >/dev/null; then
	is "Go: its formatting" "" "$(gofmt -l "$ci" 2>&1)"
else
	skip "Go" "it is not installed"
fi
is "none of them leaves a fault active" "nothing is active" "$("$CHAOS" status)"
finish
