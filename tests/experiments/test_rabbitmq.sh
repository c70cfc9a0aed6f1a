#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# RabbitMQ 3.10 with one of three nodes isolated from 8 to 23 s. With `ignore`, the queue has a leader on each side and
# the split persists. With `pause_minority` or a quorum queue, only the majority continues. The run with
# `pause_minority` needs PAUSE_MINORITY=1, which `make test-all` sets.
. "$(dirname "$0")/lib.sh"

# acked OP FROM TO: counts the successful operations of clients on n1 that started and ended in this interval, in
# seconds.
acked()
{
	jq -s --arg op "$1" "map(select(.type == \"op\" and .op == \$op and .outcome == \"ok\" and .node == \"n1\" and
		.value != null and .invoke_ns > $2 * 1e9 and .t_ns < $3 * 1e9)) | length" "$run/events.jsonl"
}

r='.split_brain.resources[0]'
c='.checks[] | select(.name == "queue")'

run_experiment rabbitmq-ignore
is "ignore: its expectations fail, as intended" 1 "$status"
sanity_checks
holds "ignore: L5, the split outlives the heal" '.split_brain.level == "L5"' .split_brain.level
holds "ignore: until the end of the run" "$r.outlived_heal_s > 10" "$r"
holds "ignore: two leaders for more than 10 s" "$r.must_overlap_s > 10" "$r.must_overlap_s"
# Which violation is reported first depends on the exact time of the partition.
holds "ignore: messages are delivered twice or out of order, or are missing on one side" "$c | .violations > 50 and (.words | test(\"twice|was in the queue|out of order\"))" .checks
check "ignore: the minority accepts messages" test "$(acked push 15 23)" -gt 20
check "ignore: and delivers messages" test "$(acked pop 15 23)" -gt 0
ignored=$(jq "[$c][0].violations" "$run/summary.json")

if [ -n "${PAUSE_MINORITY-}" ]; then
	run_experiment rabbitmq-ignore partition_handling=pause_minority
	holds "pause_minority: the run completed" '.status == "complete"' .status
	is "pause_minority: the minority accepts nothing once it has detected the partition" 0 "$(acked push 17 23)"
	is "pause_minority: and delivers nothing" 0 "$(acked pop 17 23)"
	holds "pause_minority: no split after the heal" "$r.claims | map(select(.to_s > 40)) | length <= 1" "$r.claims"
	holds "pause_minority: far fewer violations than with ignore ($ignored)" "$c | .violations < $ignored / 2" .checks
fi

run_experiment rabbitmq-ignore cure=true
holds "quorum queue: the run completed" '.status == "complete"' .status
is "quorum queue: the minority accepts nothing" 0 "$(acked push 8.2 23)"
is "quorum queue: and delivers nothing once it has detected the partition" 0 "$(acked pop 17 23)"
check "quorum queue: the majority continues" test "$(jq -s 'map(select(.type == "op" and .op == "push" and
	.outcome == "ok" and .node == "n2" and .invoke_ns > 17e9 and .t_ns < 23e9)) | length' "$run/events.jsonl")" -gt 20
holds "quorum queue: far fewer violations than with ignore ($ignored)" "$c | .violations < $ignored / 2" .checks

finish
