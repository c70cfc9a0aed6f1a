#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 60
#
# test_chart.sh: the Helm chart renders the same objects as the kustomize manifests.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

# objects: YAML documents as sorted lines of JSON.
objects()
{
	python3 -c '
import json, sys, yaml
print("\n".join(sorted(json.dumps(d, sort_keys=True) for d in yaml.safe_load_all(sys.stdin) if d)))'
}
chart()
{
	"$cluster" sh "$KUBE_DIR" helm template chaos "$tap_root/chaos/k8s/chart" \
		--api-versions admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy "$@" 2>/dev/null
}
{
	k kustomize "$tap_root/chaos/k8s"
	echo ---
	k kustomize "$tap_root/chaos/k8s/chaosmesh"
} | objects >"$work/kubectl"
chart | objects >"$work/helm"
is "Helm and kustomize render the same objects" '' "$(diff "$work/kubectl" "$work/helm" | cut -c1-300)"
chart --set image=example.org/x:2,chaosmesh=false >"$work/other"
is "the image can be overridden" 1 "$(grep -c 'image: example.org/x:2' "$work/other")"
is "chaosmesh=false leaves the Chaos Mesh kinds alone" "1 0" "$(grep -c -- '- --no-chaosmesh' "$work/other") $(grep -c 'name: networkchaos' "$work/other")"
is "rcuExpedited=true passes --rcu-expedited" 1 "$(chart --set rcuExpedited=true | grep -c -- '- --rcu-expedited=on')"
finish
