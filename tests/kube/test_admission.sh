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
