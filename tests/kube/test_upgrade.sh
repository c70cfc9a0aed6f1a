#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1200
#
# test_upgrade.sh: the steps of "Migrating from Chaos Mesh" with Helm, uninstalling, and an upgrade from the first chart. It replaces
# the suite's installation, and restores it at the end.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

k get validatingadmissionpolicy netchaos-objects >/dev/null 2>&1 || skip_all "no admission policies before Kubernetes 1.30"
chart=$tap_root/chaos/k8s/chart
helm()
{
	"$cluster" sh "$KUBE_DIR" helm "$@"
}
delete_crds()
{
	k get crd -o name | grep -E 'chaos-mesh.org|netchaos.dev' | xargs -r "$cluster" sh "$KUBE_DIR" kubectl delete --timeout=120s
}
cleanup()
{
	helm uninstall chaos -n "$ns"
	helm uninstall first
	kn patch podchaos,networkchaos last-month --type=merge -p '{"metadata": {"finalizers": null}}'
	k apply --server-side --force-conflicts -k "$tap_root/chaos/k8s"
	k apply --server-side --force-conflicts -k "$tap_root/chaos/k8s/chaosmesh"
	wait_until 120 agents_ready
} >/dev/null 2>&1
no_agents()
{
	[ -z "$(k get pods -A -l app.kubernetes.io/name=chaos-agent -o name)" ]
}
is_ignored()
{
	kn get events --field-selector "reason=Ignored,involvedObject.kind=$1,involvedObject.name=$2" -o name | grep -q .
}
# partition NAME: creates a partition between the pods web and db.
partition()
{
	kn create -f - >/dev/null <<-END
	{apiVersion: chaos-mesh.org/v1alpha1, kind: NetworkChaos, metadata: {name: $1}, spec: {action: partition, mode: all, direction: both,
	 selector: {labelSelectors: {name: web}}, target: {mode: all, selector: {labelSelectors: {name: db}}}, ${2:-}}}
	END
}

start_pods web:n1 db:n2 canary:n1
k delete -k "$tap_root/chaos/k8s/chaosmesh" --timeout=120s >/dev/null
k delete -k "$tap_root/chaos/k8s" --timeout=180s >/dev/null

# ---- a cluster in which Chaos Mesh has run

# Like those of Chaos Mesh, these CRDs belong to no release of Helm, and remove the fields of a status that they do not know.
for kind in PodChaos NetworkChaos HTTPChaos StressChaos; do
	cat <<-END
	---
	apiVersion: apiextensions.k8s.io/v1
	kind: CustomResourceDefinition
	metadata: {name: ${kind,,}.chaos-mesh.org}
	spec:
	  group: chaos-mesh.org
	  scope: Namespaced
	  names: {kind: $kind, plural: ${kind,,}}
	  versions:
	    - {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
	        spec: &any {type: object, x-kubernetes-preserve-unknown-fields: true},
	        status: {type: object, properties: {experiment: *any, conditions: {type: array, items: *any}}}}}}}
	END
done | k create -f - >/dev/null
k wait crd {pod,network,http,stress}chaos.chaos-mesh.org --for=condition=Established >/dev/null
kn create -f - >/dev/null <<'END'
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: last-month, finalizers: [chaos-mesh/records]}
spec: {action: pod-kill, mode: all, selector: {labelSelectors: {name: canary}}}
status:
  conditions: [{type: Selected, status: "True"}, {type: AllInjected, status: "True"}]
  experiment: {desiredPhase: Run, containerRecords: [{id: shop/canary-old, selectorKey: ., phase: Injected, injectedCount: 1, recoveredCount: 0}]}
---
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: last-month, finalizers: [chaos-mesh/records]}
spec: {action: partition, mode: all, direction: both, duration: 10m, selector: {labelSelectors: {name: web}},
       target: {mode: all, selector: {labelSelectors: {name: db}}}}
status:
  conditions: [{type: Selected, status: "True"}, {type: AllInjected, status: "False"}, {type: AllRecovered, status: "True"}]
  experiment: {desiredPhase: Stop, containerRecords: [{id: shop/web-0, selectorKey: ., phase: Not Injected, injectedCount: 1, recoveredCount: 1}]}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: PodChaos, metadata: {name: pause},
 spec: {action: pod-failure, mode: all, selector: {labelSelectors: {name: db}}}}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: PodChaos, metadata: {name: pending},
 spec: {action: pod-kill, mode: all, selector: {podPhaseSelectors: [Pending]}}}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: NetworkChaos, metadata: {name: invalid, finalizers: [chaos-mesh/records]},
 spec: {action: delay, mode: all, value: "2", selector: {}, delay: {latency: 5m}}}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: HTTPChaos, metadata: {name: rewrites, finalizers: [chaos-mesh/records]},
 spec: {mode: all, selector: {}, target: Response, port: 80, response_headers: {a: b}, replace: {code: 503, headers: {a: b}},
        patch: {body: {type: JSON, value: '{}'}, headers: [[a, b]]}, tls: {secretName: a}}}
