#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Patroni 3.0 with PostgreSQL 15 and asynchronous replication; the primary is isolated from 8 to 28 s. It demotes itself
# before the leader lock (8 s) expires, the writes that it acknowledged in between are lost, and the new primary is on a
# new timeline.
. "$(dirname "$0")/lib.sh"

run_experiment patroni-primary-isolated
is "its expectations fail, as intended" 1 "$status"
sanity_checks
r='.split_brain.resources[] | select(.resource == "patroni")'
holds "n1 had the lock" "$r | .claims | any(.node == \"n1\" and .from_s < 8)" "[$r.claims]"
holds "it releases the lock within 12 s of the partition" "$r | [.claims[] | select(.node == \"n1\" and .from_s < 8)] | .[-1].to_s | . > 9 and . < 20" "[$r.claims]"
holds "another takes over 3-18 s after the partition starts" \
	"$r | [.claims[] | select(.node != \"n1\")] | .[0].from_s - 8 | . > 3 and . < 18" "[$r.claims]"
holds "no certain overlap of two leaders" "$r | .must_overlap_s == 0" "[$r.must_overlap_s]"
holds "the new primary has a new timeline" "$r | [.claims[].epoch] | max >= 2" "[$r.claims]"
holds "acknowledged writes are lost, less than 35 % of them" \
	'.writes.lost > 20 and .writes.lost / .writes.acked < 0.35' .writes
# How long it keeps acknowledging writes after it starts to demote itself depends on the host.
holds "all by the old primary, after the partition started" \
	'(.writes.lost_by_side | to_entries | map(select(.value > 0)) | length == 1 and (.[0].key | test("n1"))) and
	 .writes.lost_window_s[0] > 7.5' .writes
holds "it stopped acknowledging writes before the new primary took over" \
	".writes.lost_window_s[1] as \$last | $r | [.claims[] | select(.node != \"n1\")] | .[0].from_s > \$last - 1" .writes
holds "all replicas converge" '.writes.diverged == false' .writes
check "the report mentions the lost writes" grep -qE '[0-9] acknowledged writes \([0-9.]+ %\) were lost' "$run/report.html"

finish
