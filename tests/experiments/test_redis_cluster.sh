#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Redis Cluster with a node timeout of 4 s; a master and a client are in the minority from 5 to 7 s and from 15 to 27 s.
# According to its specification, nothing is lost if the partition heals before the timeout; otherwise the minority's
# writes up to the timeout may be lost.
. "$(dirname "$0")/lib.sh"

run_experiment redis-cluster-minority
is "its expectations fail, as intended" 1 "$status"
sanity_checks
holds "acknowledged writes are lost, 1-20 % of them" '.writes.lost / .writes.acked | . > 0.01 and . < 0.2' .writes
holds "all by the minority" \
	'.writes.lost_by_side | to_entries | map(select(.value > 0)) | length == 1 and (.[0].key | test("n1"))' .writes
holds "none in the short partition; in the long one for at most twice the timeout" \
	'.writes.lost_window_s | .[0] > 14.5 and .[1] - 15 > 2 and .[1] - 15 < 8.5' .writes.lost_window_s
r='.split_brain.resources[0]'
holds "the replica serves the slot 4-11 s after the long partition starts" \
	"$r.claims | map(select(.node == \"n4\"))[0].from_s - 15 | . > 4 and . < 11" "$r.claims"
holds "the old master stops serving it within 9 s of the partition" \
	"$r.claims | map(select(.node == \"n1\"))[-1].to_s - 15 | . > 3 and . < 9" "$r.claims"
holds "master and replicas converge" '.writes.diverged == false' .writes

finish
