#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 150
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Like test_redis_sentinel.sh, with min-replicas-to-write 1 and min-replicas-max-lag 10, and the master isolated from 10
# to 30 s. Replicas report every second. The master computes the lag in whole seconds from a cached clock, and checks it
# every second. So it stops when its cron first sees 11: more than 10 s and at most 12 s after the last report, which
# was up to 1 s before the partition. The last lost write is acknowledged 9 to 12 s into the partition (11 s in earlier
# measurements); we allow another second for a busy host. After that the old master refuses writes.
. "$(dirname "$0")/lib.sh"

run_experiment redis-sentinel-split-brain min_replicas=1 outage=20s duration=50s
is "its expectations fail" 1 "$status"
sanity_checks
holds "acknowledged writes are lost" '.writes.lost > 100' .writes
holds "the last lost write is 9-13 s after the partition starts" '.writes.lost_window_s[1] - 10 | . >= 9 and . <= 13' .writes.lost_window_s
check "n1 acknowledges writes before the partition" jq -se 'any(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and .t_ns < 10e9)' "$run/events.jsonl"
is "after that the old master acknowledges nothing during the partition" 0 "$(jq -s '
	map(select(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and
		   .invoke_ns > 23e9 and .t_ns < 30e9)) | length' "$run/events.jsonl")"
holds "all replicas converge" '.writes.diverged == false' .writes

finish
