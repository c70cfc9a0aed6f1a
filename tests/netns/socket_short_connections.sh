#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
# cpus: 2
# retry: it needs 1,000 connections in 2 s, which a stall of the host prevents
#
# socket_short_connections.sh: short connections on lo at the highest possible rate, between processes that keep
# forking. Every packet is attributed to its process, and no SYN escapes a partition.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"
SHORTCONN=$O/tests/netns/shortconn
[ -x "$SHORTCONN" ] || skip_all "no $SHORTCONN: make check-netns builds it"

# Use real-time priority where permitted, so that the rate is this host's maximum.
realtime=''
if chrt -r 1 true 2>/dev/null; then realtime='chrt -r 1'; fi

# start NAME ARGUMENT...: starts the tool in $A, and sets NAME_pid, NAME_in and NAME_out.
start()
{
	local line

	# shellcheck disable=SC2086
	start_piped "$1" $realtime ip netns exec "$A" "$SHORTCONN" "${@:2}"
	line=${1}_out
	read -r -t 60 line <&"${!line}" && [ "$line" = ready ]
}

# packets: prints the number of packets sent on lo in $A.
packets()
{
	ip -n "$A" -s -j link show lo | jq '.[0].stats64.tx.packets'
}

if ! ip netns add "$A" || ! ip -n "$A" link set lo up; then
	fail "a namespace"
	finish
fi

# shellcheck disable=SC2154
for mode in tcx clsact; do
	if ! start serve serve 700 701 || ! start call call 127.0.0.1 700 701 2000; then
		fail "$mode: processes"
		break
	fi
	if ! dp_start --mode $mode -m "x=sock:$A:$call_pid" -m "y=sock:$A:$serve_pid" --fault x,y:700,loss=0 \
		--fault y:700,x,loss=0 --oneway x,y:701; then
		fail "$mode: armed"
		continue
	fi
	before=$(packets)
	echo go >&"$serve_in"
	echo go >&"$call_in"
	if ! read -r -t 60 made tried opened ms <&"$call_out"; then
		fail "$mode: the clients connect" "$(cat "$dp_dir/call.err")"
		break
	fi
	after=$(packets)
	read -r there _ <<<"$(hits fault1 x y)"
	read -r back _ <<<"$(hits fault2 y x)"
	read -r matched dropped <<<"$(hits oneway3 x y)"
	echo end >&"$serve_in"
	read -r -t 60 accepted arrived <&"$serve_out"
	exec {call_in}>&- {call_out}<&- {serve_in}>&- {serve_out}<&-
	wait "$call_pid" "$serve_pid"
	diag "$mode: $(((made + tried) * 1000 / ms)) connections a second, of them $((made * 1000 / ms)) whole ones;" \
		"$(((after - before) * 1000 / ms)) packets a second; a process for each 256 on both sides"
	check "$mode: enough connections were made" [ "$made" -gt 1000 ]
	is "$mode: all were accepted" "$made" "$accepted"
	# A SYN is retransmitted if its caller is stalled for a second.
	check "$mode: each SYN to the blocked port was dropped" test "$matched" -ge "$tried" -a "$dropped" = "$matched"
	is "$mode: none connected, none arrived" "0 0" "$opened $arrived"
	is "$mode: each packet on lo was attributed to x and y" $((after - before)) $((there + back + matched))
	dp_stop
	is "$mode: it exits with 0" 0 $?
done
finish
