#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
#
# A fault hits exactly the packets that the user intends, both between namespaces and within one.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
for program in socat python3 nft jq; do
	command -v $program >/dev/null || skip_all "no $program"
done

C=mc$$ cgroup=''
pair_cleanup()
{
	ip netns del "$C" 2>/dev/null
	[ -z "$cgroup" ] || wait_until 60 rmdir "$cgroup"
}

a() { ip netns exec "$A" "$@"; }
b() { ip netns exec "$B" "$@"; }

limit=30
silent() { ! limit=1 echoes "$@"; }

add_netns "$C" || { fail "a third namespace"; finish; }
ip link add eth0 netns "$C" type veth peer name eth1 netns "$B"
ip -n "$C" link set lo up
ip -n "$C" link set eth0 up
ip -n "$C" addr add 198.51.100.1/24 dev eth0
ip -n "$B" link set eth1 up
ip -n "$B" addr add 198.51.100.2/24 dev eth1

# --- loopback with NAT ----------------------------------------------------------------------------------

# The default of many distributions.
a sysctl -qw net.ipv4.conf.all.rp_filter=1

serve "$A" 15001
server=${bg[0]}
a nft -f - <<'EOT'
table ip nat {
	chain output {
		type nat hook output priority -100
		tcp dport 81 redirect to :15001
	}
}
table inet filter {
	chain input {
		type filter hook input priority 0; policy drop
		iif lo accept
		ct state established,related accept
	}
}
EOT
check "redirected: without a fault" wait_until 60 echoes "$A" 192.0.2.1 81
for what in "delay 100ms" "loss 1%" "rate 10mbit"; do
	# shellcheck disable=SC2086
	inject $what --to "pid:$server" || fail "redirected: $what is active"
	check "redirected: $what, directly" echoes "$A" 192.0.2.1 15001
	check "redirected: $what, through the NAT port" echoes "$A" 192.0.2.1 81
	check "redirected: $what, through 127.0.0.1" echoes "$A" 127.0.0.1 81
	heal
	like "redirected: $what has matched these packets" "packets: [1-9][0-9]* matched" "$(cat "$tmp/fault")"
done
# Policy routing: 198.18.0.0/24 is local only for marked packets.
a sysctl -qw net.ipv4.conf.all.rp_filter=0
a nft -f - <<'EOT'
table ip mangle {
	chain output {
		type route hook output priority -150
		ip daddr 198.18.0.0/24 meta mark set 7
	}
}
EOT
ip -n "$A" rule add fwmark 7 lookup 100
ip -n "$A" route add local 198.18.0.0/24 dev lo table 100
ip -n "$A" route add 198.18.0.0/24 via 192.0.2.2
ip netns exec "$A" socat TCP4-LISTEN:15002,fork,reuseaddr,ip-transparent EXEC:cat >/dev/null 2>&1 &
bg+=($!)
if wait_until 60 echoes "$A" 198.18.0.5 15002; then
	inject delay 100ms --to "pid:$!" || fail "routed by a mark: active"
	check "routed by a mark: a delayed packet keeps its mark" echoes "$A" 198.18.0.5 15002
	heal
	like "routed by a mark: packets were delayed" "[1-9][0-9]* delayed" "$(cat "$tmp/fault")"
else
	skip "routed by a mark" "no such connection can be made here"
fi
a nft delete table ip mangle
is "redirected: the sysctls of lo are restored" "0 0" "$(a sysctl -n net.ipv4.conf.lo.accept_local net.ipv4.conf.lo.route_localnet | xargs)"
is "redirected: no rule is left" "table inet filter table ip nat" "$(a nft list tables | sort | xargs)"
a nft flush ruleset

# --- selecting connections --------------------------------------------------------------------------------

serve "$B" 8080
serve "$B" 9090
serve "$A" 9090
check "the servers respond" wait_until 60 eval 'echoes "$A" 192.0.2.2 8080 && echoes "$A" 192.0.2.2 9090 && echoes "$B" 192.0.2.1 9090'

for ports in '!8080' 1-8079,8081-65535; do
	inject partition --isolate "netns:$B" --port "$ports" || fail "port $ports: active"
	check "port $ports: 8080 is reachable" echoes "$A" 192.0.2.2 8080
	check "port $ports: 9090 is not" silent "$A" 192.0.2.2 9090
	heal
