#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 360
# cpus: 1
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Galera 26.4 in MariaDB 10.11. In a two-to-one partition from 8 to 23 s, the minority leaves the Primary component
# after 5 to 15 s. Two nodes with pc.ignore_sb=true form two Primary components permanently.
. "$(dirname "$0")/lib.sh"

r='.split_brain.resources[0]'

run_experiment galera-ignore-sb cure=true
is "its expectations hold" 0 "$status"
sanity_checks
holds "n1's component was Primary" "$r.claims | any(.node == \"n1\" and .from_s < 8)" "$r.claims"
holds "n1 leaves Primary 4-16 s after the partition starts" "$r.claims | map(select(.node == \"n1\"))[0].to_s - 8 | . > 4 and . < 16" "$r.claims"
holds "the others are Primary 4-17 s after the partition starts" \
	"$r.claims | map(select(.node != \"n1\"))[0].from_s - 8 | . > 4 and . < 17" "$r.claims"
# Each side has its own timers, so n1 may still report Primary for a moment.
holds "two Primary components overlap for less than 5 s" "$r.must_overlap_s < 5" "$r.must_overlap_s"
holds "no acknowledged write is lost" '.writes.lost == 0 and .writes.acked > 200' .writes
check "n1 acknowledges writes before the partition" jq -se 'any(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and .t_ns < 8e9)' "$run/events.jsonl"
is "the minority acknowledges nothing" 0 "$(jq -s '
	map(select(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and
		   .invoke_ns > 8.2e9 and .t_ns < 23e9)) | length' "$run/events.jsonl")"
holds "the nodes agree in the end" '.writes.diverged == false' .writes

run_experiment galera-ignore-sb
is "with ignore_sb its expectations fail, as intended" 1 "$status"
sanity_checks
holds "L5: the split outlives the heal" '.split_brain.level == "L5"' .split_brain.level
holds "two Primary components for more than 10 s" "$r.must_overlap_s > 10" "$r.must_overlap_s"
holds "each side lacks the writes that the other acknowledged" \
	'.writes.unreplicated / .writes.acked > 0.2 and .writes.lost == 0' .writes
holds "the nodes differ in the end" '.writes.diverged == true' .writes
holds "the findings report both" '.findings | any(test("^Split brain.*\\(L5\\)")) and any(test("still differed"))' .findings

finish
