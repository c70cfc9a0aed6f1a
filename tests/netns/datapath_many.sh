#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# datapath_many.sh: a fault on a hundred targets. The programs are loaded once, and when the owning process is killed
# all targets are reachable immediately, even if the filters are still attached.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

: "${TARGETS:=100}"
N=$TARGETS
expedited=/sys/kernel/rcu_expedited

# each TEXT: prints a line per target, with & replaced by its number.
each()
{
	seq "$N" | sed "s/.*/$1/"
}

# joined SEPARATOR: joins the input lines.
joined()
{
	tr '\n' "$1" | sed 's/.$//'
}

many_cleanup()
{
	each "netns del dp$$-&" | ip -force -batch - 2>/dev/null
	dp_cleanup
}
trap many_cleanup EXIT

# targets: 10.77.0.1 to 10.77.0.$N, on one bridge with the address 10.77.0.254
targets()
{
	local i

	add_netns "$BR" && ip -n "$BR" link add br0 type bridge forward_delay 0 mcast_snooping 0 &&
		ip -n "$BR" link set br0 up && ip -n "$BR" addr add 10.77.0.254/24 dev br0 || return
	each "netns add dp$$-&" | ip -batch - || return
	each "link add p& type veth peer name eth0 netns dp$$-&" | ip -n "$BR" -batch - || return
	each "link set p& master br0 up" | ip -n "$BR" -batch - || return
	for ((i = 1; i <= N; i++)); do
		# No link-local addresses: their multicast, flooded to all ports, fills the backlog that all tests share.
		printf '%s\n' "link set eth0 addrgenmode none" "link set eth0 up" "addr add 10.77.0.$i/24 dev eth0" |
			ip -n "dp$$-$i" -batch - || return
	done
}

# count_reachable: counts the targets that reply to at least one of three pings.
count_reachable()
{
	# shellcheck disable=SC2016
	ip netns exec "$BR" bash -c 'for ((i = 1; i <= $0; i++)); do
		ping -q -c 3 -i 0.1 -W 1 10.77.0.$i >/dev/null 2>&1 && echo $i &
	done; wait' "$N" | wc -l
}

all_reachable()
{
	[ "$(count_reachable)" = "$N" ]
}

# count_programs: counts dpctl's open programs that are larger than the single page of a dispatcher.
count_programs()
{
	# Some descriptors are closed while we read.
	cat /proc/"$dp_pid"/fdinfo/* 2>/dev/null | awk '$1 == "pos:" { program = 0 } $1 == "prog_type:" { program = 1 }
		program && $1 == "memlock:" && $2 > 4096 { n++ } END { print n + 0 }'
}

# highest_fds: prints the types of the descriptors that are released first when dpctl is killed.
highest_fds()
{
	find /proc/"$dp_pid"/fd -printf '%f %l\n' | sort -rn | sed -n '1,2s/^[0-9]* \(anon_inode:\)*\([a-z_-]*\).*/\2/p' | joined ' '
}

# restored: succeeds if no run holds the host-wide rcu_expedited switch. Other tests hold it too, but only briefly.
restored()
{
	! [ "$(cat $expedited 2>/dev/null)" -gt 1 ]
}

# locks: prints the file locks of dpctl's children, one of which holds that switch with a lock.
locks()
{
	local pid

	for pid in $(pgrep -P "$dp_pid"); do
		grep -hs '^lock:' /proc/"$pid"/fdinfo/*
	done
}

killed()
{
	kill -KILL "$dp_pid"
	wait "$dp_pid" 2>/dev/null
	exec {dp_in}>&- {dp_out}<&-
	dp_pid='' dp_in=''
}

targets || { fail "$N targets"; finish; }
check "all targets reply" wait_until 60 all_reachable
members=$(each "-m t&=netns:dp$$-&")
cut=far,$(each "t&" | joined +)

for mode in tcx clsact; do
	# shellcheck disable=SC2086
	if ! dp_start --rcu-expedited --mode $mode --end 600 -m far=cidr:10.77.0.254 $members --cut "$cut"; then
		if grep -q "does not support tcx" "$dp_dir/dp.err"; then skip "$mode" "no tcx"; else fail "$mode: starts"; fi
		continue
	fi
	is "$mode: each program is loaded once" 2 "$(count_programs)"
	is "$mode: attached to all" "$N" "$(dp attached | grep -c eth0)"
	is "$mode: all are partitioned" 0 "$(count_reachable)"
	is "$mode: rcu_expedited is released" "" "$(locks)"
	check "$mode: and restored" wait_until 120 restored
	[ -e $expedited ] || skip "$mode: the order in which descriptors are released" "no $expedited"
	[ $mode = clsact ] || [ ! -e $expedited ] ||
		is "$mode: the programs are released first, then the socket that signals the exit, then the links" "bpf-map socket" "$(highest_fds)"
	killed
	is "$mode, killed: all are reachable" "$N" "$(count_reachable)"
	check "$mode, killed: rcu_expedited is restored" wait_until 120 restored
done
finish
