#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_assess.sh: `chaos check --kubeconfig` knows what the agents would refuse for lack of a permission, and what they exempt.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../../lib/tap.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$tap_root/tests/netns/tools/agents.sh"

[ -x "$CHAOS" ] || skip_all "no $CHAOS"
tmp=$(mktemp -d) || exit 1
bg=()
trap 'kill "${bg[@]}"; rm -rf "$tmp"' EXIT
serve

all='mode: "all", selector: {}'
cut="action: \"partition\", $all"
tasks='entry: "a", templates: [{name: "a", templateType: "Task", task: {container: {name: "c"}}, conditionalBranches: [{target: "b"}]},
	{name: "b", templateType: "PodChaos", podChaos: {action: "pod-kill", '$all'}}]'

# create RESOURCE NAMESPACE/NAME SPEC [METADATA]
create()
{
	api POST "/apis/chaos-mesh.org/v1alpha1/namespaces/${2%/*}/$1" "$(jq -n "{metadata: {name: \"${2#*/}\", ${4:-}}, spec: {$3}}")"
}
# says NAME REGEX: the result for this object, with its reasons.
says()
{
	like "$1: $2" "$2" "$(jq -r --arg n "$1" '.[] | select(.name == $n) | "\(.runs): \(.reasons | join(" "))"' "$tmp/out")"
}
assess()
{
	"$CHAOS" check --json --kubeconfig "$tmp/config" >"$tmp/out"
}
check_file()
{
	jq -n "{apiVersion: \"chaos-mesh.org/v1alpha1\", kind: \"Workflow\", metadata: {name: \"a\"}, spec: {$tasks}}" >"$tmp/a.yaml"
	"$CHAOS" check --kubeconfig "$tmp/config" --namespace "$1" "$tmp/a.yaml" 2>&1
}
# shellcheck disable=SC2317
policy_is_in_force()
{
	[ "$EPOCHSECONDS" -ge $((installed + 2)) ]
}

for ns in shop granted; do
	api POST "/api/v1/namespaces/$ns/pods" '{"metadata": {"name": "a"}, "spec": {"nodeName": "n1"}, "status": {"phase": "Running", "podIP": "10.1.0.1"}}'
done
create workflows granted/old "$tasks"
create schedules granted/old-schedule "schedule: \"@daily\", type: \"Workflow\", workflow: {$tasks}"
like "a file with a Task, without the policy" netchaos-tasks "$(check_file granted)"
for kind in validatingadmissionpolicies validatingadmissionpolicybindings; do
	api POST "/apis/admissionregistration.k8s.io/v1/$kind" '{"metadata": {"name": "netchaos-tasks"}}'
done
installed=$EPOCHSECONDS
like "without the agents' permission" 'create rolebinding chaos-tasks' "$(check_file shop)"
check "with both" check_file granted

create networkchaos shop/cut "$cut"
create networkchaos shop/rate "action: \"bandwidth\", direction: \"both\", bandwidth: {rate: \"1mbps\", limit: 1, buffer: 1}, $all"
create httpchaos shop/abort "target: \"Request\", port: 80, abort: true, $all"
create schedules shop/nightly "schedule: \"@daily\", type: \"NetworkChaos\", networkChaos: {$cut}"
create networkchaos shop/target "$cut, target: {$all}"
create networkchaos shop/annotated "$cut" 'annotations: {"netchaos.dev/node-traffic": "fault"}'
create networkchaos shop/typo "$cut" 'annotations: {"netchaos.dev/node-traffic": "true"}'
create networkchaos shop/correlated "action: \"loss\", loss: {loss: \"5\", correlation: \"25\"}, $all, target: {$all}"
create networkchaos shop/jitter "action: \"delay\", delay: {latency: \"0ms\", jitter: \"5ms\"}, $all, target: {$all}"
create dnschaos shop/suffix "action: \"error\", patterns: [\"*.example.com\"], $all"
create dnschaos shop/prefix "action: \"error\", patterns: [\"example.*\"], $all"
every='schedule: "@every 1m", type: "PodChaos"'
for seconds in 30 90; do
	create schedules "shop/deadline-$seconds" "$every, startingDeadlineSeconds: $seconds, podChaos: {action: \"pod-kill\", $all}"
done
for action in pod-kill pod-failure; do
	create workflows "shop/$action" "entry: \"a\", templates: [{name: \"a\", templateType: \"Schedule\", deadline: \"5m\",
		schedule: {$every, podChaos: {action: \"$action\", duration: \"10s\", $all}}}]"
done
wait_until 10 policy_is_in_force
create workflows shop/unbound "$tasks"
create workflows granted/new "$tasks"
create schedules granted/new-schedule "schedule: \"@daily\", type: \"Workflow\", workflow: {$tasks}"
assess
says old '^no: .*netchaos-tasks'
says old-schedule '^no: .*netchaos-tasks'
says unbound '^no: .*create rolebinding chaos-tasks'
says new ^differently
says new-schedule ^differently
for name in cut abort nightly; do
	says "$name" '^differently: .*NodePort'
done
says rate '^differently: .*one packet.*each pair.*NodePort'
says correlated '^differently: with a correlation'
says jitter '^differently: a jitter'
says suffix '^differently: .*injects nothing'
says prefix ^same
says deadline-30 '^differently: .*startingDeadlineSeconds'
says deadline-90 ^same
says pod-kill ^same
says pod-failure '^differently: .*omits an occurrence'
says target ^same
says annotated ^same
says typo '^no: .*node-traffic'
finish
