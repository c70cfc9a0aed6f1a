#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_task.sh: a Workflow starts a container whose result selects the next fault. This needs an administrator's RoleBinding, a
# user who may create pods, and a pod that passes admission.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

k get validatingadmissionpolicy netchaos-tasks >/dev/null 2>&1 || skip_all "no admission policies before Kubernetes 1.30"
start_pods a:n1 b:n2

# workflow NAME
workflow()
{
	cat <<-END
	apiVersion: chaos-mesh.org/v1alpha1
	kind: Workflow
	metadata: {name: $1}
	spec:
	  entry: all
	  templates:
	    - {name: all, templateType: Serial, children: [verify, pause]}
	    - name: verify
	      templateType: Task
	      task:
	        container:
	          name: verify
	          image: $base_image
	          imagePullPolicy: Never
	          command: [/bin/sh, -c, 'sleep 3; echo "2 of 3 ready"; exit 3']
	      conditionalBranches:
	        - {target: slow, expression: "exitCode == 0"}
	        - {target: cut, expression: 'exitCode == 3 && stdout == "2 of 3 ready"'}
	    - {name: pause, templateType: Suspend, deadline: 8s}
	    - name: slow
	      templateType: NetworkChaos
	      deadline: 8s
	      networkChaos: {action: delay, mode: all, selector: {labelSelectors: {name: a}}, delay: {latency: 300ms}}
	    - name: cut
	      templateType: NetworkChaos
	      deadline: 12s
	      networkChaos:
	        action: partition
	        mode: all
	        direction: both
	        selector: {labelSelectors: {name: a}}
	        target: {mode: all, selector: {labelSelectors: {name: b}}}
	END
}
tasks()
{
	kn get pods -l netchaos.dev/task-of -o name
}

workflow refused | kn apply -f - >/dev/null
check "without the permission to create pods it is refused" wait_phase workflow/refused Refused 30
like "the status gives the command that grants the permission" "create rolebinding chaos-tasks --clusterrole=chaos-agent-tasks" \
	"$(status workflow/refused .message)"

kn create rolebinding chaos-tasks --clusterrole=chaos-agent-tasks --serviceaccount=netchaos:chaos-agent >/dev/null
workflow flow | kn apply -f - >/dev/null
watch_steps flow
check "kubectl get workflow shows the Task" wait_until 90 did_step flow verify
check "its pod is in the namespace of the Workflow" wait_until 30 eval '[ -n "$(tasks)" ]'
check "the branch for this result starts" wait_until 40 path_is_blocked a b
check "kubectl get workflow shows the branch" wait_until 90 did_step flow cut
check "the next step runs after the branch" wait_until 90 did_step flow pause
check "a reaches b again" path_is_open a b
check "the Workflow finishes" wait_phase workflow/flow Finished
check "the branch that was not taken does not make the verdict unknown" wait_until 30 verdict_is workflow/flow pass
is "the result is in the status" '3 cut' "$(status workflow/flow '.steps.verify | "\(.exitCode) \(.next[0])"')"
check "the Task's pod stays, for its log" eval 'sleep 3; [ -n "$(tasks)" ]'
kn delete workflow flow >/dev/null
check "until the Workflow is deleted" wait_until 90 eval '[ -z "$(tasks)" ]'
workflow stopped | kn create --dry-run=client -o json -f - |
	jq '(.spec.templates[].task | values).container |= (.command = ["/bin/sh", "-c", "trap exit TERM; sleep 600 & wait"])' | kn create -f - >/dev/null
check "another Task starts" wait_until 60 eval '[ -n "$(tasks)" ]'
kn annotate workflow stopped netchaos.dev/stop=true >/dev/null
check "its pod is deleted if the Workflow ends first" wait_until 60 eval '[ -z "$(tasks)" ]'
workflow no-image | kn create --dry-run=client -o json -f - |
	jq '(.spec.templates[] | select(.task)) |= (.deadline = "8s" | .task.container.image = "none" | del(.conditionalBranches))
		| .spec.entry = "both" | .spec.templates += [{name: "both", templateType: "Serial", children: ["verify", "cut"]}]' | kn create -f - >/dev/null
check "a Task whose container never starts fails the Workflow" wait_until 60 eval '[ "$(status workflow/no-image .reason)" = TaskNotStarted ]'

kn label namespace "$ns" pod-security.kubernetes.io/enforce=restricted >/dev/null
workflow forbidden | kn apply -f - >/dev/null
check "a pod that fails admission is refused before the run" wait_phase workflow/forbidden Refused 30
like "the status gives the reason" "violates PodSecurity" "$(status workflow/forbidden .message)"
kn create serviceaccount user >/dev/null
kn create role user --verb='*' --resource=workflows.chaos-mesh.org >/dev/null
kn create rolebinding user --role=user --serviceaccount="$ns:user" >/dev/null
like "a user who may not create pods may not create a Task" "needs the permission to create pods in this namespace" \
	"$(workflow his | kn --as="system:serviceaccount:$ns:user" apply -f - 2>&1)"

# The user stores a Schedule while nothing checks it, as between `helm uninstall` and `helm install`.
kn label namespace "$ns" pod-security.kubernetes.io/enforce- >/dev/null
kn create role schedules --verb='*' --resource=schedules.chaos-mesh.org >/dev/null
kn create rolebinding schedules --role=schedules --serviceaccount="$ns:user" >/dev/null
# schedule NAME [OPTION...]
schedule()
{
	workflow "$1" | kn create --dry-run=client -o json -f - | jq '.kind = "Schedule" | .metadata.annotations["netchaos.dev/adopt"] = "true"
		| .spec = {schedule: "@every 2s", type: "Workflow", workflow: .spec}' | kn "${@:2}" create -f -
}
k delete validatingadmissionpolicybinding netchaos-tasks >/dev/null
check "without the policy, the API server accepts the user's Schedule" wait_until 30 schedule unchecked --as="system:serviceaccount:$ns:user"
k apply -f "$tap_root/chaos/k8s/policy.yaml" >/dev/null
installed=$SECONDS
check "the agents refuse it" wait_phase schedule/unchecked Refused 30
like "chaos check says so" "Schedule $ns/unchecked: does not run" \
	"$("$cluster" sh "$KUBE_DIR" "$CHAOS" check --kubeconfig "$KUBE_DIR/kubeconfig" --namespace "$ns" 2>&1)"
wait_until 10 eval '((SECONDS > installed + 3))'
schedule checked >/dev/null
check "a Schedule that the policy has checked starts its Task" wait_until 60 eval '[[ $(tasks) == *pod/checked-* ]]'
is "the other has created no Workflow" '' "$(kn get workflows -l managed-by=unchecked -o name)"
kn delete schedule checked unchecked >/dev/null
finish