done
inject partition --from "netns:$A" --to "netns:$B" --direction to --state new || fail "new: active"
check "new connections to B fail" silent "$A" 192.0.2.2 8080
check "new connections from B succeed" echoes "$B" 192.0.2.1 9090
heal

# Opens 200 connections, sends ten lines on each, and prints how many fail.
cat >"$tmp/many" <<'EOT'
import socket
import sys
broken = 0
for i in range(200):
    try:
        s = socket.create_connection(("192.0.2.2", 8080), 60)
        for j in range(10):
            s.sendall(b"x\n")
            if not s.recv(2):
                raise OSError
    except OSError:
        broken += 1
print(broken)
EOT
for fault_args in "reset 30%" "reset --connections 30%"; do
	# shellcheck disable=SC2086
	inject $fault_args --to "netns:$B" --seed 1 || fail "$fault_args: active"
	n=$(a python3 "$tmp/many")
	# 30 % of 200, within 5 standard deviations
	check "$fault_args: that fraction of connections fails ($n of 200)" test "$n" -ge 28 -a "$n" -le 92
	heal
done

# --- exclusions ---------------------------------------------------------------------------------------------

for side in --from --isolate; do
	inject partition $side "netns:$B" --not "netns:$C" || fail "$side B but not C: active"
	check "$side B but not C: A does not reach B" silent "$A" 192.0.2.2 8080
	check "$side B but not C: C does" echoes "$C" 198.51.100.2 8080
	heal
done
like "--not that excludes nothing is refused" "excludes nothing" \
	"$("$CHAOS" inject loss 1% --from "netns:$A" --to "netns:$B" --not "netns:$C" --for 1s 2>&1)"

# --- an unrelated process in the target's namespace --------------------------------------------------------

# A namespace has one service in its own cgroup; an unrelated process enters the namespace and then exits.
v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
if mkdir "${v2:-/none}/meant$$" 2>/dev/null; then
	cgroup=$v2/meant$$
	# ip-netns-exec hides the cgroup mounts
	nsenter "--net=/run/netns/$C" bash -c \
		'echo $$ >"$0/cgroup.procs"; exec socat TCP-LISTEN:7070,fork,reuseaddr EXEC:cat' "$cgroup" >/dev/null 2>&1 &
	bg+=($!)
	check "a service in a cgroup responds" wait_until 60 echoes "$B" 198.51.100.1 7070
	inject partition --isolate "cgroup:/meant$$" || fail "a service in a cgroup: active"
	check "a service in a cgroup is isolated" silent "$B" 198.51.100.1 7070
	ip netns exec "$C" sleep 1000 &
	visitor=$!
	bg+=("$visitor")
	# Processes are rescanned at least once a second.
	for ((i = 0; i < 3; i++)); do
		silent "$B" 198.51.100.1 7070 || break
	done
	is "... also while the unrelated process is there" 3 $i
	check "... and so is the unrelated process" silent "$C" 198.51.100.2 8080
	kill $visitor
	check "... and after it has exited" silent "$B" 198.51.100.1 7070
	heal
else
	skip "a visitor in the target's namespace" "no v2 cgroup can be made"
fi

# --- a tunnel in the namespace ------------------------------------------------------------------------------

# copies ADDRESS: sends ten datagrams from A to port 7020 of ADDRESS, which is in B, and prints how many arrive.
cat >"$tmp/copies" <<'EOT'
import socket
import sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
if sys.argv[1] == "send":
    for i in range(10):
        s.sendto(b"x", (sys.argv[2], 7020))
    sys.exit()
s.bind((sys.argv[2], 7020))
s.settimeout(60)
print("ready", flush=True)
n = 0
try:
    while True:
        s.recv(10)
        n += 1
        if n == 20:
            s.settimeout(0.3)  # for surplus copies
except socket.timeout:
    print(n, flush=True)
