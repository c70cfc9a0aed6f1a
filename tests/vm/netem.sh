#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# netem.sh: measures netem and chaos with the same parameters and the same meter, one after the other on one kernel:
# `tests/vm/run 6.12 tests/vm/netem.sh`. Prints a line of JSON per measurement:
#
#   {"fault": "loss 10 %", "by": "netem", "kernel": "6.12...", "args": [...], "udp": {...} or "tcp": {...}}
#
# For a delay that both support it also prints a Kolmogorov-Smirnov comparison, {"fault": ..., "ks": {"n": ..., "d":
# ..., "p": ...}}. A tool that lacks a fault has no line for it. COUNT is the number of packets per measurement (5000).
# FAULTS is a pattern that selects the faults.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_meter
make_veth_pair || exit 1
: "${COUNT:=5000}"

release=$(uname -r)

# print_result BY FAULT KEY JSON ARGUMENT...
print_result()
{
	local by=$1 fault=$2 key=$3 json=$4

	shift 4
	if ! jq -M -c --arg by "$by" --arg fault "$fault" --arg key "$key" --arg kernel "$release" \
		'{fault: $fault, by: $by, kernel: $kernel, args: $ARGS.positional, ($key): .}' \
		--args -- "$@" <<<"$json" 2>/dev/null; then
		echo "$fault by $by: $json" >&2
		bad=1
	fi
}

wanted()
{
	# shellcheck disable=SC2053 # a pattern
	[[ $1 == ${FAULTS:-*} ]]
}

# compare FAULT KIND METER-OPTION... -- NETEM-ARGUMENT... [-- CHAOS-ARGUMENT...]: KIND is udp or tcp.
compare()
{
	local fault=$1 kind=$2 options=() netem=() dump=() by found dumped=0

	wanted "$fault" || return
	shift 2
	while [ "$1" != -- ]; do options+=("$1"); shift; done
	shift
	while [ $# -gt 0 ] && [ "$1" != -- ]; do netem+=("$1"); shift; done
	[ $# -eq 0 ] || shift
	rm -f "$work"/dump.*
	for by in netem chaos; do
		local args=("${netem[@]}")
		[ $by = netem ] || args=("$@")
		[ ${#args[@]} -gt 0 ] || continue
		if ! "set_$by" "${args[@]}"; then
			echo "$fault by $by: ${args[*]}: $(cat "$work/out")" >&2
			bad=1
			continue
		fi
		[ "$kind" != udp ] || dump=(--dump "$work/dump.$by")
		found=$("meter_$kind" "${options[@]}" "${dump[@]}" 2>&1)
		"end_$by"
		print_result $by "$fault" "$kind" "$found" "${args[@]}"
		[ ! -s "$work/dump.$by" ] || dumped=$((dumped + 1))
	done
	if [ $dumped -eq 2 ] && [[ $fault == delay* ]]; then
		"$METER" ks "$work/dump.netem" "$work/dump.chaos" |
			jq -M -c --arg fault "$fault" '{fault: $fault, ks: .}'
	fi
}

# Both tools get the same arguments where possible. No delay is a multiple of the interval, or a packet would be due
# whenever another is sent.
udp=(--count "$COUNT" --interval 530us --linger 1s)
! wanted nothing || print_result nothing nothing udp "$(meter_udp "${udp[@]}")"
! wanted 'nothing, TCP' || print_result nothing 'nothing, TCP' tcp "$(meter_tcp --seconds 3)"

compare "loss 10 %"		udp "${udp[@]}" -- loss 10% -- loss 10%
compare "loss 10 %, correlation 25 %" udp "${udp[@]}" -- loss random 10% 25% -- loss 10% 25%
compare "loss gemodel 1 % 10 %"	udp "${udp[@]}" -- loss gemodel 1% 10% -- loss gemodel 1% 10%
compare "delay 20 ms"		udp "${udp[@]}" -- limit 100000 delay 20ms -- delay 20ms
compare "delay 20 ms, TCP"	tcp --seconds 5 -- limit 100000 delay 20ms -- delay 20ms
compare "delay 20 ms 5 ms normal" udp "${udp[@]}" -- limit 100000 delay 20ms 5ms distribution normal -- \
	delay 20ms 5ms --distribution normal
compare "reorder 25 % gap 5"	udp "${udp[@]}" -- limit 100000 delay 20ms reorder 25% gap 5 -- \
	delay 20ms reorder 25% --gap 5
compare "duplicate 5 %"		udp "${udp[@]}" -- duplicate 5% -- duplicate 5%
compare "corrupt 5 %"		udp "${udp[@]}" -- corrupt 5% -- corrupt 5%
compare "rate 10 Mbit/s"	udp --count 2000 --interval 500us --size 1200 --linger 2s -- limit 100000 rate 10mbit -- \
	rate 10mbit --queue 10s
compare "rate 10 Mbit/s, TCP"	tcp --seconds 5 -- limit 1000 rate 10mbit -- rate 10mbit --queue 1500kb
exit "${bad:-0}"
