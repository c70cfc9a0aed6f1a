#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 150
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Redis 7 with Sentinel, and the master isolated from 10 to 25 s. Acknowledged writes are lost (Jepsen: 56 %; earlier
# measurements: 32-40 %), and there are two masters from about 2.5 s after the partition starts until about 10 s after
# the heal.
. "$(dirname "$0")/lib.sh"

run_experiment redis-sentinel-split-brain
is "its expectations fail, as intended" 1 "$status"
sanity_checks
holds "verdict fail" '.verdict == "fail"' .expectations
r='.split_brain.resources[] | select(.resource == "redis")'
holds "L5" '.split_brain.level == "L5"' .split_brain.level
holds "a second master 2-6 s after the partition starts" \
	"[$r | .claims[] | select(.node != \"n1\")] | .[0].from_s - 10 | . >= 2 and . <= 6" "[$r | .claims]"
holds "the old one is demoted 5-14 s after the heal" "$r | .outlived_heal_s | . >= 5 and . <= 14" "[$r | .outlived_heal_s]"
holds "a certain overlap of two masters for more than 15 s" "$r | .must_overlap_s > 15" "[$r | .must_overlap_s]"
holds "acknowledged writes are lost, 15-60 % of them" '.writes.lost / .writes.acked | . > 0.15 and . < 0.6' .writes
holds "all of them on the old master's side" \
	'.writes.lost_by_side | to_entries | map(select(.value > 0)) | length == 1 and (.[0].key | test("n1"))' .writes
holds "they are lost from the start of the partition until the demotion" \
	'.writes.lost_window_s | .[0] >= 9.5 and .[0] < 11 and .[1] > 25' .writes.lost_window_s
holds "all replicas converge" '.writes.diverged == false' .writes
check "the recorded experiment has its seed" \
	grep -q "seed: $(jq .seed "$run/summary.json")" "$run/experiment.yaml"
mv "$run/summary.json" "$run.summary"
"$CHAOS" report "$run" >/dev/null 2>&1
check "rendered again from the events alone, the summary is the same" cmp "$run.summary" "$run/summary.json"

finish
