#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# etcd's registers, transactions, versions and leased keys are linearizable, even while its leader is isolated (Jepsen).
. "$(dirname "$0")/lib.sh"

run_experiment etcd-linearizable
is "its expectations hold" 0 "$status"
sound
holds "verdict pass" '.verdict == "pass"' .expectations
holds "all checks pass" '.checks | length == 7 and all(.verdict == "pass" and .violations == 0)' .checks
holds "enough operations succeeded for that to be meaningful" '.writes.acked > 500 and .reads.ok > 500' '[.writes, .reads]'
check "the history includes operations with an unknown outcome" \
	jq -es 'map(select(.type == "op" and .outcome == "unknown")) | length > 0' "$run/events.jsonl"

finish
