#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# datapath_partition.sh: a partition blocks the selected traffic and nothing else, with tcx and with clsact.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }
before=$(state "$A" "$B" "$C")

# shellcheck disable=SC2086
for mode in tcx clsact; do
	if ! dp_start --mode $mode $members --cut a,b --traffic; then
		fail "$mode: a and b are partitioned"
		continue
	fi
	is "$mode: the requested attach mode is used" "$mode" "$dp_mech"
	is "$mode: on one device of each node" "a eth0 b eth0 c eth0" "$(dp attached | sort | xargs)"
	check "$mode: a does not reach b" no_reach "$A" 10.77.0.2
	check "$mode: nor b a, over IPv6" no_reach "$B" fd77::1
	check "$mode: a reaches c" reach "$A" 10.77.0.3
	check "$mode: c reaches a, over IPv6" reach "$C" fd77::1
	check "$mode: c reaches b" reach "$C" 10.77.0.2
	is "$mode: requests were counted where they were dropped" "3 3" "$(hits cut1 a b)"
	is "$mode: and in the other direction" "3 3" "$(hits cut1 b a)"
	read -r rx _ tx _ _ _ dropped <<<"$(dp "traffic a")"
	check "$mode: a's traffic is counted ($rx in, $tx out)" test "$rx" -ge 4 -a "$tx" -ge 5
	is "$mode: so are the drops at its hooks" 3 "$dropped"
	like "$mode: an unknown node has no counters" "^error" "$(dp "traffic nobody")"
	dp disarm
	check "$mode: disarmed, a reaches b" reach "$A" 10.77.0.2
	dp arm
	check "$mode: armed again, it does not" no_reach "$A" 10.77.0.2
	dp_stop
	is "$mode: it exits with 0" 0 $?
	check "$mode: a reaches b afterwards" reach "$A" 10.77.0.2
	as_before "$mode: nothing has changed" "$before" "$A" "$B" "$C"
done

# shellcheck disable=SC2086
dp_start $members --oneway a,b || fail "one way"
# b's packets reach a, but a's replies do not reach b.
no_reach "$A" 10.77.0.2
no_reach "$B" 10.77.0.1
is "one way: six packets to b were dropped, requests and replies" "6 6" "$(hits oneway1 a b)"
is "one way: none to a" "0 0" "$(hits oneway1 b a)"
is "one way: a packet is not counted at both of its hooks" "0 0" "$(hits oneway1 a a)"
dp_stop

# shellcheck disable=SC2086
dp_start $members --cut b,any || fail "isolated"
check "isolated: from a" no_reach "$A" 10.77.0.2
check "isolated: from c, over IPv6" no_reach "$C" fd77::2
check "isolated: to c" no_reach "$B" 10.77.0.3
check "isolated: it reaches itself" reach "$B" 10.77.0.2
check "isolated: it reaches itself over loopback" reach "$B" 127.0.0.1
check "isolated: the others reach each other" reach "$A" 10.77.0.3
dp_stop

# A remote peer is selected by address, and packets to it are dropped at the sender's egress.
dp_start -m "a=netns:$A" -m far=cidr:10.77.0.0/30 -m six=cidr:fd77::2 --oneway a,six --loss a,far,1.0 ||
	fail "by address"
check "by address: a does not reach fd77::2" no_reach "$A" fd77::2
check "by address: nor what is in 10.77.0.0/30" no_reach "$A" 10.77.0.2
check "by address: it does reach fd77::3" reach "$A" fd77::3
is "by address: dropped at egress" "3 3" "$(hits oneway1 a six)"
dp_stop

# A device as a member selects the traffic through it, not the rest of its namespace.
dp_start -m "a=netns:$A" -m "up=dev:$C:eth0" --oneway a,up || fail "a device"
is "a device: programs are attached to it and to the other side" "a eth0 up eth0" "$(dp attached | sort | xargs)"
check "a device: packets that arrive on it are dropped" no_reach "$A" 10.77.0.3
check "a device: other senders are unaffected" reach "$B" 10.77.0.3
is "a device: the counters use its name" "3 3" "$(hits oneway1 a up)"
dp_stop

# A port applies to the side that it is given for.
dp_start -m "a=netns:$A" -m "b=netns:$B" --oneway a,b:7001 || fail "ports"
is "ports: to 7001 nothing arrives" "50 0" "$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 50 7001)"
is "ports: to 7002 everything arrives" "50 50" "$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 50 7002)"
is "ports: the reverse direction is unaffected" "50 50" "$("$NETIO" udp "$B" 10.77.0.2 "$A" 10.77.0.1 50 7001)"
check "ports: ICMP is unaffected" reach "$A" 10.77.0.2
dp_stop

# A namespace with itself, over loopback.
dp_start -m "a=netns:$A" --oneway a,a:7001 || fail "loopback"
is "loopback: programs are attached" "a eth0 a lo" "$(dp attached | sort | xargs)"
is "loopback: to 127.0.0.1:7001 nothing arrives" "50 0" \
	"$("$NETIO" udp "$A" 127.0.0.1 "$A" 127.0.0.1 50 7001)"
is "loopback: to ::1 port 7002 everything arrives" "50 50" "$("$NETIO" udp "$A" ::1 "$A" ::1 50 7002)"
is "loopback: each packet matches once" "1" "$(dp hits | awk '$1 == "oneway1" { print $4 == $5 }')"
dp_stop

# Neighbour discovery passes through a partition unless it is explicitly included.
dp_start -m "a=netns:$A" -m "b=netns:$B" --cut a,b || fail "neighbours"
ip -n "$A" neigh flush dev eth0
no_reach "$A" 10.77.0.2
like "a partition does not block ARP by default" "10.77.0.2 .*lladdr" "$(ip -n "$A" neigh)"
dp_stop
dp_start -m "a=netns:$A" -m "b=netns:$B" --cut a,b --neighbour || fail "neighbours"
ip -n "$A" neigh flush dev eth0
no_reach "$A" 10.77.0.2
no_reach "$A" fd77::2
is "with --neighbour it blocks ARP and NDP" "" "$(ip -n "$A" neigh | grep -E '^(10.77.0.2|fd77::2) .*lladdr')"
dp_stop

as_before "nothing has changed" "$before" "$A" "$B" "$C"
finish
