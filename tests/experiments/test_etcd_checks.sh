#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 0.4
# retry: etcd must complete 1,000 operations in a run of fixed length, which repeated elections on a stalling host can prevent
#
# etcd's registers, transactions, versions and leased keys are linearizable, even while its leader is isolated (Jepsen).
. "$(dirname "$0")/lib.sh"

run_experiment redis-lost-update cure=true
sanity_checks
# Each stall of the host can cause an election, and so an outage.
holds "no expectation fails, except about availability" \
	'[.expectations[], .defaults[] | select(.verdict == "fail").expr] | all(test("^(availability|requests|recovery)"))' .verdict_reasons
holds "all checks pass" '.checks | length == 7 and all(.verdict == "pass" and .violations == 0)' .checks
holds "enough operations succeeded for that to be meaningful" '.writes.acked > 100 and .reads.ok > 100' '[.writes, .reads]'
check "the history includes operations with an unknown outcome" \
	jq -es 'map(select(.type == "op" and .outcome == "unknown")) | length > 0' "$run/events.jsonl"

finish
