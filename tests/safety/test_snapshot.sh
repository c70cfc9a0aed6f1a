#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# alone
#
# test_snapshot.sh: the snapshot that the other tests rely on detects every kind of leftover.
. "$(dirname "$0")/lib.sh"
private_host "$@"
make_pair

snapshot a b >"$work/before"
snapshot a b >"$work/again"
check "nothing changes by itself" diff "$work/before" "$work/again"
can_ping a 192.0.2.2 >/dev/null
check "traffic does not count as a change" same_as "$work/before" a b

# detects NAME PLANT REMOVE: checks that the change made by PLANT is detected, and that REMOVE restores the snapshot.
detects()
{
	local planted

	if ! eval "$2" >"$work/out" 2>&1; then
		skip "$1" "cannot be made here: $(head -n 1 "$work/out")"
		return
	fi
	same_as "$work/before" a b
	planted=$?
	eval "$3" >"$work/out" 2>&1
	if [ "$planted" -eq 0 ]; then
		fail "$1" "a leftover that was not found: $2"
	elif ! wait_until 5 same_as "$work/before" a b; then
		fail "$1" "still different: $(cat "$work/difference" "$work/out")"
	else
		pass "$1"
	fi
}

detects "a device on the host" "ip link add v0 type veth peer name v1" "ip link del v0"
detects "a device in a namespace" "ip -n a link add v0 type veth peer name v1" "ip -n a link del v0"
detects "an address" "ip -n b addr add 198.51.100.1/32 dev eth0" "ip -n b addr del 198.51.100.1/32 dev eth0"
detects "a route" "ip -n a route add 198.51.100.0/24 via 192.0.2.2" "ip -n a route del 198.51.100.0/24"
detects "a rule" "ip -n a rule add from 198.51.100.1 lookup 100" "ip -n a rule del from 198.51.100.1 lookup 100"
detects "a clsact qdisc" "tc -n b qdisc add dev eth0 clsact" "tc -n b qdisc del dev eth0 clsact"
detects "a filter" \
	"tc -n a filter add dev eth0 ingress prio 9 u32 match u32 0 0 flowid 1:1" \
	"tc -n a filter del dev eth0 ingress prio 9"
detects "another root qdisc" "tc -n b qdisc add dev eth0 root pfifo limit 10" "tc -n b qdisc del dev eth0 root"
detects "a device that is down" "ip -n b link set lo down" "ip -n b link set lo up"
detects "an MTU" "ip -n b link set eth0 mtu 1400" "ip -n b link set eth0 mtu 1500"
detects "a sysctl" "ip netns exec b sysctl -w net.ipv4.ip_forward=1" \
	"ip netns exec b sysctl -w net.ipv4.ip_forward=0"
detects "a named namespace" "ip netns add c" "ip netns del c"
# A process in a network namespace of its own; its pid is in $child.
unnamed_netns()
{
	unshare --net sleep 60 &
	child=$!
	wait_until 5 other_netns
}

other_netns()
{
	[ "$(readlink "/proc/$child/ns/net")" != "$(readlink /proc/self/ns/net)" ]
}

end_child()
{
	kill -9 "$child"
	wait "$child"
	true
}

detects "a process in a namespace without a name" unnamed_netns end_child
detects "a namespace that only a file descriptor holds" \
	"unnamed_netns && exec 9<\"/proc/\$child/ns/net\" && end_child" "exec 9<&-"
detects "a mount" "mkdir -p $work/m && mount -t tmpfs x $work/m" "umount $work/m"
detects "a pin" "bpftool map create /sys/fs/bpf/chaos_x type array key 4 value 4 entries 1 name chaos_x" \
	"rm /sys/fs/bpf/chaos_x"
detects "a firewall rule" "ip netns exec a nft add table inet x" "ip netns exec a nft delete table inet x"
detects "a crashed run's directory" "mkdir -p /run/chaos/x" "rm -r /run/chaos"
# Removing a third party's qdisc is a difference too.
detects "a third-party qdisc that was removed" "tc -n a qdisc del dev eth0 root" \
	"tc -n a qdisc add dev eth0 root handle 7: tbf rate 1gbit burst 1mb latency 50ms"

finish
