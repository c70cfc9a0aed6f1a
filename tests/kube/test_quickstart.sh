#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_quickstart.sh: the quickstart of chaos/docs/kubernetes.md, which isolates the leader of three etcd servers.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

quick=$tap_root/chaos/k8s/quickstart
check "kubectl apply -f chaos/k8s/quickstart" kn apply -f "$quick"
check "three etcd servers are ready" kn rollout status statefulset/etcd --timeout=120s
check "etcd-0 is the leader" kn wait job/etcd-0-leads --for=condition=complete --timeout=90s
check "the run finishes" kn wait experiment/etcd-leader-isolated --for=condition=Finished --timeout=200s
has_verdict()
{
	[ "$(status experiment/etcd-leader-isolated '.verdict // ""')" != "" ]
}
check "the status has a verdict" wait_until 60 has_verdict
diag "$(status experiment/etcd-leader-isolated '{verdict, summary, nodes: (.nodes | map_values(.phase))}')"
expected=pass
if status experiment/etcd-leader-isolated 'select(.verdict == "unknown")' | grep -qE 'was stalled|was not sampled'; then
	flaky "the verdict was unknown, because the host was too busy for the probes"
	expected=unknown
fi
is "the verdict" "$expected" "$(status experiment/etcd-leader-isolated .verdict)"
is "two servers claimed leadership" L1 "$(status experiment/etcd-leader-isolated .summary.split_brain.level)"
is "no acknowledged write is lost" 0 "$(status experiment/etcd-leader-isolated .summary.writes.lost)"
check "writes were acknowledged" test "$(status experiment/etcd-leader-isolated .summary.writes.acked)" -gt 0
check "the Result contains the report" eval 'kn get result etcd-leader-isolated-chaos -o json | jq -e ".binaryData[\"report.html.gz\"]" >/dev/null'
finish
