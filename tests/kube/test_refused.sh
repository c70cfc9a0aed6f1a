#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_refused.sh: invalid objects are rejected by the schema or an admission policy, or else refused by the agents in the
# status and an Event, with the field's path and the reason. No fault is injected meanwhile.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2

# --- the schema ---
refused()
{
	if kn apply -f - >"$work/out" 2>&1; then
		echo accepted
	else
		cat "$work/out"
	fi
}
# fault KEYS [NAME]: print an Experiment with one fault that has these keys.
fault()
{
	between "${2:-bad}" 20s "at: 1s, $1"
}
like "an unknown field is rejected" 'unknown field.*form' "$(fault 'form: 12s, partition: {halves: [a, b]}' | refused)"
like "a probability above 1 is rejected" 'spec.faults.*\.loss' "$(fault 'from: a, loss: 130' | refused)"
like "a delay without a valid unit is rejected" 'spec.faults.*\.delay' "$(fault 'from: a, delay: 10q' | refused)"
like "an invalid direction is rejected" 'spec.faults.*\.direction' "$(fault 'from: a, direction: out, loss: 5%' | refused)"

# --- the schemas of Chaos Mesh's kinds ---
# chaos NAME SPEC-LINES
chaos()
{
	cat <<-END
	apiVersion: chaos-mesh.org/v1alpha1
	kind: NetworkChaos
	metadata: {name: $1}
	spec:
	$2
	END
}
# loss NAME PERCENT [MORE]
loss()
{
	chaos "$1" "  action: loss
  mode: all
  selector: {labelSelectors: {name: a}}
  loss: {loss: \"$2\"}
  ${3:-}"
}
like "an unknown Chaos Mesh field is rejected" 'unknown field.*colour' "$(loss bad 5 'colour: red' | refused)"
like "an invalid action is rejected" 'spec.action.*supported values' "$(loss bad 5 | sed 's/action: loss/action: explode/' | refused)"
like "a loss of 150% is rejected" 'spec.loss.loss' "$(loss bad 150 | refused)"
like "kubectl explain describes a field" 'Delay added to each packet' \
	"$(k explain networkchaos.spec.delay.latency --api-version=chaos-mesh.org/v1alpha1)"

# --- the policy: Kubernetes 1.30 and later ---
if k version -o json | jq -e '.serverVersion.minor | tonumber >= 30' >/dev/null; then
	like "a lab is rejected" 'lab. is not available' "$({
		experiment lab 20s
		echo "  lab: {nodes: {n1: {run: sleep 10}}}"
		echo "  faults: [{at: 1s, partition: {isolate: n1}}]"
	} | refused)"
	like "a process selector is rejected" 'process.* is not available' "$({
		experiment process 20s
		echo "  endpoints: {p: {process: etcd}}"
		echo "  faults: [{at: 1s, from: p, loss: 5%}]"
	} | refused)"
	like "a ramp to a loss of 130% is rejected" 'spec.faults.loss.*at most 100%' "$(fault 'for: 5s, from: a, loss: 5%..130%' | refused)"
	between begun 60s 'at: 1s, from: a, loss: 5%' | kn apply -f - >/dev/null
	begun()
	{
		[[ $(status experiment/begun .startAt) == 2* ]]
	}
	check "a run starts" wait_until 30 begun
	like "editing a started run is rejected" 'has started' "$(between begun 60s 'at: 1s, from: a, loss: 6%' | refused)"
	check "reapplying it unchanged is accepted" eval 'between begun 60s "at: 1s, from: a, loss: 5%" | kn apply -f - >/dev/null'
	check "the stop annotation is accepted" kn annotate experiment begun netchaos.dev/stop=true
else
	skip "the admission policies" "no ValidatingAdmissionPolicy"
fi

# --- the agents ---
# is_refused_with KIND/NAME PATTERN: the phase is Refused, and the object's or a node's status message matches PATTERN.
is_refused_with()
{
	wait_phase "$1" Refused 30 && kn get "$1" -o json | jq -r '.status | .. | .message? // empty' | grep -qE -- "$2"
}
has_event()
{
	kn get events -o json | jq -r --arg n "$1" '.items[] | select(.involvedObject.name == $n) | .message' | grep -qE -- "$2"
}
{
	fault 'from: a, loss: 5%' unknown-metric
	echo "  expect: [nothing.lost == 0]"
} | kn apply -f - >/dev/null
check "an unknown metric: Refused" is_refused_with experiment/unknown-metric 'spec\.expect.*unknown path'
check "an Event reports it too" wait_until 10 has_event unknown-metric 'spec\.expect'
{
	experiment nobody 20s
	echo "  endpoints: {x: {pods: {labels: {app: nobody}}}}"
	echo "  faults: [{at: 1s, from: x, loss: 5%}]"
} | kn apply -f - >/dev/null
nobody()
{
	kn get experiment nobody -o json | jq -r '.status | .. | .message? // empty' | grep -q 'spec\.endpoints\.x.*nothing matches'
}
check "a selector that matches nothing is reported" wait_until 30 nobody
{
	experiment too-many 20s
	echo "  maxEndpoints: 1"
	echo "  endpoints: {x: {pods: {expressions: [{key: name, operator: Exists}]}}}"
	echo "  faults: [{at: 1s, from: x, loss: 5%}]"
} | kn apply -f - >/dev/null
check "more pods than maxEndpoints: Refused" is_refused_with experiment/too-many 'spec\.maxEndpoints: the selectors match'
check "and a waiting job is notified" kn wait experiment/too-many --for=condition=Complete --timeout=10s

kn run host --image="$base_image" --image-pull-policy=Never --overrides='{"spec": {"hostNetwork": true}}' -l name=host \
	-- /bin/sleep 100000 >/dev/null
check "a hostNetwork pod is ready" kn wait pod/host --for=condition=Ready --timeout=60s
chaos host '  action: loss
  mode: all
  selector: {labelSelectors: {name: host}}
  loss: {loss: "50"}' | kn apply -f - >/dev/null
check "hostNetwork: Refused" is_refused_with networkchaos/host 'hostNetwork'
is "none of the refused objects has started" "[null]" \
	"$(kn get experiment,networkchaos -o json | jq -c '[.items[].status | select(.phase == "Refused").startAt] | unique')"
finish
