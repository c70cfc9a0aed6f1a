#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# Webhook events whose responses are lost are delivered again. With an idempotency key, each takes effect only once.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../lib/stalls.sh"

run_experiment webhook-duplicates
is "its expectations fail, as intended" 1 "$status"
sanity_checks
# sent WORKLOAD counts the events that the sender started; counted WORKLOAD prints the receiver's final count.
sent()
{
	jq -s "map(select(.type == \"op\" and .workload == \"$1\" and .op == \"inc\" and .invoke_ns != null)) | length" "$run/events.jsonl"
}
counted()
{
	jq -s "map(select(.type == \"final\" and .workload == \"$1\")) | last | .values[0][1]" "$run/events.jsonl"
}
diag "naive: $(sent naive) sent, $(counted naive) counted; keyed: $(sent keyed) sent, $(counted keyed) counted"
check "without keys the receiver counts more events than were sent" test "$(counted naive)" -ge $(($(sent naive) + 10))
is "with keys it counts each once" "$(sent keyed)" "$(counted keyed)"
holds "the checker finds it" '.checks[] | select(.name == "naive") | .verdict == "fail" and .violations > 0' .checks
holds "and describes it" \
	'.checks[] | select(.name == "naive") | .words | test("returned [0-9]+, but only [0-9]+ adds had been invoked when it completed")' .checks
holds "with keys the check passes" '.checks[] | select(.name == "keyed") | .verdict == "pass"' .checks
# The storm is so small that a stall of the sender takes it below the threshold.
storm='.herd.kind == "retry storm"'
if ! jq -e "$storm" "$run/summary.json" >/dev/null && was_stalled "$run"; then
	flaky "the sender has stalled"
	storm='any(.herd.metrics[]; .metric == "syn" and .amplification > 1)'
fi
holds "the sender's retries are a small retry storm" "$storm" .herd

finish
