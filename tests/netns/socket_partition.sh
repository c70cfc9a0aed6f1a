#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# socket_partition.sh: partitions between processes, which are identified by their sockets: on lo, across namespaces,
# and from remote peers. Other processes are unaffected.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"
# shellcheck source=tests/netns/tools/peers.sh
. "$(dirname "$0")/tools/peers.sh"
trap 'peers_end; dp_cleanup' EXIT

three_nodes || { fail "three nodes"; finish; }
before=$(state "$A" "$B" "$C")
# Three processes in one namespace, two in others.
if ! { peer x "$A" 7001 && peer y "$A" 7002 && peer z "$A" 7003 && peer far "$B" 7001 && peer other "$C" 7001; }; then
	fail "five processes" "$(cat "$dp_dir"/*.err)"
	finish
fi
pid() { echo "${peer_pid[$1]}"; }

# Connections that are established before the fault.
is "before: x has a connection to y" ok "$(peer_command x hold 127.0.0.1 7002)"
is "before: so has z" ok "$(peer_command z hold 127.0.0.1 7002)"

# shellcheck disable=SC2086
for mode in tcx clsact; do
	if ! dp_start --mode $mode -m "x=sock:$A:$(pid x)" -m "y=sock:$A:$(pid y)" --cut x,y; then
		fail "$mode: x and y are partitioned"
		continue
	fi
	for to in "127.0.0.1 tcp" "::1 tcp" "10.77.0.1 tcp" "127.0.0.1 udp" "::1 udp"; do
		read -r addr proto <<<"$to"
		is "$mode: x does not reach y ($to)" timeout "$(peer_command x briefly "$proto" "$addr" 7002)"
		is "$mode: nor y x ($to)" timeout "$(peer_command y briefly "$proto" "$addr" 7001)"
		is "$mode: x reaches z ($to)" ok "$(peer_command x "$proto" "$addr" 7003)"
		is "$mode: z reaches y ($to)" ok "$(peer_command z "$proto" "$addr" 7002)"
	done
	is "$mode: the established connection is blocked too" timeout "$(peer_command x briefly use)"
	is "$mode: z's is not" ok "$(peer_command z use)"
	is "$mode: a child of x counts as x" timeout "$(peer_command x briefly fork tcp 127.0.0.1 7002)"
	is "$mode: x reaches far" ok "$(peer_command x tcp 10.77.0.2 7001)"
	is "$mode: far reaches y" ok "$(peer_command far tcp 10.77.0.1 7002)"
	check "$mode: ping on lo belongs to no process" reach "$A" 127.0.0.1
	dp disarm
	is "$mode: disarmed, x reaches y" ok "$(peer_command x tcp 127.0.0.1 7002)"
	dp arm
	# Change the membership: endpoint y now selects process z.
	dp "processes y $(pid z)" >/dev/null
	is "$mode: x reaches the former member of y" ok "$(peer_command x tcp 127.0.0.1 7002)"
	is "$mode: but not the new one" timeout "$(peer_command x briefly tcp 127.0.0.1 7003)"
	dp "processes y" >/dev/null
	is "$mode: an empty y blocks nothing" ok "$(peer_command x tcp 127.0.0.1 7003)"
	dp_stop
	is "$mode: it exits with 0" 0 $?
	is "$mode: x reaches y afterwards" ok "$(peer_command x tcp 127.0.0.1 7002)"
	as_before "$mode: nothing has changed" "$before" "$A" "$B" "$C"
	# The old connection went through the partition; open a new one for the next round.
	is "$mode: a new connection" ok "$(peer_command x hold 127.0.0.1 7002)"
done

# Across namespaces: x in A and far in B, both selected by their sockets. y and z share A with x.
dp_start -m "x=sock:$A:$(pid x)" -m "far=sock:$B:$(pid far)" --cut x,far || fail "between namespaces"
is "between: x does not reach far" timeout "$(peer_command x briefly tcp 10.77.0.2 7001)"
is "between: nor over UDP and IPv6" timeout "$(peer_command x briefly udp fd77::2 7001)"
is "between: far does not reach x" timeout "$(peer_command far briefly tcp 10.77.0.1 7001)"
is "between: z reaches far" ok "$(peer_command z tcp 10.77.0.2 7001)"
is "between: far reaches y" ok "$(peer_command far udp 10.77.0.1 7002)"
is "between: x reaches other" ok "$(peer_command x tcp 10.77.0.3 7001)"
dp_stop

