#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_chaosmesh.sh: Chaos Mesh objects on two nodes. A fault without a target also applies between the selected pods.
# Objects that Chaos Mesh has left, that are too large, or whose permission nobody has checked do not start. A
# StatusCheck needs a pod that no fault selects.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

merge=application/merge-patch+json
networkchaos=$objects
# cut_web NAME [FILTER]: creates a partition of the web pods without a target, modified by a jq filter.
cut_web()
{
	api POST "$objects" "$(jq -n --arg name "$1" '{metadata: {name: $name}, spec: {action: "partition", mode: "all",
		selector: {namespaces: ["shop"], labelSelectors: {app: "web"}}}} | '"${2-.}")"
}
# is_ignored NAME PATTERN
is_ignored()
{
	curl -s "$url/api/v1/namespaces/shop/events" |
		jq -r --arg name "$1" '.items[] | select(.reason == "Ignored" and .involvedObject.name == $name).message' | grep -q "$2"
}
all_open()
{
	reach 1 2 && reach 1 11 && reach 1 3
}
all_cut()
{
	no_reach 1 2 && no_reach 1 11 && no_reach 11 2 && no_reach 1 3
}
finalizers_are()
{
	[ "$(curl -s "$url$objects/$1" | jq -c .metadata.finalizers)" = "$2" ]
}

serve
for n in 1 2 3; do
	pod $n n1
done
pod 11 n2
pod_object 1 n1 web
pod_object 2 n1 web
pod_object 11 n2 web
pod_object 3 n1 db

# ---- objects from before the installation

cut_web old
api PATCH "$objects/old" '{"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z"}}' $merge
cut_web uninstalled
api PATCH "$objects/uninstalled" '{"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z"}}' $merge
api PATCH "$objects/uninstalled/status" '{"status": {"phase": "Running", "observedGeneration": 1,
	"selectedAt": "2020-01-01T00:00:01.000000Z", "startAt": "2020-01-01T00:00:02.000000Z"}}' $merge
api POST /api/v1/namespaces '{"metadata": {"name": "default"}}'
cut_web handled '.metadata.finalizers = ["chaos-mesh/records"]'
cut_web deleted '.metadata += {finalizers: ["chaos-mesh/records", "example.org/x"], deletionTimestamp: "2020-01-01T00:00:00Z"}'
for node in n1 n2; do
	POD_NAME=chaos-agent-$node start_agent $node
done
check "an object that is older than the installation is ignored" wait_until 60 is_ignored old older
check "also if an earlier installation has started it" wait_until 60 is_ignored uninstalled older
check "so is one that Chaos Mesh has handled" wait_until 60 is_ignored handled 'Chaos Mesh has handled'
check "no fault is active" eval 'reach_once 1 2 && reach_once 1 11 && reach_once 1 3'
is "their status is not written" "null null" "$(status old .) $(status handled .)"

# ---- no target

api PATCH "$objects/handled" '{"metadata": {"annotations": {"netchaos.dev/adopt": "true"}}}' $merge
check "an adopted object starts" wait_until 90 condition handled AllInjected True
check "without a target, the selected pods reach neither each other nor other pods" wait_until 60 all_cut
check "a pod still reaches itself" reach_once 1 1
api DELETE "$objects/handled"
check "the network heals" wait_until 60 all_open

# ---- a large object

python3 -c 'print("{\"metadata\": {\"name\": \"big\"}, \"spec\": {\"x\": [" + "{}," * 330000 + "{}]}}")' >"$tmp/big"
api POST "$objects" "@$tmp/big"
check "an object of 1 MB is refused" wait_until 90 status_reports big Refused 'spec: the limits are'
check "without being parsed, which takes 80 MB" test "$(awk '/VmHWM/ {print $2}' "/proc/${agents[n1]}/status")" -lt 60000
api DELETE "$objects/big"

