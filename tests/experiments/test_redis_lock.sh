#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# A lock has a 3 s lease, and from 8 to 20 s its holder's writes take 4 s. Such a write is accepted after the next
# holder's (Kleppmann 2016), unless the storage checks the fencing token.
. "$(dirname "$0")/lib.sh"

run_experiment redis-lock-unfenced
is "its expectations fail, as intended" 1 "$status"
holds "the run completed" '.status == "complete"' .status
c='.checks[] | select(.name == '
holds "the lock itself is correct" \
	"([$c\"lock\")] + [$c\"lock-tokens\")] + [$c\"fenced\")]) | map(.verdict) == [\"pass\", \"pass\", \"pass\"]" .checks
holds "an old holder's write was accepted after a newer one's" \
	"$c\"lock-fence\") | .verdict == \"fail\" and .violations >= 1 and (.witness | length == 2)" .checks
holds "it was the delayed write" \
	"$c\"lock-fence\") | .witness | min_by(.value) | .op == \"use\" and .node == \"c1\" and .return_s - .invoke_s > 3.5" .checks
holds "the violation is described" "$c\"lock-fence\") | .words | test(\"token [0-9]+ was accepted from client 0 on node c1\")" .checks
holds "a storage that checks the token accepts no stale write" "$c\"fenced-fence\") | .verdict == \"pass\"" .checks
check "and refuses some writes" jq -se 'any(.type == "op" and .op == "use" and .workload == "fenced" and .outcome == "fail")' \
	"$run/events.jsonl"

finish
