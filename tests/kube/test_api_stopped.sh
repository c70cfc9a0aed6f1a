#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# test_api_stopped.sh: the API server stops during a fault. The agents end the fault on schedule, and update the status when the
# server is back.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

cleanup()
{
	[ -z "${down:-}" ] || "$cluster" again "$KUBE_DIR" apiserver
	wait_until 60 k get --raw /readyz
}
start_pods a:n1 b:n2
between alone 24s "name: cut, at: 1s, for: 15s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "the partition is active" wait_until 30 path_is_blocked a b
api=$("$cluster" pids "$KUBE_DIR" apiserver)
down=1
kill -KILL "$api"
check "the API server is down" wait_gone 10 "$api"
is "the partition stays active" 0 "$(count_received a b)"
check "the partition heals without the API server" wait_until 40 path_is_open a b
check "the API server is still down" eval '! k get --raw /readyz'
"$cluster" again "$KUBE_DIR" apiserver
down=
check "the API server is back" wait_until 60 k get --raw /readyz
check "the run is reported as finished" wait_phase experiment/alone Finished 90
check "both agents are ready" wait_until 60 agents_ready
check "packets were dropped ($(hits experiment/alone))" test "$(hits experiment/alone)" -gt 0
finish