EOT
copies()
{
	local pid

	: >"$tmp/copies.out"
	b python3 "$tmp/copies" receive "$1" >"$tmp/copies.out" 2>&1 &
	pid=$!
	wait_until 60 grep -q ready "$tmp/copies.out" && a python3 "$tmp/copies" send "$1"
	wait $pid
	sed -n 2p "$tmp/copies.out"
}
n=1
for ns in "$A" "$B"; do
	ip -n "$ns" link add tunnel type vxlan id 7 local 192.0.2.$n remote 192.0.2.$((3 - n)) dstport 4789 2>/dev/null &&
		ip -n "$ns" link set tunnel up && ip -n "$ns" addr add 203.0.113.$n/24 dev tunnel
	n=$((n + 1))
done
if [ "$n" = 3 ] && ip -n "$B" link show tunnel >/dev/null 2>&1; then
	check "the tunnel is up" wait_until 60 echoes "$A" 203.0.113.2 8080
	for side in "--to netns:$B" "--from netns:$A"; do
		# shellcheck disable=SC2086
		inject duplicate 100% $side || fail "tunnel, $side: active"
		is "tunnel, $side: each packet is duplicated once" 20 "$(copies 203.0.113.2)"
		is "tunnel, $side: outside the tunnel too" 20 "$(copies 192.0.2.2)"
		heal
	done
else
	skip "a tunnel in the namespace" "this kernel has no VXLAN"
fi

# --- prefixes ----------------------------------------------------------------------------------------------

inject partition --from "netns:$A" --to cidr:::/0 || fail "::/0: active"
check "::/0 is IPv6" silent "$A" fd00:2::2 8080
check "::/0 is not IPv4" echoes "$A" 192.0.2.2 8080
heal
inject partition --from "netns:$A" --to cidr:0.0.0.0/0 || fail "0.0.0.0/0: active"
check "0.0.0.0/0 is IPv4" silent "$A" 192.0.2.2 8080
check "0.0.0.0/0 is not IPv6" echoes "$A" fd00:2::2 8080
heal

# --- more faults than the kernel's rule table holds --------------------------------------------------------

# list COUNT MILLISECONDS: prints an experiment with COUNT faults on one edge, which start at this interval.
list()
{
	local i

	cat <<-EOT
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: list}
	spec:
	  duration: 10m
	  endpoints: {a: {netns: $A}, b: {netns: $B}}
	  faults:
	EOT
	for ((i = 0; i < $1; i++)); do
		echo "  - {name: f$i, at: $((i * $2))ms, for: 100ms, loss: 100%, from: a, to: b}"
	done
}
# The last fault does not end, so that it is hit however late the pings are.
list 18 100 | sed '$s/for: 100ms, //' >"$tmp/list.yaml"
list 18 1 >"$tmp/heap.yaml"
check "18 consecutive faults: check accepts them" "$CHAOS" check "$tmp/list.yaml"
out=$("$CHAOS" check "$tmp/heap.yaml" 2>&1)
like "18 concurrent faults: check refuses them" "more than 15 rules at the same time" "$out"
is "run refuses them with the same message" "$out" "$("$CHAOS" run "$tmp/heap.yaml" --out "$tmp/heap" 2>&1)"
a ping -q -i 0.02 192.0.2.2 >/dev/null 2>&1 &
bg+=($!)
start_and_wait_armed run "$tmp/list.yaml" --out "$tmp/run"
wait_until 60 grep -q "f17: first packet hit" "$tmp/fault"
heal
n=$(jq '.faults[] | select(.name == "f17").hits.dropped' "$tmp/run/summary.json")
check "18 consecutive faults: the last one hits as well ($n packets)" test "${n:-0}" -gt 0 || diag "$(cat "$tmp/fault")"

# ---- endpoints that are isolated together ----

serve "$B" 7321
serve "$B" 7322
wait_until 60 echoes "$A" 192.0.2.2 7322
cat >"$tmp/together.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 200s
  endpoints: {app: netns:$A, db: {netns: $B, ports: 7321}}
  faults: [{name: cut, at: 0s, partition: {isolate: [app, db]}}]
END
start_and_wait_armed run "$tmp/together.yaml" --out "$tmp/together"
check "isolated endpoints reach each other, although only one has ports" wait_until 30 echoes "$A" 192.0.2.2 7321
is "but not the other ports at that address" cut "$(echoes "$A" 192.0.2.2 7322 || echo cut)"
heal
finish