# Isolated from everything, including the other processes in its namespace.
dp_start -m "x=sock:$A:$(pid x)" --cut x,any || fail "isolated"
is "isolated: x does not reach z" timeout "$(peer_command x briefly tcp 127.0.0.1 7003)"
is "isolated: nor far" timeout "$(peer_command x briefly tcp 10.77.0.2 7001)"
is "isolated: far does not reach x" timeout "$(peer_command far briefly tcp 10.77.0.1 7001)"
is "isolated: y reaches z" ok "$(peer_command y tcp 127.0.0.1 7003)"
dp "processes x $(pid x) $(pid y)" >/dev/null
is "isolated together: x reaches y" ok "$(peer_command x tcp 127.0.0.1 7002)"
is "isolated together: y does not reach z" timeout "$(peer_command y briefly tcp 127.0.0.1 7003)"
is "isolated: z reaches far" ok "$(peer_command z tcp 10.77.0.2 7001)"
dp_stop

# From a process to a whole namespace, and to a port selected by address.
dp_start -m "x=sock:$A:$(pid x)" -m "b=netns:$B" -m far=cidr:10.77.0.3/32 --cut x,b --oneway x,far:7001 ||
	fail "to a namespace"
is "to a namespace: x is blocked" timeout "$(peer_command x briefly tcp 10.77.0.2 7001)"
is "to a namespace: y is not" ok "$(peer_command y tcp 10.77.0.2 7001)"
is "to an address: x is blocked" timeout "$(peer_command x briefly tcp 10.77.0.3 7001)"
is "to an address: y is not" ok "$(peer_command y tcp 10.77.0.3 7001)"
dp_stop

# A per-process delay through the delay line; other processes are not delayed.
dp_start -m "x=sock:$A:$(pid x)" -m "y=sock:$A:$(pid y)" -m "far=sock:$B:$(pid far)" --fault x,y,delay=300000 --fault x,far,delay=300000 ||
	fail "a delay"
slow() { awk -v t="$1" 'BEGIN { exit !(t ~ /^[0-9]/ && t >= 300) }'; }
# quick ADDRESS PORT: succeeds if z connects without the delay.
quick() { awk -v t="$(peer_command z ms "$@")" 'BEGIN { exit !(t ~ /^[0-9]/ && t < 300) }'; }
t=$(peer_command x ms 127.0.0.1 7002)
check "a delay: x to y on lo ($t ms)" slow "$t"
t=$(peer_command x ms ::1 7002)
check "a delay: over IPv6 ($t ms)" slow "$t"
t=$(peer_command x ms 10.77.0.2 7001)
check "a delay: x to far ($t ms)" slow "$t"
check_twice "a delay: not z to y" quick 127.0.0.1 7002
check_twice "a delay: not z to far" quick 10.77.0.2 7001
dp_stop

# The sockets of a killed process still send packets. The peer must not see the connection close.
is "killed: z has a connection to y" ok "$(peer_command z hold 127.0.0.1 7002)"
dp_start -m "z=sock:$A:$(pid z)" -m "y=sock:$A:$(pid y)" --cut z,y || fail "killed"
is "killed: it is blocked" timeout "$(peer_command z briefly use)"
n_eofs=$(peer_command y eofs)
kill -KILL "$(pid z)"
wait_gone 60 "$(pid z)"
# After this exchange, z's last packets have been sent and y has been scheduled.
is "killed: x reaches y" ok "$(peer_command x tcp 127.0.0.1 7002)"
is "killed: y has seen only x's connection close" $((n_eofs + 1)) "$(peer_command y eofs)"
# The orphaned socket still belongs to z after the run's tables change.
dp "processes z $(pid other)" >/dev/null
is "killed: x reaches y again" ok "$(peer_command x tcp 127.0.0.1 7002)"
is "killed: still nothing from z arrives" $((n_eofs + 2)) "$(peer_command y eofs)"
dp_stop
peer_end z
peer z "$A" 7003 || fail "z again"

# A connection that one process opens and another uses.
peer_command y take "$dp_dir/u" >"$dp_dir/took" &
wait_until 60 test -S "$dp_dir/u"
is "passed on: z connects to far and passes the socket on" ok "$(peer_command z pass "$dp_dir/u" 10.77.0.2 7001)"
wait $!
is "passed on: y has it" ok "$(cat "$dp_dir/took")"
is "passed on: it works" ok "$(peer_command y use)"
dp_start -m "y=sock:$A:$(pid y)" -m "b=netns:$B" --cut y,b || fail "passed on"
is "passed on: it belongs to y" timeout "$(peer_command y briefly use)"
dp_stop
finish
