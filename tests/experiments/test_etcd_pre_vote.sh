#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# etcd 3.4 with --pre-vote and its leader isolated from 10 to 22 s behaves as without pre-vote, except that the heal
# causes no election.
. "$(dirname "$0")/lib.sh"

run_experiment etcd-leader-isolated cure=true
is "its expectations hold" 0 "$status"
sanity_checks
r='.split_brain.resources[0]'
holds "n1 was the leader before the partition" "$r.claims | any(.node == \"n1\" and .from_s < 10)" "$r.claims"
holds "a new leader 0.9-5 s after the partition starts" \
	"$r.claims | map(select(.from_s > 10)) | (map(.node) | unique | length) == 1 and (.[0].from_s - 10 | . >= 0.9 and . <= 5)" "$r.claims"
holds "it stays the leader: no election at the heal" "$r.claims | (map(.epoch) | unique | length) == 2 and (.[-1] | .node != \"n1\" and .to_s > 38)" "$r.claims"
holds "never two leaders in one term" "$r.same_epoch == false" "$r.same_epoch"
holds "no acknowledged write is lost" '.writes.lost == 0 and .writes.acked > 300' .writes
holds "no stale read" '.reads.stale == 0' .reads

finish