# Each of these has 59 kB, and needs over 10 MB once its steps are expanded.
objects=${networkchaos/networkchaos/workflows}
for i in 1 2 3 4; do
	api POST "$objects" "$(jq -nc --arg name "wide-$i" '{metadata: {name: $name}, spec: {entry: "e", templates: [
		{name: "e", templateType: "Serial", children: [range(99) | "f"]}, {name: "f", templateType: "PodChaos", deadline: "1s",
		podChaos: {action: "pod-kill", mode: "all", selector: {pods: {shop: [range(1950) | "a-pod-that-is-missing-\(.)"]}}}}]}}')"
done
one_is_too_large()
{
	curl -s "$url$objects" | jq -r '.items[].status.message' | grep -q 'more than 32 MiB'
}
check "the memory of a namespace is counted after expansion" wait_until 90 one_is_too_large
for i in 1 2 3 4; do
	api DELETE "$objects/wide-$i"
done

# ---- permissions

objects=${networkchaos/shop/other}
api POST /api/v1/namespaces '{"metadata": {"name": "shop", "annotations": {"netchaos.dev/allow-from": "@rights"}}}'
# annotated_at TIME: records when the annotation was set, as a real API server does.
annotated_at()
{
	api PATCH /api/v1/namespaces/shop '{"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z", "managedFields": [{"time": "'"$1"'",
		"fieldsV1": {"f:metadata": {"f:annotations": {"f:netchaos.dev/allow-from": {}}}}}]}}' $merge
}
annotated_at 2020-01-01T00:00:00Z
is_unchecked()
{
	api DELETE "$objects/unchecked"
	cut_web unchecked
	wait_until 60 status_is unchecked .phase Refused && status_reports unchecked Refused '.* was not checked'
}
check "without the admission policy, @rights allows nothing" wait_until 90 is_unchecked
for kind in validatingadmissionpolicies validatingadmissionpolicybindings; do
	api POST /apis/admissionregistration.k8s.io/v1/$kind '{"metadata": {"name": "netchaos-namespaces"}}'
	api PATCH /apis/admissionregistration.k8s.io/v1/$kind/netchaos-namespaces \
		'{"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z"}}' $merge
done
is_admitted()
{
	api DELETE "$objects/checked"
	cut_web checked
	wait_until 60 status_is checked '.phase == "Refused" or has("selectedAt")' true && status_is checked 'has("selectedAt")' true
}
check "with the policy, a new object starts" wait_until 90 is_admitted
api DELETE "$objects/checked"
annotated_at 2100-01-01T00:00:00Z
check "an object that is older than the annotation does not" wait_until 90 is_unchecked
check "the refused one stays refused" status_is unchecked .phase Refused

# ---- StatusChecks

objects=${networkchaos/networkchaos/workflows}
# workflow NAME SELECTOR DEADLINE [FILTER]
workflow()
{
	api POST "$objects" "$(jq -n --arg name "$1" --argjson selector "$2" --arg deadline "$3" '{metadata: {name: $name}, spec: {
		entry: "all", templates: [
			{name: "all", templateType: "Parallel", children: ["slow", "health"]},
			{name: "slow", templateType: "NetworkChaos", deadline: $deadline,
				networkChaos: {action: "loss", mode: "all", selector: $selector, loss: {loss: "1"}}},
			{name: "health", templateType: "StatusCheck", deadline: $deadline,
				statusCheck: {mode: "Continuous", type: "HTTP", intervalSeconds: 1, failureThreshold: 1000,
					http: {url: "http://10.77.0.1/", criteria: {statusCode: "200"}}}}]}} | '"${4-.}")"
}
workflow crowded '{"namespaces": ["shop"]}' 600s
check "a StatusCheck is refused if the faults select all pods" \
	wait_until 60 status_reports crowded Refused 'spec.templates: a StatusCheck needs a pod'
