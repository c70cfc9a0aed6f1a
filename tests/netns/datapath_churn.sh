#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# datapath_churn.sh: the fault covers devices and addresses that appear while it is active within 1 s, and tolerates
# those that disappear.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }

ms_since()
{
	echo $(((${EPOCHREALTIME/./} - $1) / 1000))
}

# becomes_blocked NAME NS ADDRESS [PING OPTION...]: checks that packets stop passing, and keeps the shortest time that this took. A
# stall of the host makes any one of these times longer, but not all.
fastest=60000
becomes_blocked()
{
	local name=$1 start=${EPOCHREALTIME/./} took

	shift
	# dpctl handles pending notifications before it responds.
	dp attached >/dev/null
	check "$name" wait_until 60 unreached "$@"
	# The ping that detected it waited 0.3 s itself.
	took=$(($(ms_since "$start") - 300))
	[ "$took" -ge "$fastest" ] || fastest=$took
	diag "$name: after at most $took ms"
	check "$name, and stays blocked" no_reach "$@"
}

unreached()
{
	! reach "$@"
}

# attached_to IFNAME NODE
attached_to()
{
	dp attached | grep -qx "$2 $1"
}

not_attached_to()
{
	! attached_to "$@"
}

for mode in tcx clsact; do
	# shellcheck disable=SC2086
	dp_start --mode $mode $members --cut a,b || fail "$mode: starts"

	ip -n "$A" addr add 10.77.0.11/24 dev eth0
	becomes_blocked "$mode: a new address of a" "$A" 10.77.0.2 -I 10.77.0.11
	ip -n "$B" addr add fd77::22/64 dev eth0 nodad
	check "$mode: c reaches a new address of b" wait_until 60 reach "$C" fd77::22
	becomes_blocked "$mode: a does not" "$A" fd77::22

	wire "$B" eth1
	ip -n "$B" addr add 10.77.0.12/24 dev eth1
	becomes_blocked "$mode: a new device of b" "$A" 10.77.0.12
	check "$mode: programs are attached to it" attached_to eth1 b
	ip -n "$C" neigh flush dev eth0
	check "$mode: c reaches it" wait_until 60 reach "$C" 10.77.0.12

	if have_vlan; then
		ip -n "$A" link add link eth0 name eth0.9 type vlan id 9
		check "$mode: programs are attached to a new VLAN" wait_until 60 attached_to eth0.9 a
		ip -n "$A" link del eth0.9
	else
		skip "$mode: programs are attached to a new VLAN" "this kernel has no VLAN devices (CONFIG_VLAN_8021Q)"
	fi

	# The address moves, like a virtual IP: it belongs to the node that got it last.
	ip -n "$B" addr del 10.77.0.12/24 dev eth1
	ip -n "$C" addr add 10.77.0.12/24 dev eth0
	ip -n "$A" neigh flush dev eth0
	check "$mode: an address that moved to c is reachable" wait_until 60 reach "$A" 10.77.0.12
	ip -n "$C" addr del 10.77.0.12/24 dev eth0

	ip -n "$B" link del eth1
	check "$mode: a deleted device is no longer tracked" wait_until 60 not_attached_to eth1 b
	check "$mode: and reported" wait_until 60 grep -q 'eth1 of .b. is gone' "$dp_dir/dp.err"
	check "$mode: the rest is still partitioned" no_reach "$A" 10.77.0.2
	ip -n "$A" addr del 10.77.0.11/24 dev eth0
	ip -n "$B" addr del fd77::22/64 dev eth0
	dp_stop
	is "$mode: it exits with 0" 0 $?
done

# Deleting a namespace during the fault is not an error.
# shellcheck disable=SC2086
dp_start $members --cut a,b --cut a,c || fail "starts"
ip netns del "$C"
check "a deleted namespace: the rest is still partitioned" no_reach "$A" 10.77.0.2
dp_stop
is "a deleted namespace: it exits with 0" 0 $?

# A namespace loses all its devices and gets them back.
dp_start -m "a=netns:$A" -m "b=netns:$B" --cut a,b || fail "starts"
ip -n "$B" link del eth0
check "the only device is deleted" wait_until 60 not_attached_to eth0 b
wire "$B" eth0
ip -n "$B" addr add 10.77.0.2/24 dev eth0
ip -n "$A" neigh flush dev eth0
becomes_blocked "it is recreated" "$A" 10.77.0.2
dp disarm
check "disarmed, a reaches it" wait_until 60 reach "$A" 10.77.0.2
dp_stop
check "the fault follows within 1 s ($fastest ms)" test "$fastest" -lt 1000
finish
