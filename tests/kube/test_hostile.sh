#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_hostile.sh: a tenant's objects neither exhaust the agents' memory, nor gain a permission that nobody has checked.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

later=$ns-later
cleanup()
{
	k delete namespace "$later" --wait=false >/dev/null 2>&1
}
restarts()
{
	k -n netchaos get pods -l app.kubernetes.io/name=chaos-agent -o jsonpath='{.items[*].status.containerStatuses[0].restartCount}'
}
kn create rolebinding user --clusterrole=chaos-edit --user=tenant >/dev/null
start_pods a:n1 b:n2
before=$(restarts)
like "both agents have a restart count" '^[0-9]+ [0-9]+$' "$before"

# ---- a namespace that does not exist yet

check "a tenant names a namespace that does not exist" wait_until 10 eval 'kn --as=tenant create -f - <<<"{apiVersion: chaos-mesh.org/v1alpha1,
	kind: NetworkChaos, metadata: {name: early}, spec: {action: partition, mode: all, direction: both, selector: {namespaces: [$later]}}}"'
check "the object is refused" wait_phase networkchaos/early Refused
check "and is Stalled, for Flux" kn wait networkchaos/early --for=condition=Stalled --timeout=10s
k create namespace "$later" >/dev/null
k annotate namespace "$later" netchaos.dev/allow-from=@rights >/dev/null
wait_until 30 k -n "$later" get serviceaccount default
pod c n1 | k -n "$later" apply -f - >/dev/null
k -n "$later" wait pod c --for=condition=Ready --timeout=90s >/dev/null
k annotate namespace "$later" "netchaos.dev/allow-from=@rights,$ns" --overwrite >/dev/null

# ---- large objects

# objects KIND N SPEC: prints a list of N objects. SPEC is a Python expression.
objects()
{
	python3 -c '
import json, sys
kind, n, spec = sys.argv[1], int(sys.argv[2]), eval(sys.argv[3])
for i in range(n):
    print(json.dumps({"apiVersion": "chaos-mesh.org/v1alpha1", "kind": kind, "metadata": {"name": f"big-{n}-{i}"}, "spec": spec}, separators=",:"))' "$@"
}
like "an object of 1 MB with an unknown field is rejected" 'unknown field "spec.x"' \
	"$(objects PodChaos 1 '{"x": [{}] * 330000}' | kn --as=tenant create -f - 2>&1 | cut -c1-300)"
# The schema does not describe the volumes of a Task, nor a fault that chaos does not support.
workflow='{"entry": "a", "templates": [{"name": "a", "templateType": "PodChaos", "stressChaos": {"x": PADDING},
	"podChaos": {"action": "pod-kill", "mode": "all", "selector": {"labelSelectors": {"name": "nobody"}}}}]}'
# Long strings, because the API server itself needs gigabytes to update objects with as many values as the one above.
objects Workflow 6 "${workflow/PADDING/[\"x\" * 1000] * 1000}" | kn --as=tenant create -f - >/dev/null
check "six Workflows of 1 MB are refused" kn wait workflow --all --for=condition=Stalled --timeout=120s
like "because of their size" 'the limits are' "$(status workflow/big-6-5 .message)"
kn delete workflow --all --wait=false >/dev/null
objects Workflow 20 "${workflow/PADDING/[dict()] * 7900}" | kn --as=tenant create -f - >/dev/null
check "valid objects are refused once those of the namespace need too much memory" wait_phase workflow/big-20-19 Refused
like "the status says so" 'more than 32 MiB' "$(status workflow/big-20-19 .message)"
is "the first one waits for its pods" Pending "$(status workflow/big-20-0 .phase)"
kn delete workflow --all --wait=false >/dev/null

# This pod has 1.45 MB in etcd, and 8.7 MB as JSON. Only a raw request keeps kubectl from escaping it too.
check "a pod is created whose JSON is above the limit of a response" eval 'kn create --raw "/api/v1/namespaces/$ns/pods" -f - >/dev/null' < <(
	python3 -c 'import json; print(json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "big"}, "spec": {
		"schedulerName": "none", "containers": [{"name": "c", "image": "x", "env": [{"name": "A", "value": "<" * 1450000}]}]}}))')

between small 60s "at: 0s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "another run starts" wait_until 90 path_is_blocked a b
is "no agent was restarted" "$before" "$(restarts)"
is "the refused object has not started, though its namespace is now allowed" "Refused null" "$(status networkchaos/early '"\(.phase) \(.selectedAt)"')"
finish
