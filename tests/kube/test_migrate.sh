#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_migrate.sh: further features that Chaos Mesh users rely on: hostNetwork pods among the matches, devices, unsupported
# steps and schedules; and the same in the native format.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

{
	pod w1 n1 app=web
	pod w2 n2 app=web
	pod w3 n1 app=web
	pod host n2 app=web | sed 's/^spec:/&\n  hostNetwork: true/; s/"8080"/"18080"/'
} | kn apply -f - >/dev/null
pods_run w1 w2 w3
ready_pods host

chaosmesh()
{
	kn apply -f - >/dev/null <<-END
	apiVersion: chaos-mesh.org/v1alpha1
	kind: $1
	metadata: {name: $2, labels: {team: a}, annotations: {$3}}
	spec: {$4}
	END
}
status_matches()
{
	[[ $(status "$1" .message) == *"$2"* ]]
}
has_event()
{
	kn get events --field-selector "involvedObject.name=$1" | grep -q "$2"
}
# cuts N: exactly N of the six paths between the web pods are blocked.
cuts()
{
	[ "$(count_blocked_paths w1 w2 w3)" = "$1" ]
}

web='selector: {labelSelectors: {app: web}}'
chaosmesh NetworkChaos all "" "action: partition, mode: all, $web, direction: both, target: {mode: all, $web}"
check "a selected hostNetwork pod is skipped, and the others are partitioned" wait_until 60 cuts 6
check "an Event names the skipped pod" has_event all "with hostNetwork.*: $ns/host"
kn delete networkchaos all --wait=false >/dev/null

chaosmesh NetworkChaos device "" "action: loss, mode: all, selector: {labelSelectors: {name: w1}}, device: eth7, loss: {loss: '100'}"
check "an unknown device is reported in the status" wait_until 40 status_matches networkchaos/device eth7
kn delete networkchaos device --wait=false >/dev/null

chaosmesh Workflow skips 'netchaos.dev/skip-unsupported: "true"' "entry: all, templates: [
  {name: all, templateType: Serial, children: [burn, cut]},
  {name: burn, templateType: StressChaos, deadline: 2s, stressChaos: {mode: one, $web, stressors: {cpu: {workers: 1}}}},
  {name: cut, templateType: NetworkChaos, deadline: 40s, networkChaos: {action: partition, mode: all, $web, target: {mode: all, $web}}}]"
check "a Workflow skips the unsupported step and runs the rest" wait_until 60 cuts 6
check "the Workflow finishes" wait_phase workflow/skips Finished
if chaosmesh Workflow burns "" "entry: burn, templates: [{name: burn, templateType: StressChaos, deadline: 2s, stressChaos: {}}]" 2>"$work/burns"; then
	check "without the annotation it is refused, with the reason" wait_until 30 status_matches workflow/burns "StressChaos is CPU and memory stress"
else
	like "without the annotation it is rejected, with the reason" skip-unsupported "$(<"$work/burns")"
fi

# ---- the native format

# native_experiment NAME FAULT: print an Experiment that is valid for `kubectl apply`, `chaos check` and `chaos run`
native_experiment()
{
	cat <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: $1, namespace: $ns, labels: {team: a}, annotations: {example.org/why: "a test"}}
	spec:
	  duration: 100s
	  endpoints: {web: {pods: {labels: {app: web}}}}
	  faults: [{at: 0s, for: 100s, $2}]
	END
}
native_experiment one "partition: {isolate: {random: 1, of: web}}" >"$work/one.yaml"
"$cluster" sh "$KUBE_DIR" "$CHAOS" check --kubeconfig "$KUBE_DIR/kubeconfig" "$work/one.yaml" >"$work/checked" 2>&1
is "chaos check --kubeconfig: exit status 0" 0 $?
like "it names the pods and their nodes" "w2.*n2|n2.*w2" "$(cat "$work/checked")"
like "nothing was created" NotFound "$(kn get experiment one 2>&1)"
kn apply -f "$work/one.yaml" >/dev/null
check "one random pod is isolated from the others" wait_until 60 cuts 4
kn delete experiment one >/dev/null
native_experiment each "from: web, to: web, loss: 100%" | kn apply -f - >/dev/null
check "from: web, to: web blocks every path between the pods" wait_until 60 cuts 6
kn delete experiment each >/dev/null

kn apply -f - >/dev/null <<END
apiVersion: netchaos.dev/v1alpha1
kind: ExperimentSchedule
metadata: {name: often}
spec:
  schedule: "*/30 * * * * *"
  timeZone: Asia/Kolkata
  historyLimit: 1
  experiment:
    duration: 15s
    endpoints: {web: {pods: {labels: {app: web}}}}
    faults: [{at: 0s, for: 15s, from: web, to: web, loss: 100%}]
END
check "an ExperimentSchedule creates experiments on schedule" wait_until 60 cuts 6
first=$(kn get experiments -o name | grep -m 1 often-)
another()
{
	kn get experiments -o name | grep often- | grep -qv "$first"
}
check "it creates a second experiment" wait_until 90 another
first_is_gone()
{
	[[ $(kn get "$first" 2>&1) == *NotFound* ]]
}
check "the first is deleted when the second has finished, because historyLimit is 1" wait_until 90 first_is_gone
kn delete experimentschedule often --wait=false >/dev/null
finish
