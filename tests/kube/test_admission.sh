#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_admission.sh: the API server rejects the rows of chaos/docs/chaos-mesh.md that say "rejected", and other wrong objects, and
# accepts similar valid ones. It needs no agents.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

k get validatingadmissionpolicy netchaos-objects >/dev/null 2>&1 || skip_all "no admission policies before Kubernetes 1.30"
# shellcheck source=tests/kube/admission_rows.sh
. "$(dirname "$0")/admission_rows.sh"

# run_in_pod COMMAND [PATTERN [KEYS]]. These rows are here, because the agents accept `exec` only with the policy.
run_in_pod()
{
	row Experiment "$experiment, observe: {probes: [{name: p, endpoints: [a], exec: {command: $(jq -n --arg c "$1" '$c')}${3:-}}]}" "${2:-}"
}
for good in 'redis-cli ping' "sh -c 'a | b; echo \$HOME'" 'sh -c "echo $HOME $(id)"' 'find . -exec true \;' 'a b=c "d e" pa$SS a>b' $'a\n  b\n-c'; do
	run_in_pod "$good"
done
run_in_pod 'a | b' '' ', sh: true'
for bad in ' ' "echo 'a" 'echo "a\"'; do
	run_in_pod "$bad" 'unterminated quote'
done
for bad in 'a | b' 'a; b' "a 'b' 2>c" $'a\nb'; do
	run_in_pod "$bad" 'would be an argument'
done
for bad in 'echo $HOME' 'echo "$HOME"' 'echo $(id)' 'echo "a$(id)"' 'echo ${a}'; do
	run_in_pod "$bad" 'would not be expanded'
done
run_in_pod 'A=b c' 'put .env. before'

kn create --dry-run=server -f "$work/rows" >"$work/out" 2>&1
for i in "${!specs[@]}"; do
	like "${specs[i]}" "${patterns[i]:-created .server dry run}" "$(grep -F "row-$i-x" "$work/out")"
done

# Helm and many controllers do not ask for strict validation, so the server removes fields that the schema lacks.
like "an unsupported field is rejected without strict validation too" 'not supported' \
	"$(kn create --dry-run=server --validate=false -f "$(grep -l replace: "$work"/rows/*)" 2>&1)"

kn create -f "$(grep -l 'templateType: Schedule.*@every 9s' "$work"/rows/*)" -o name >"$work/workflow"
for key in netchaos.dev/pause experiment.chaos-mesh.org/pause; do
	like "a Workflow cannot get $key" 'cannot be paused' "$(kn annotate "$(<"$work/workflow")" $key=true 2>&1)"
done
check "but it can be aborted" kn annotate "$(<"$work/workflow")" workflow.chaos-mesh.org/abort=true
finish
