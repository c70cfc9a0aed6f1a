#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# test_chart.sh: the Helm chart renders the same objects as the kustomize manifests, and its values take effect.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

# objects: YAML documents as sorted lines of JSON, without Helm's ownership metadata.
objects()
{
	/usr/bin/python3 -c '
import json, sys, yaml
objects = [d for d in yaml.load_all(sys.stdin, yaml.CSafeLoader) if d]
for d in objects:
    if d["kind"] in ("CustomResourceDefinition", "Namespace"):
        d["metadata"].pop("annotations", None)
    if d["kind"] == "CustomResourceDefinition":
        d["metadata"].pop("labels", None)
print("\n".join(sorted(json.dumps(d, sort_keys=True) for d in objects)))'
}
chart()
{
	"$cluster" sh "$KUBE_DIR" helm template chaos "$tap_root/chaos/k8s/chart" "$@" 2>"$work/errors"
}
# query FILE KIND FILTER
query()
{
	jq -c "select(.kind == \"$2\") | $3" "$work/$1" | paste -sd ' '
}
{
	k kustomize "$tap_root/chaos/k8s"
	echo ---
	k kustomize "$tap_root/chaos/k8s/chaosmesh"
} | objects >"$work/kubectl"
chart -n netchaos --set createNamespace=true | objects >"$work/helm"
check "Helm renders objects" test -s "$work/helm"
is "Helm and kustomize render the same objects, with the admission policies" '' "$(diff "$work/kubectl" "$work/helm" | cut -c1-300)"

chart --set image=example.org/x:2,chaosmesh=false,admissionPolicies=false >"$work/other"
is "the image can be overridden" 1 "$(grep -c 'image: example.org/x:2' "$work/other")"
is "chaosmesh=false leaves the Chaos Mesh kinds alone" "1 0" "$(grep -c -- '- --no-chaosmesh' "$work/other") $(grep -c networkchaos "$work/other")"
is "admissionPolicies=false leaves out the policies" 0 "$(grep -c '^kind: ValidatingAdmissionPolicy' "$work/other")"

chart -n tools -f - <<'END' | objects >"$work/all"
chaosmesh: [NetworkChaos, DNSChaos]
imagePullSecrets: [{name: registry}]
resources: {limits: {memory: 1Gi}}
tolerations: []
nodeSelector: {pool: a}
priorityClassName: high
optIn: true
rcuExpedited: true
rbac: {aggregate: true}
monitoring: {alerts: true, dashboard: true, podMonitor: true, labels: {release: prometheus}}
reports: {enabled: true, storage: 1Gi, keepRuns: 2000000, nodeSelector: {pool: b}, resources: {limits: {memory: 512Mi}}}
END
is "-n moves everything" 0 "$(grep -cE '"netchaos"|serviceaccount:netchaos:' "$work/all")"
is "the values reach the agents' pod" '[[{"name":"registry"}],"1Gi",null,{"pool":"a"},"high"]' \
	"$(query all DaemonSet '.spec.template.spec | [.imagePullSecrets, .containers[0].resources.limits.memory, .tolerations, .nodeSelector, .priorityClassName]')"
is "and their options" '["--chaosmesh=NetworkChaos,DNSChaos","--opt-in","--rcu-expedited=on"]' "$(query all DaemonSet '.spec.template.spec.containers[0].args[-3:]')"
is "no CRD, role or policy names a kind that Chaos Mesh keeps" 0 "$(grep -cE '"(podchaos|workflows)' "$work/all")"
is "the users' roles are aggregated" '["chaos-view",3] ["chaos-edit",2]' \
	"$(query all ClusterRole 'select(.metadata.labels) | [.metadata.name, (.metadata.labels | length)]')"
is "monitoring is rendered" '"prometheus" "prometheus" "Chaos"' \
	"$(query all PrometheusRule .metadata.labels.release) $(query all PodMonitor .metadata.labels.release) $(query all ConfigMap '.data[] | fromjson.title')"
is "and so are the reports" '"1Gi" "2000000"' \
	"$(query all PersistentVolumeClaim .spec.resources.requests.storage) $(query all Deployment '.spec.template.spec.containers[0].args[-5]')"
is "with a placement and resources of their own" '[{"pool":"b"},"512Mi"]' \
	"$(query all Deployment '.spec.template.spec | [.nodeSelector, .containers[0].resources.limits.memory]')"
check "the API server accepts these objects" eval 'jq -c "select(.kind | test(\"PodMonitor|PrometheusRule|CustomResource\") | not)" "$work/all" |
	sed "s/\"tools\"/\"$ns\"/g" | k apply --dry-run=server -f -'

for wrong in tolerattions=1 'chaosmesh={StressChaos}' 'chaosmesh={Schedule}'; do
	chart --set "$wrong" >/dev/null
	like "$wrong is an error" "${wrong%=*}" "$(<"$work/errors")"
done
finish
