#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 0.4
#
# PostgreSQL 15 with a streaming replica whose traffic is delayed by 0.6 s from 8 to 16 s. Reads at the replica are
# stale by that much.
. "$(dirname "$0")/lib.sh"

run_experiment postgres-stale-replica
is "its expectations fail, as intended" 1 "$status"
holds "the run completed" '.status == "complete"' .status
holds "the fault delayed packets, and was cleared" '.faults | all(.hits.delayed > 10 and .cleared_at_s != null)' .faults
holds "reads were stale" '.reads.stale > 20' .reads
holds "by about the delay" '.reads.max_staleness_s | . > 0.4 and . < 6' .reads
is "all of them at the replica" '["n2"]' "$(jq -c '[.checks[] | select(.name == "register") | .witness[-1].node]' "$run/summary.json")"
c='.checks[] | select(.name == '
holds "the register check fails, with a short witness" \
	"$c\"register\") | .verdict == \"fail\" and (.witness | length <= 4)" .checks
holds "nothing is lost, and both servers converge" \
	".writes.lost == 0 and .writes.diverged == false and ($c\"register-final\") | .verdict == \"pass\")" .checks

finish
