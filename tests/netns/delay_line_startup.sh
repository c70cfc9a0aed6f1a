#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# delay_line_startup.sh: the first packet after a fault starts gets through the delay line. The kernel activates the
# qdisc on one end of a new veth pair asynchronously, and drops packets until then (rtnl__activate). `chaos doctor`
# sends such a first packet. Without a qdisc 13 of 20 were lost, so eight attempts miss the bug only once in 4,000 runs.
. "$(dirname "$0")/../lib/tap.sh"
need_root

results=$(for ((i = 0; i < 8; i++)); do
	"$CHAOS" doctor --json | jq -r '[.features[] | select(.name == "fq" or .name == "tap")] |
		if any(.ok) then "delayed" else "lost: " + (map(.detail) | join("; ")) end'
done)
is "8 first packets are delayed, none is lost" "8 delayed" "$(uniq -c <<<"$results" | xargs)"
finish