# A fault that has ended when a stalled node learns of the start time is rightly not injected.
workflow short '{"labelSelectors": {"app": "web"}}' 3s
check "a Workflow that runs to its end is Accomplished" wait_until 120 condition short Accomplished True
api POST "$objects" '{"metadata": {"name": "last"}, "spec": {"entry": "all", "templates": [
	{"name": "all", "templateType": "Serial", "children": ["slow", "health"]},
	{"name": "slow", "templateType": "NetworkChaos", "deadline": "1s",
		"networkChaos": {"action": "loss", "mode": "all", "selector": {"labelSelectors": {"app": "web"}}, "loss": {"loss": "1"}}},
	{"name": "health", "templateType": "StatusCheck", "deadline": "1s", "abortWithStatusCheck": true,
		"statusCheck": {"type": "HTTP", "http": {"url": "http://10.77.0.1:9/", "criteria": {"statusCode": "200"}}}}]}}'
check "one whose last check does not succeed is complete" wait_until 60 condition last Complete True
is "and aborted" "Stopped Aborted" "$(status last .phase) $(status last .reason)"
workflow guarded '{"labelSelectors": {"app": "web"}}' 600s '.spec.templates[2].abortWithStatusCheck = true'
check "a Workflow with a guard runs" wait_until 90 status_is guarded .nodes.n1.phase Running
kill "${agents[n1]}"
POD_NAME=chaos-agent-n1 start_agent n1
check "it is aborted when the sender's agent was away" wait_until 60 status_reports guarded Aborted '.* StatusCheck was not sent'
workflow orphan '{"labelSelectors": {"app": "web"}}' 600s
check "with another pod the Workflow runs" wait_until 90 status_is orphan .phase Running
api PATCH "$objects/orphan" '{"metadata": {"annotations": {"experiment.chaos-mesh.org/pause": "true"}}}' $merge
has_event()
{
	curl -s "$url/api/v1/namespaces/shop/events" | jq -e --arg reason "$1" 'any(.items[]; .reason == $reason)'
}
check "a pause is reported as ignored, and the Workflow runs on" wait_until 60 has_event NotPaused
pod 12 n2
pod_object 12 n2 db
api DELETE /api/v1/namespaces/shop/pods/p3
check "when that pod is gone, another sends the checks" wait_until 60 status_is orphan '.nodes.n2.pods["shop/p12"].place' checks/p12
api DELETE /api/v1/namespaces/shop/pods/p12
check "it is aborted when none is left" wait_until 60 status_reports orphan Aborted '.* StatusChecks is gone'
check "and is not Accomplished" condition orphan Accomplished False
check "its check has not passed" wait_until 60 status_is orphan .verdict unknown

# ---- pods that a Workflow has killed

# The selector of the second step matches the pod that the first one kills, and later its replacement.
pod_object 3 n1 victim
api POST "$objects" "$(jq -n '{mode: "one", selector: {labelSelectors: {app: "victim"}}} as $one | {metadata: {name: "killer"}, spec: {
	entry: "all", templates: [
		{name: "all", templateType: "Serial", children: ["kill", "both"]},
		{name: "kill", templateType: "PodChaos", deadline: "3s", podChaos: ($one + {action: "pod-kill"})},
		{name: "both", templateType: "Parallel", children: ["cut", "again"]},
		{name: "cut", templateType: "NetworkChaos", deadline: "600s", networkChaos: ($one + {action: "partition"})},
		{name: "again", templateType: "Schedule", deadline: "600s",
			schedule: {schedule: "@every 1s", type: "PodChaos", podChaos: ($one + {action: "pod-kill"})}}]}}')"
check "a kill that finds no pod says so" wait_until 60 grep -rqs 'again: no pod was killed: the selected pods were gone' "$tmp/runs-n1"
pod_object 12 n2 victim
check "a step that began without a pod gets the replacement" wait_until 60 status_is killer '.picked["selected-2/0"][0]' shop/p12
is_deleted()
{
	api GET "/api/v1/namespaces/shop/pods/$1" && jq -e '.code == 404' "$tmp/response"
}
check "a kill that is repeated each second gets it too" wait_until 60 is_deleted p12
api DELETE "$objects/killer"

