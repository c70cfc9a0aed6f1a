#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# keepalived 2.2.7 with advertisements every second, and VRRP blocked from 8 to 16 s. Both nodes hold the virtual IP
# from 2.2-3.6 s after the fault starts (3 s plus the skew time after the last advertisement) until the first
# advertisement after the heal.
. "$(dirname "$0")/lib.sh"

run_experiment keepalived-dual-vip
is "its expectation fails" 1 "$status"
sanity_checks
r='.split_brain.resources[0]'
holds "L1: two masters" '.split_brain.level == "L1"' .split_brain.level
holds "n2 takes the address 2.2-4.2 s after the fault starts" \
	"$r.claims | map(select(.node == \"n2\")) | (.[0].from_s - 8 | . >= 2.2 and . <= 4.2)" "$r.claims"
holds "n2 yields within 1.5 s after the heal" \
	"$r.claims | map(select(.node == \"n2\")) | .[-1].to_s - 16 | . >= -0.1 and . <= 1.5" "$r.claims"
# A sampling gap splits a node's claim into several. A claim has ended only if a sample contradicted it.
holds "n1 never releases the address" \
	"$r.claims | map(select(.node == \"n1\")) | length > 0 and .[0].from_s < 1 and all(.ended == false)" "$r.claims"
holds "n2 releases it once" "$r.claims | map(select(.node == \"n2\" and .ended)) | length == 1" "$r.claims"
holds "both held it for 4-7 s" "$r.must_overlap_s | . >= 4 and . <= 7" "$r.must_overlap_s"
holds "VRRP has no epoch" "$r.claims | all(.epoch == null)" "$r.claims"
holds "two masters of one virtual router are seen on the wire" \
	'.findings | any(startswith("Two masters advertised VRRP router 51 (vip) at the same time for "))' .findings
holds "and the address is announced from another MAC address" \
	'.findings | any(startswith("The address 192.0.2.100 was announced from another MAC address "))' .findings
check "n2 captured n1's advertisements throughout, although the fault drops them" jq -s -e '[.[] | select(.type == "vrrp_sender" and
	.node == "n2" and .source == "10.99.0.1" and .event == "stopped")] | length == 1 and .[0].adverts >= 20' "$run/events.jsonl"

finish