---
{apiVersion: chaos-mesh.org/v1alpha1, kind: StressChaos, metadata: {name: burn}, spec: {mode: all, selector: {}}}
END
report=$("$cluster" sh "$KUBE_DIR" "$CHAOS" check --kubeconfig "$KUBE_DIR/kubeconfig" 2>&1)
is "chaos check without a file: exit status 2, because some objects would not run" 2 $?
for line in "PodChaos $ns/last-month: runs the same" "PodChaos $ns/pause: runs differently" "NetworkChaos $ns/invalid: does not run" \
	"PodChaos $ns/pending: runs the same" "StressChaos $ns/burn: does not run"; do
	like "it says: ${line/$ns/NS}" "^$line" "$report"
done

# The namespace of the release is older than these objects.
helm install chaos "$chart" -n "$ns" --set optIn=true,rbac.aggregate=true >"$work/install" 2>&1
is "helm install succeeds where CRDs exist" 0 $?
like "and names them" 'already there.*networkchaos.*podchaos' "$(<"$work/install")"
check "the agents start in the namespace of the release" kn rollout status daemonset/chaos-agent --timeout=180s
# This object is newer than the installation, and has only the empty status that the webhook of Chaos Mesh adds.
kn create -f - >/dev/null <<'END'
{apiVersion: chaos-mesh.org/v1alpha1, kind: PodChaos, metadata: {name: late}, status: {experiment: {}},
 spec: {action: pod-kill, mode: all, selector: {labelSelectors: {name: canary}}}}
END
check "the command of its notes replaces the CRDs" "$cluster" sh "$KUBE_DIR" bash -c \
	"set -o pipefail; $(sed -n "/helm template/,\$ s|CHART|$chart|; /helm template/,/kubectl apply/p" "$work/install")"
for object in PodChaos/last-month NetworkChaos/last-month PodChaos/pause PodChaos/late; do
	check "$object is ignored" wait_until 90 is_ignored "${object%/*}" "${object#*/}"
done

partition early
check "a namespace that has not opted in gets no faults" wait_phase networkchaos/early Refused 90
like "the status names the annotation" netchaos.dev/inject "$(status networkchaos/early .message)"
like "and so does chaos check" "NetworkChaos $ns/early: does not run" \
	"$("$cluster" sh "$KUBE_DIR" "$CHAOS" check --kubeconfig "$KUBE_DIR/kubeconfig" --namespace "$ns" 2>&1)"
k annotate namespace "$ns" chaos-mesh.org/inject=enabled >/dev/null
partition short "duration: 3s"
check "after it has, a new object runs to its end" kn wait networkchaos/short --for=condition=Ready --timeout=180s
is "the old objects have not run, nor has the refused one" "Running 20 Refused" \
	"$(kn get pod canary -o jsonpath='{.status.phase}') $(count_received web db) $(status networkchaos/early .phase)"
check "deleting old objects does not hang, even an invalid one" kn delete podchaos/last-month networkchaos/{last-month,invalid} \
	httpchaos/rewrites --timeout=90s

kn create rolebinding edit --clusterrole=edit --user=editor >/dev/null
kn create rolebinding view --clusterrole=view --user=viewer >/dev/null
check "the role edit may create faults" wait_until 30 kn auth can-i create networkchaos --as=editor
is "but not write their status" no "$(kn auth can-i patch networkchaos --subresource=status --as=editor 2>/dev/null)"
check "the role view may only read" eval 'kn auth can-i get results --as=viewer && ! kn auth can-i create networkchaos --as=viewer'
check "helm upgrade adopts the replaced CRDs" helm upgrade chaos "$chart" -n "$ns" --reuse-values
like "they are part of the release" 'name: podchaos.chaos-mesh.org' "$(helm get manifest chaos -n "$ns")"

partition held
check "a partition is active" wait_until 90 path_is_blocked web db
check "helm uninstall" helm uninstall chaos -n "$ns"
check "the agents exit" wait_until 90 no_agents
check "and have removed the partition" path_is_open web db
check "objects and results are kept" kn get networkchaos/short result/short-chaos

# ---- an upgrade from the first chart, which ignored -n and owned the namespace netchaos

delete_crds >/dev/null
cp -RL "$chart" "$work/first"
rm "$work"/first/{templates/*,values.schema.json}
printf '%s\n' 'image: chaos:0.1.0' 'chaosmesh: true' 'rcuExpedited: false' 'args: []' >"$work/first/values.yaml"
cat >"$work/first/templates/all.tpl" <<'END'
{{- range list "namespace" "crd-experiment" "crd-experimentschedule" "crd-result" "rbac" "chaosmesh" "chaosmesh-rbac" "policy" "daemonset" }}
---
{{ $.Files.Get (printf "files/%s.yaml" .) }}
{{- end }}
END
check "the first chart is installed" helm install first "$work/first"
check "its agents are ready" wait_until 180 agents_ready
partition held
check "a run has started" wait_until 90 path_is_blocked web db
check "helm upgrade, with the old values" helm upgrade first "$chart" --reuse-values --set podLabels.upgraded=a
check "the agents are replaced in the namespace netchaos" k -n netchaos rollout status daemonset/chaos-agent --timeout=180s
check "the run continues" eval 'kn wait networkchaos/held --for=condition=AllInjected --timeout=90s && path_is_blocked web db'
check "uninstalling now keeps its objects" eval 'helm uninstall first && wait_until 90 no_agents && kn get networkchaos held'
kn delete networkchaos held >/dev/null
finish
