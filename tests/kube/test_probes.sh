#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 500
#
# test_probes.sh: invariants that run a command in a pod or read an object. Both the creator and the agents need the permission.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

k api-resources -o name | grep -q '^validatingadmissionpolicies' || skip_all "no ValidatingAdmissionPolicy"
start_pods a:n1 b:n2

# with NAME INVARIANT...
with()
{
	experiment "$1" 3s
	echo "  settle: 1s"
	echo "  endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}}"
	echo "  invariants:"
	printf '    - {timeout: 30s, %s}\n' "${@:2}"
}
as_user()
{
	kn --as="system:serviceaccount:$ns:user" create "$@" -f - 2>&1
}
output='name: output, endpoints: [a], exec: {command: "cat /etc/hosts"}, ok: "[[:space:]]a$"'
# ready NAME POD
ready()
{
	echo "name: $1, endpoints: [b], state: {apiVersion: v1, resource: pods, name: $2, condition: Ready}"
}

kn create serviceaccount user >/dev/null
kn create role user --verb='*' --resource=experiments.netchaos.dev,experimentschedules.netchaos.dev >/dev/null
kn create role reader --verb=get --resource=pods --resource-name=a --resource-name=gone >/dev/null
for role in user reader; do
	kn create rolebinding $role --role=$role --serviceaccount="$ns:user" >/dev/null
done
like "exec needs the creator's permission" "permission to create pods/exec" "$(with x "$output" | as_user)"
five=("$(ready r1 a)" "$(ready r2 a)" "$(ready r3 a)" "$(ready r4 a)" "$(ready r5 a)")
like "six objects that the creator may read are accepted" "created" "$(with x "${five[@]}" "$(ready r6 a)" | as_user --dry-run=server)"
like "the last one is checked too" "permission to get that object" "$(with x "${five[@]}" "$(ready r6 b)" | as_user)"
like "a seventh is refused" "at most 6" "$(with x "${five[@]}" "$(ready r6 a)" "$(ready r7 b)" | as_user)"
like "a schedule cannot have them" "a schedule cannot have" "$(with x "$output" | kn create --dry-run=client -o json -f - |
	jq '.kind = "ExperimentSchedule" | .spec = {schedule: "@hourly", experiment: .spec}' | kn create -f - 2>&1)"

kn create rolebinding user-exec --clusterrole=chaos-agent-exec --serviceaccount="$ns:user" >/dev/null
with unbound "$output" | as_user >/dev/null
check "without the agents' permission it is refused" wait_phase experiment/unbound Refused 60
like "the status gives the command that grants it" "create rolebinding chaos-exec --clusterrole=chaos-agent-exec" "$(status experiment/unbound .message)"

kn create rolebinding chaos-exec --clusterrole=chaos-agent-exec --serviceaccount=netchaos:chaos-agent >/dev/null
kn create rolebinding chaos-state --role=reader --serviceaccount=netchaos:chaos-agent >/dev/null
with all "$output" 'name: status-1, endpoints: [b], exec: {command: "exit 1", container: c}, sh: true' \
	'name: no-program, endpoints: [b], exec: {command: /nowhere}' "$(ready ready a)" "$(ready gone gone)" \
	'name: field, endpoints: [a], state: {apiVersion: v1, resource: pods, name: a, field: status.containerStatuses.0.restartCount}, expect: 0' |
	as_user >/dev/null
check "the run gets a verdict" kn wait experiment/all --for=condition=Complete --timeout=240s
kn get result all-chaos -o json | jq -r '.data["summary.json"]' >"$work/summary.json"
is "each invariant has its result" "field=pass gone=fail no-program=null output=pass ready=pass status-1=fail" \
	"$(jq -r '[.invariants[] | "\(.name)=\(.verdict)"] | sort | join(" ")' "$work/summary.json")"
[ "$tap_bad" -eq 0 ] || diag "$(jq -c .invariants "$work/summary.json")"
finish
