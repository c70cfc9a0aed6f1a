#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_probes.sh: invariants with `exec` and `state` get their results through the agent, and only for an object that the
# admission policy has seen. kube/test_probes.sh tests the policy itself.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

serve
pod 1 n1
pod_object 1 n1 web
api POST /apis/apps/v1/namespaces/shop/deployments '{"metadata": {"name": "web"}, "status": {"replicas": 3,
	"conditions": [{"type": "Available", "status": "True"}, {"type": "Progressing", "status": "False"}]}}'
api POST /api/v1/namespaces '{"metadata": {"name": "other", "annotations": {"netchaos.dev/allow-from": "shop"}}}'
start_agent n1

objects=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments
# create NAME INVARIANTS [NAMESPACE]: INVARIANTS is a jq expression.
create()
{
	api POST "$objects" "$(jq -n --arg name "$1" --arg ns "${3:-shop}" 'def web(x): {apiVersion: "apps/v1", resource: "deployments", name: "web"} + x;
		{metadata: {name: $name, namespace: "shop"}, spec: {duration: "2s", settle: "1s", endpoints: {web: {pods: {namespace: $ns, name: "p1"}}},
		invariants: '"$2"' | map({endpoints: ["web"], timeout: "30s"} + .)}}')"
}
# refused NAME REGEX
refused()
{
	wait_until 60 status_is "$1" .phase Refused
	like "$1 is refused" "$2" "$(status "$1" .message)"
}
runs='[{name: "a", exec: {command: "true"}}]'

create unchecked "$runs"
refused unchecked "needs the admission policy netchaos-probes"
for kind in validatingadmissionpolicies validatingadmissionpolicybindings; do
	api POST "/apis/admissionregistration.k8s.io/v1/$kind" '{"metadata": {"name": "netchaos-probes"}}'
done
# shellcheck disable=SC2317
is_old()
{
	[ "$EPOCHSECONDS" -ge $((installed + 2)) ]
}
installed=$EPOCHSECONDS
wait_until 10 is_old
create elsewhere "$runs" other
refused elsewhere "runs only in pods of the object's namespace"
create secret '[{name: "a", state: {apiVersion: "v1", resource: "secrets", name: "db", field: "data.key"}, ok: "."}]'
refused secret "the agents may not get this object"
create subresource '[{name: "a", state: {apiVersion: "v1", resource: "pods", name: "p1/log", field: "x"}, ok: "."}]'
refused subresource "is not a valid name"
is "no command has run" 0 "$(curl -s "$url/fake/log" | grep -c '/exec')"

create all '[{name: "output", exec: {command: "echo \"a b\" c&d"}, ok: "^p1[|]echo[|]a b[|]c&d$"},
	{name: "status-1", exec: {command: "exit 1"}}, {name: "status-2", exec: {command: "exit 2"}},
	{name: "true", state: web({condition: "Available"})}, {name: "false", state: web({condition: "Progressing"})},
	{name: "field", state: web({field: "status.replicas"}), expect: "== 3"},
	{name: "default", state: web({field: "status.readyReplicas", default: "0"}), expect: ">= 1"},
	{name: "missing", state: web({field: "status.redyReplicas"}), expect: "== 0"}]'
check "the run gets a verdict" wait_until 180 status_is all .verdict fail
curl -s "$url/apis/netchaos.dev/v1alpha1/namespaces/shop/results/all-chaos" | jq -r '.data["summary.json"]' >"$tmp/summary.json"
is "each invariant has its result" "output=pass status-1=fail status-2=null true=pass false=fail field=pass default=fail missing=null" \
	"$(jq -r '[.invariants[] | "\(.name)=\(.verdict)"] | join(" ")' "$tmp/summary.json")"
[ "$tap_bad" -eq 0 ] || diag "$(status all .; jq -c .invariants "$tmp/summary.json"; tail -n 30 "$tmp"/agent-*.log)"
finish
