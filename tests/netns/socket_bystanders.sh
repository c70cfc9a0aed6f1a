#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
#
# socket_bystanders.sh: traffic that is not selected is unaffected, both over veth and on lo, which it shares with two
# processes under delay and loss and two under a partition. The faults are switched on and off in turn.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"
# shellcheck source=tests/netns/tools/peers.sh
. "$(dirname "$0")/tools/peers.sh"
METER=$O/tools/meter
[ -x "$METER" ] || skip_all "no $METER: make check-netns builds it"
noise_pid=''
trap 'noise_end; peers_end; dp_cleanup' EXIT

delay_ms=60 rounds=3 packets=4000

# noise: the selected processes exchange traffic until noise_end.
noise()
{
	(
		while [ ! -e "$dp_dir/quiet" ]; do
			peer_command x flood 127.0.0.1 7002 500
			peer_command x briefly tcp 127.0.0.1 7002
			peer_command p flood 127.0.0.1 7004 500
			peer_command p briefly tcp 127.0.0.1 7004
		done
	) >/dev/null &
	noise_pid=$!
}

noise_end()
{
	[ -n "$noise_pid" ] || return
	: >"$dp_dir/quiet"
	wait "$noise_pid"
	noise_pid=''
}

# datagrams PATH on|off ADDRESS NETNS: appends a line with four counts, MIN and P99 to $dp_dir/udp-PATH-on or -off.
datagrams()
{
	"$METER" udp --send-netns "$A" --recv-netns "$4" --to "$3" --port 7900 --count "$packets" --interval 250us \
		--linger 20ms --wait 30s |
		jq -r '[.lost.packets, .duplicates, .reordered.packets, .corrupted + .unsent, .delay_us.min, .delay_us.p99] | @tsv' \
			>>"$dp_dir/udp-$1-$2"
}

# columns FILE N: prints the sums of the first N columns and the medians of the next two, or nothing unless each round has
# given all of them.
columns()
{
	awk -v n="$2" -v rounds="$rounds" 'function median(c,    i, j, x, v) {
			for (i = 1; i <= NR; i++) {
				x = at[i, c]
				for (j = i; j > 1 && v[j - 1] > x; j--) v[j] = v[j - 1]
				v[j] = x
			}
			return v[int((NR + 1) / 2)]
		}
		{ for (c = 1; c <= NF; c++) { at[NR, c] = $c; sum[c] += $c } }
		NF == n + 2 { complete++ }
		END { if (complete != rounds) exit; for (c = 1; c <= n; c++) printf "%d ", sum[c]; printf "%d %d\n", median(n + 1), median(n + 2) }' "$1"
}

one_round()
{
	local state

	for state in off on; do
		if [ $state = on ]; then dp arm; else dp disarm; fi
		datagrams lo $state 127.0.0.1 "$A"
		datagrams veth $state 10.77.0.2 "$B"
		for kind in udp tcp; do
			# Reorder LOST P50 P99 RETRANSMITTED so that the columns to be summed come first.
			peer_command u trips $kind 127.0.0.1 7006 1000 | awk '{ print $1, $4, $2, $3 }' >>"$dp_dir/$kind-trips-lo-$state"
			peer_command u trips $kind 10.77.0.2 7006 1000 | awk '{ print $1, $4, $2, $3 }' >>"$dp_dir/$kind-trips-veth-$state"
		done
	done
}

three_nodes || { fail "three nodes"; finish; }
# A stall must not cause retransmissions.
for ns in "$A" "$B"; do
	ip netns exec "$ns" sysctl -eqw net.ipv4.tcp_early_retrans=0 net.ipv4.tcp_rto_min_us=10000000
done
for name in x y p q u v; do
	ports=$((${ports:-7000} + 1))
	peer $name "$A" $ports || { fail "process $name"; finish; }
done
peer far "$B" 7006 || { fail "process far"; finish; }
selected=''
for name in x y p q; do selected="$selected -m $name=sock:$A:${peer_pid[$name]}"; done
# shellcheck disable=SC2086
if ! dp_start $selected --fault x,y,delay=${delay_ms}000,loss=0.3 --fault y,x,delay=${delay_ms}000,loss=0.3 --cut p,q \
	--end 3600; then
	fail "armed"
	finish
fi
noise
for ((round = 0; round < rounds; round++)); do one_round; done
noise_end

read -r matched dropped <<<"$(hits fault1 x y)"
check "the fault on x and y was active meanwhile ($matched packets, $dropped lost)" [ "$dropped" -gt 0 ]
read -r matched dropped <<<"$(hits cut3 p q)"
check "p and q were partitioned ($dropped packets)" [ "$dropped" -gt 0 ]
# Half of the delay, in microseconds. A busy host delays some packets by more. If the fault hit only some, they would be lost
# or reordered.
half=$((delay_ms * 500))
for path in lo veth; do
	read -r lost duplicated reordered other min p99 <<<"$(columns "$dp_dir/udp-$path-on" 4)"
	read -r _ _ _ _ off_min off99 <<<"$(columns "$dp_dir/udp-$path-off" 4)"
	is "$path: $((rounds * packets)) datagrams: lost, duplicated, reordered, corrupted or unsent" "0 0 0 0" "$lost $duplicated $reordered $other"
	diag "$path: one way: minimum $min µs on, $off_min off; 99 %: $p99 on, $off99 off (medians of $rounds rounds)"
	check "$path: the datagrams are not delayed" [ "$min" -lt "$half" ]
	for kind in udp tcp; do
		read -r lost retransmitted p50 p99 <<<"$(columns "$dp_dir/$kind-trips-$path-on" 2)"
		read -r _ _ off50 off99 <<<"$(columns "$dp_dir/$kind-trips-$path-off" 2)"
		is "$path: $((rounds * 1000)) $kind round trips: lost, retransmitted" "0 0" "$lost $retransmitted"
		diag "$path: $kind round trip: median $p50 µs on, $off50 off; 99 %: $p99 on, $off99 off"
		check "$path: nor is a $kind round trip" [ "$p50" -lt "$half" ]
	done
done
dp_stop
is "it exits with 0" 0 $?
finish
