#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1500
#
# test_conformance.sh: the rows of chaos/docs/chaos-mesh.md that are measured by traffic between all pairs of pods; see
# conformance.py.
# shellcheck source=tests/kube/lib.sh
. "$(dirname "$0")/lib.sh"

names=() pod_args=()
for group in 1 2 3 4; do
	for p in a1:n1 a2:n2 t:n1 o:n2; do
		role=${p%:*}
		names+=("$role-$group")
		pod "$role-$group" "${p#*:}" "group=$group" "role=$role" "app=${role:0:1}" | sed "s/^metadata:/&\n  annotations: {role: $role}/"
	done
done >"$work/pods.yaml"
kn apply -f "$work/pods.yaml" >/dev/null
kn wait pod --all --for=condition=Ready --timeout=240s >/dev/null
while read -r name uid address; do
	pod_args+=("$name=$(procs_of "$uid" | head -n 1)=$address")
done < <(kn get pods -o json | jq -r '.items[] | select(.status.podIP) | "\(.metadata.name) \(.metadata.uid) \(.status.podIP)"')
is "the pods are running" ${#names[@]} ${#pod_args[@]}
k annotate namespace "$ns" netchaos.dev/allow-networks=10.66.0.0/16 >/dev/null

while IFS=$'\t' read -r title problem; do
	is "$title" '' "$problem"
done < <("$cluster" sh "$KUBE_DIR" "$kube_here/conformance.py" "$ns" "${pod_args[@]}" || printf 'all rows are measured\tit has failed\n')
finish