pod_object 12 n2 last
api POST "$objects" '{"metadata": {"name": "twice"}, "spec": {"entry": "all", "templates": [
	{"name": "all", "templateType": "Schedule", "deadline": "6s", "schedule": {"schedule": "@every 1s", "type": "PodChaos",
		"podChaos": {"action": "pod-kill", "mode": "one", "selector": {"labelSelectors": {"app": "last"}}}}}]}}'
check "a Workflow with a kill that finds no pod is complete" wait_until 60 condition twice Complete True
is "but not Accomplished" "False NotInjected" "$(status twice '.conditions[] | select(.type == "Accomplished") | "\(.status) \(.reason)"')"

pod_object 12 n2 bare
api POST "$objects" "$(jq -n '{mode: "all", selector: {labelSelectors: {app: "bare"}}} as $all | {metadata: {name: "vacant"}, spec: {
	entry: "all", templates: [
		{name: "all", templateType: "Serial", children: ["kill", "gone", "cut"]},
		{name: "kill", templateType: "PodChaos", deadline: "1s", podChaos: ($all + {action: "pod-kill"})},
		{name: "gone", templateType: "Suspend", deadline: "4s"},
		{name: "cut", templateType: "NetworkChaos", deadline: "1s", networkChaos: ($all + {action: "partition"})}]}}')"
check "a Workflow with a partition that has no pod is complete" wait_until 60 condition vacant Complete True
# On a stalled host the pod may outlive the pause, so the record says what to expect.
accomplished=$(jq -rs 'map(select(.type == "fault" and .fault == "cut" and .event == "armed").t_ns)[0] as $armed |
	if any(.type == "place" and .event == "left" and .t_ns < $armed) then "False" else "True|False" end' \
	"$tmp/runs-n2/$(api GET "$objects/vacant" && jq -r .metadata.uid "$tmp/response")"/segment-*/events.jsonl)
like "and is not Accomplished without the pod" "^(${accomplished:-no record})$" "$(status vacant '.conditions[] | select(.type == "Accomplished").status')"

objects=${networkchaos/networkchaos/podchaos}
pod_object 12 n2 once
api POST "$objects" '{"metadata": {"name": "once"}, "spec": {"action": "pod-kill", "mode": "all", "selector": {"labelSelectors": {"app": "once"}}}}'
check "a pod-kill is injected" wait_until 60 condition once AllInjected True
check "once its pod is deleted" is_deleted p12

# odd_pod NAME SPEC STATUS: a pod without a network namespace of its own.
odd_pod()
{
	api POST /api/v1/namespaces/shop/pods '{"metadata": {"name": "'"$1"'", "labels": {"app": "odd"}}, "spec": '"$2"', "status": '"$3"'}'
}
odd_pod unscheduled '{}' '{"phase": "Pending"}'
odd_pod pending '{"nodeName": "n1"}' '{"phase": "Pending"}'
odd_pod ended '{"nodeName": "n2"}' '{"phase": "Failed", "podIP": "10.77.0.1"}'
odd_pod host '{"nodeName": "n2", "hostNetwork": true}' '{"phase": "Running", "podIP": "10.77.0.254"}'
api POST "$objects" '{"metadata": {"name": "odd"}, "spec": {"action": "pod-kill", "mode": "all", "selector": {"labelSelectors": {"app": "odd"}}}}'
check "a pod-kill of pods without a network is injected" wait_until 60 condition odd AllInjected True
for name in unscheduled pending ended host; do
	check "it deletes the pod: $name" is_deleted $name
done
check "and finishes without a warning" wait_until 60 status_is odd '"\(.phase) \(.reason)"' 'Finished null'

objects=$networkchaos
cut_web device '.spec.device = "eth7"'
check "a device that the pods lack fails the run" wait_until 60 status_is device .phase Failed
like "with a message that has no path of the node" '^node n.: [^/]*: none has a device .eth7.$' "$(status device .message)"
check "the finalizer of Chaos Mesh is removed from a deleted object" wait_until 60 finalizers_are deleted '["example.org/x"]'
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 30 "$tmp"/agent-*.log)"
finish
