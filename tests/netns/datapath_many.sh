#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# datapath_many.sh: a fault at a hundred targets: the programs are loaded once, and when its owner is killed, all targets
# are open at once, even if the filters are still there.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

: "${TARGETS:=100}"
N=$TARGETS
expedited=/sys/kernel/rcu_expedited

# each TEXT: a line for each target, & is its number
each()
{
	seq "$N" | sed "s/.*/$1/"
}

# joined SEPARATOR: the lines of its input as one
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
		printf '%s\n' "link set eth0 up" "addr add 10.77.0.$i/24 dev eth0" | ip -n "dp$$-$i" -batch - || return
	done
}

# open: how many targets answer one of three packets
open()
{
	# shellcheck disable=SC2016
	ip netns exec "$BR" bash -c 'for ((i = 1; i <= $0; i++)); do
		ping -q -c 3 -i 0.1 -W 1 10.77.0.$i >/dev/null 2>&1 && echo $i &
	done; wait' "$N" | wc -l
}

all_open()
{
	[ "$(open)" = "$N" ]
}

# verified: how many programs dpctl has open that take more than the page of an entry
verified()
{
	# Some files close meanwhile.
	cat /proc/"$dp_pid"/fdinfo/* 2>/dev/null | awk '$1 == "pos:" { program = 0 } $1 == "prog_type:" { program = 1 }
		program && $1 == "memlock:" && $2 > 4096 { n++ } END { print n + 0 }'
}

# last: what dpctl lets go of first when it is killed
last()
{
	find /proc/"$dp_pid"/fd -printf '%f %l\n' | sort -rn | sed -n '1,2s/^[0-9]* \(anon_inode:\)*\([a-z_-]*\).*/\2/p' | joined ' '
}

# grace NAME: nobody's process has the switch of the whole machine. Other tests use it too, for less than a second.
grace()
{
	check "$1: grace periods are as before" wait_until 10 eval "! [ \"\$(cat $expedited 2>/dev/null)\" -gt 1 ]"
}

killed()
{
	kill -KILL "$dp_pid"
	wait "$dp_pid" 2>/dev/null
	exec {dp_in}>&- {dp_out}<&-
	dp_pid='' dp_in=''
}

targets || { fail "$N targets"; finish; }
check "all targets answer" wait_until 10 all_open
members=$(each "-m t&=netns:dp$$-&")
cut=far,$(each "t&" | joined +)

for mode in tcx clsact; do
	# shellcheck disable=SC2086
	if ! dp_start --rcu-expedited --mode $mode --end 600 -m far=cidr:10.77.0.254 $members --cut "$cut"; then
		grep -q "does not support tcx" "$dp_dir/dp.err" || fail "$mode: starts"
		continue
	fi
	is "$mode: each program is loaded once" 2 "$(verified)"
	is "$mode: attached to all" "$N" "$(dp attached | grep -c eth0)"
	is "$mode: all are cut" 0 "$(open)"
	grace "$mode"
	[ $mode = clsact ] || [ ! -e $expedited ] ||
		is "$mode: the programs go first, then whom it tells that it has ended, then the links" "bpf-map socket" "$(last)"
	killed
	is "$mode, killed: all are open" "$N" "$(open)"
	grace "$mode, killed"
done
"$DPCTL" clear >/dev/null
is "clear takes the filters" "" "$(tc -n "dp$$-$N" filter show dev eth0 ingress)"
finish
