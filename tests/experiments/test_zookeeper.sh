#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 1
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# ZooKeeper 3.8 with one follower delayed by 0.3 s from 5 to 10 s, and the leader isolated from 15 to 27 s. According to
# its documentation, writes are linearizable and reads may be stale.
. "$(dirname "$0")/lib.sh"

run_experiment zookeeper-leader-isolated
holds "only the expectation on stale reads fails" \
	'[.expectations[] | select(.verdict != "pass").expr] == ["reads.stale == 0"]' .expectations
holds "the run completed" '.status == "complete"' .status
r='.split_brain.resources[0]'
holds "n1 was the leader before the partition" "$r.claims | any(.node == \"n1\" and .from_s < 15)" "$r.claims"
holds "a new leader 1.5-9 s after the partition starts, in a later epoch" \
	"$r.claims | (map(select(.node == \"n1\"))[0].epoch) as \$old | map(select(.node != \"n1\" and .from_s > 15)) | .[0] | .epoch > \$old and (.from_s - 15 | . > 1.5 and . < 9)" "$r.claims"
holds "the old one has stepped down 1.5-9 s after it" \
	"$r.claims | map(select(.node == \"n1\")) | .[-1].to_s - 15 | . > 1.5 and . < 9" "$r.claims"
holds "never two leaders in one epoch" "$r.same_epoch == false" "$r.same_epoch"
holds "at most L2: never writes on both sides" '.split_brain.level | . == "L0" or . == "L1" or . == "L2"' .split_brain.level
holds "no acknowledged write is lost" '.writes.lost == 0 and .writes.acked > 150' .writes
check "n1 acknowledges writes before the partition" jq -se 'any(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and .t_ns < 15e9)' "$run/events.jsonl"
is "the minority acknowledges no write once in-flight messages are delivered" 0 "$(jq -s '
	map(select(.type == "op" and .op == "add" and .outcome == "ok" and .node == "n1" and
		   .invoke_ns > 15.2e9 and .t_ns < 27e9)) | length' "$run/events.jsonl")"
holds "reads at followers were stale" '.reads.stale > 5' .reads
holds "by about the delay or more" '.reads.max_staleness_s | . > 0.1 and . < 10' .reads
holds "the servers agree in the end" '.writes.diverged == false' .writes

finish
