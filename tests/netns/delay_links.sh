#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# retry: a stall of the TAP queue for a second makes half of the packets late, and overflows its ring
#
# delay_links.sh: 250 links, each delayed by 20 ms, carry 100 Mbit/s in total. No packet is lost or early, and half of them are
# less than a millisecond late. `make bench` compares this with other tools.
. "$(dirname "$0")/../lib/tap.sh"
need_root

found=$("$tap_root/tests/bench/lines" 250 100 2)

# value GROUP: prints a result, in ms or packets.
value()
{
	awk -F '\t' -v group="links-$1" '$1 == group && $2 == "chaos" { print $4 + 0 }' <<<"$found"
}

# between LOW VALUE HIGH
between()
{
	awk -v low="$1" -v x="$2" -v high="$3" 'BEGIN { exit !(x != "" && x >= low && x <= high) }'
}

is "no packet is lost" 0 "$(value lost)"
check "none is early" between -0.05 "$(value min)" 1000
check "half of them are less than 1 ms late" between -0.05 "$(value p50)" 1
[ "$tap_bad" -eq 0 ] || diag "$found"
finish
