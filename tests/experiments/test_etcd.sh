#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 150
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# etcd 3.4 stays linearizable with its leader isolated from 10 to 22 s (Jepsen). Earlier measurements: a new term after
# 1.4 s, the old leader steps down after 1.9 s, the minority acknowledges nothing, and the heal causes another election.
. "$(dirname "$0")/lib.sh"

run_experiment etcd-leader-isolated
is "an expectation fails" 1 "$status"
sanity_checks
holds "only that on the time without a leader" \
	'[.expectations[] | select(.verdict != "pass").expr] == ["availability.leaderless <= 500ms"]' .expectations
r='.split_brain.resources[0]'
holds "n1 was the leader before the partition" "$r.claims | any(.node == \"n1\" and .from_s < 10)" "$r.claims"
# The election timeout is 10 ticks of 100 ms. The first may come at once, and the last heartbeat a tick before the cut.
holds "a new term after 0.8-5 s, on the other side" \
	"$r.claims | map(select(.node != \"n1\" and .from_s > 10 and .from_s < 22)) |
	 length >= 1 and (.[0].from_s - 10 | . >= 0.8 and . <= 5)" "$r.claims"
holds "the old claim ends 0.9-3.5 s after the partition starts" \
	"$r.claims | map(select(.node == \"n1\" and .from_s < 10)) | .[-1].to_s - 10 | . >= 0.9 and . <= 3.5" "$r.claims"
holds "never two leaders in one term" "$r.same_epoch == false" "$r.same_epoch"
holds "terms increase" "$r.claims | sort_by(.from_s) | map(.epoch) | . == sort" "$r.claims"
holds "at most L1" '.split_brain.level | . == "L0" or . == "L1"' .split_brain.level
holds "no acknowledged write is lost" '.writes.lost == 0 and .writes.acked > 300' .writes
holds "no stale read" '.reads.stale == 0' .reads
holds "the replicas agree" '.writes.diverged == false' .writes
check "n1 acknowledges writes before the partition" jq -se 'any(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and .t_ns < 10e9)' "$run/events.jsonl"
is "the minority acknowledges nothing once in-flight messages are delivered" 0 "$(jq -s '
	map(select(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and
		   .invoke_ns > 10.1e9 and .t_ns < 22e9)) | length' "$run/events.jsonl")"
holds "the heal causes another election" "$r.claims | any(.from_s > 22)" "$r.claims"

finish
