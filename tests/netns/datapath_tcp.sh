#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
# retry: it compares retransmission times within 10 %, which a stall of the host exceeds
#
# datapath_tcp.sh: TCP behaves under a partition as with an unplugged cable: SYNs and data are retransmitted at the same
# times, within 10 %, as with the receiver's interface down. Packets are dropped at the receiver's ingress, and at the
# sender's egress when the receiver is remote; with tcx and with clsact. Times are from TCP_INFO, polled every millisecond.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

WATCH_MS=5500
# Real-time priority, where permitted, keeps other tests from delaying the polls.
realtime=()
if chrt -f 2 true 2>/dev/null; then realtime=(chrt -f 2); fi

three_nodes || { fail "three nodes"; finish; }
# Permanent neighbour entries keep a silent peer from becoming unreachable, which is a different error.
for pair in "$A 10.77.0.2 $B" "$B 10.77.0.1 $A"; do
	# shellcheck disable=SC2086
	set -- $pair
	ip -n "$1" neigh replace "$2" lladdr "$(ip -n "$3" -o link show eth0 | sed 's/.*link.ether \([^ ]*\).*/\1/')" \
		dev eth0 nud permanent
done

# measure NAME: connect, have `cut_now` called, and write the retransmission times to $dp_dir/NAME
measure()
{
	local line

	start_piped other "${realtime[@]}" "$NETIO" retrans "$A" 10.77.0.1 "$B" 10.77.0.2 $WATCH_MS
	if ! read -r -t 60 line <&"$other_out" || [ "$line" != connected ]; then
		diag "$(cat "$dp_dir/other.err")"
		return 1
	fi
	cut_now
	echo >&"$other_in"
	while read -r -t 60 line <&"$other_out"; do
		echo "$line"
	done >"$dp_dir/$1"
	other_stop
	diag "$1: $(tr '\n' ';' <"$dp_dir/$1")"
}

# alike NAME WHAT: compares the retransmission times of WHAT (data, syn) under NAME with those of the unplugged cable.
alike()
{
	paste -d ' ' <(grep "^$2" "$dp_dir/cable" | tr ' ' '\n') <(grep "^$2" "$dp_dir/$1" | tr ' ' '\n') | awk '
		NR == 1 { next }
		NF != 2 { print "not the same number of them"; bad = 1; next }
		{ d = ($2 - $1) / $1; if (d < 0) d = -d; if (d > worst) worst = d; n++ }
		END { printf "%d times, the worst differs by %.1f%%\n", n, 100 * worst; exit bad || n < 4 || worst > 0.1 }'
}

# cable: the receiver's interface is down
cable()
{
	cut_now() { ip -n "$B" link set eth0 down; }
	measure cable || fail "cable"
	ip -n "$B" link set eth0 up
	ip -n "$B" addr add fd77::2/64 dev eth0 nodad 2>/dev/null
	wait_until 60 reach "$A" 10.77.0.2 || fail "the link is up again"
	ip -n "$B" neigh replace 10.77.0.1 lladdr "$(ip -n "$A" -o link show eth0 | sed 's/.*link.ether \([^ ]*\).*/\1/')" \
		dev eth0 nud permanent
}

# cut MODE WHERE: measures our partition, attached with MODE at WHERE (receiver, sender).
cut()
{
	local far="-m b=netns:$B --cut a,b"

	[ "$2" = receiver ] || far="-m far=cidr:10.77.0.2 --cut a,far"
	cut_now() { dp arm; }
	# shellcheck disable=SC2086
	dp_start --mode "$1" -m "a=netns:$A" $far || fail "$1: starts"
	dp disarm
	measure "$1-at-the-$2" || fail "$1: measured"
	dp_stop
}

cable
for mode in tcx clsact; do
	for where in receiver sender; do
		name=$mode-at-the-$where
		cut $mode $where
		for what in data syn; do
			if detail=$(alike $name $what); then pass "$name: $what"; else fail "$name: $what"; fi
			diag "$detail"
		done
	done
done
finish
