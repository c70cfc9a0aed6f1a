#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_tenant.sh: a hostile user with full access to one namespace attacks the pods of another; and what an administrator can
# allow that user.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

theirs=$ns-x
cleanup()
{
	k delete namespace "$theirs" --wait=false >/dev/null 2>&1
	k delete clusterrolebinding "$theirs" >/dev/null 2>&1
	k apply -f "$tap_root/chaos/k8s/policy.yaml" >/dev/null 2>&1
}
k create namespace "$theirs" >/dev/null
k -n "$theirs" create serviceaccount user >/dev/null
k -n "$theirs" create rolebinding user --clusterrole=admin --serviceaccount="$theirs:user" >/dev/null
k -n "$theirs" create role chaos --verb='*' --resource=experiments.netchaos.dev,networkchaos.chaos-mesh.org,results.netchaos.dev >/dev/null
k -n "$theirs" create rolebinding chaos --role=chaos --serviceaccount="$theirs:user" >/dev/null

# user ARGUMENTS...: run kubectl as the hostile user
user()
{
	k -n "$theirs" --as="system:serviceaccount:$theirs:user" "$@"
}
# tenant_status KIND/NAME JQ: apply a jq filter to the status of the hostile user's object
tenant_status()
{
	user get "$1" -o json | jq -r ".status | $2"
}
tenant_status_is()
{
	[ "$(tenant_status "$1" "$2")" = "$3" ]
}

start_pods a:n1 b:n2
{
	pod thief n1
	pod c n2
} | user apply -f - >/dev/null
like "the user may not see these pods" Forbidden "$(user -n "$ns" get pods 2>&1)"
check "the user's own pods run" k -n "$theirs" wait pod thief c --for=condition=Ready --timeout=60s

# ---- faults and probes on pods in another namespace

cat >"$work/others.yaml" <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: cut}
spec:
  action: partition
  mode: all
  direction: both
  selector: {namespaces: [$ns], labelSelectors: {name: a}}
---
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: read}
spec:
  duration: 10s
  endpoints: {a: {pods: {namespace: $ns, labels: {name: x}}}}
  observe: {roles: [{resource: r, system: patroni, endpoints: [a], port: 8080}]}
---
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: net}
spec:
  duration: 10s
  endpoints: {c: {pods: {name: c}}, node: {cidr: 10.66.0.0/16}}
  faults: [{at: 0s, partition: {halves: [c, node]}}]
END
if k api-resources -o name | grep -q '^validatingadmissionpolicies'; then
	like "the API server refuses them" "namespace .$theirs. may not select pods of namespace .$ns." \
		"$(user apply -f "$work/others.yaml" 2>&1)"
	# A role in both namespaces is enough if the administrator allows it with this annotation.
	k annotate namespace "$ns" netchaos.dev/allow-from=@rights >/dev/null
	sleep 2 # the agents accept only objects that are this much newer than the annotation
	for s in "namespace: $ns" "namespaces: $ns" "namespaces: [$ns]" "names: $ns/a" "names: [$ns/a]" \
		"fields: {metadata.namespace: $ns}"; do
		{
			experiment rights 10s
			echo "  endpoints: {a: [{pods: {name: c}}, {pods: {$s}}]}"
			echo "  faults: [{at: 1s, from: a, loss: 5%}]"
		} >"$work/rights.yaml"
		like "without permissions there: $s" 'may not select' "$(user create --dry-run=server -f "$work/rights.yaml" 2>&1)"
	done
	like "nor with a deletionTimestamp that the server does not store" 'may not select' \
		"$(sed 's/name: rights/deletionTimestamp: null, &/' "$work/rights.yaml" | user apply --server-side --dry-run=server -f - 2>&1)"
	k -n "$ns" create role chaos --verb=create --resource=experiments.netchaos.dev >/dev/null
	k -n "$ns" create rolebinding chaos --role=chaos --serviceaccount="$theirs:user" >/dev/null
	check "with permissions there, the API server accepts the object" wait_until 10 eval 'user apply -f "$work/rights.yaml" >/dev/null 2>&1'
	check "the agents start its run" wait_until 30 eval '[[ $(tenant_status experiment/rights .startAt) == 2* ]]'
	user delete experiment rights >/dev/null
	k -n "$ns" delete rolebinding chaos >/dev/null
	k annotate namespace "$ns" netchaos.dev/allow-from- >/dev/null
	k delete validatingadmissionpolicybinding netchaos-namespaces >/dev/null
else
	skip "the API server refuses them" "no ValidatingAdmissionPolicy"
fi
check "without the admission policy, the API server accepts the objects" wait_until 20 eval 'user apply -f "$work/others.yaml" >/dev/null 2>&1'
for what in networkchaos/cut experiment/read experiment/net; do
	check "$what is refused" wait_until 30 tenant_status_is "$what" .phase Refused
done
check "the messages name the annotations that would allow them" eval '[[ $(tenant_status networkchaos/cut .message) == *allow-from* && $(tenant_status experiment/net .message) == *allow-networks* ]]'
is "the message leaks no label of these pods" '' "$(tenant_status experiment/read .message | grep -oE 'is (a, b|b, a)')"
is "no traffic was blocked" 20 "$(count_received a b)"

# ---- the user's pod creates a child cgroup named after another pod

thief=$(k -n "$theirs" get pod thief -o jsonpath='{.metadata.uid}')
thief_pid=$(procs_of "$thief" | sort -n | tail -1)
victim=$(kn get pod a -o jsonpath='{.metadata.uid}')
for at in /sys/fs/cgroup/*/ck-*/kubepods/*/pod"$thief"/* /sys/fs/cgroup/ck-*/kubepods/*/pod"$thief"/*; do
	[ -d "$at" ] || continue
	mkdir -p "$at/kubepods/pod$victim/$(printf '%064d' 5)" 2>/dev/null
	echo "$thief_pid" >"$at/kubepods/pod$victim/$(printf '%064d' 5)/cgroup.procs" 2>/dev/null
done
check "the user's process is in that cgroup" grep -q "/pod$victim/" "/proc/$thief_pid/cgroup"
pid[thief]=$thief_pid ip[thief]=$(k -n "$theirs" get pod thief -o jsonpath='{.status.podIP}')
between real 60s "at: 0s, for: 50s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "a fault on the victim pod takes effect" wait_until 30 path_is_blocked a b
is "the cgroup that spoofs its name is unaffected" 20 "$(count_received thief b)"
is "the fault covers one pod on this node" 1 "$(status experiment/real '.nodes.n1.pods | length')"
kn delete experiment real >/dev/null

# ---- the user's runs cannot starve those of another user

for i in {1..20}; do
	sed "s/NAME/many-$i/" <<-'END'
	---
	apiVersion: chaos-mesh.org/v1alpha1
	kind: NetworkChaos
	metadata: {name: NAME}
	spec: {action: loss, mode: all, selector: {labelSelectors: {name: c}}, loss: {loss: "10"}, duration: 120s}
	END
done | user apply -f - >/dev/null
started()
{
	user get networkchaos -o json | jq '[.items[] | select(.status.startAt)] | length'
}
check "eight of the user's runs start" wait_until 60 eval '[ "$(started)" -ge 8 ]'
between short 22s "at: 0s, for: 20s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "another user's run starts" wait_until 90 path_is_blocked a b
check "it heals on time" wait_until 25 path_is_open a b
# Both agents may start one at the same moment, so it can be one more.
n=$(started)
check "the user's other runs are queued: $n have started" test "$n" -le 9
user delete networkchaos --all --wait=false >/dev/null

# ---- the agents' port

node=$(k get node n1 -o jsonpath='{.status.addresses[?(@.type=="InternalIP")].address}')
# metrics_code [TOKEN]
metrics_code()
{
	nsenter --net="/proc/$thief_pid/ns/net" curl -s -m 15 -o /dev/null -w '%{http_code}' \
		${1:+-H "Authorization: Bearer $1"} "http://$node:9797/metrics"
}
# token_of ACCOUNT
token_of()
{
	echo '{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {"audiences": null}}' |
		k create --raw "/api/v1/namespaces/$theirs/serviceaccounts/$1/token" -f - | jq -r .status.token
}
k -n "$theirs" create serviceaccount reader >/dev/null
k create clusterrolebinding "$theirs" --clusterrole=chaos-metrics --serviceaccount="$theirs:reader" >/dev/null
is "a pod gets no metrics" 401 "$(metrics_code)"
is "the user's token gets no metrics" 403 "$(metrics_code "$(token_of user)")"
is "an authorized service account gets them" 200 "$(metrics_code "$(token_of reader)")"

# ---- a Secret

word=word$RANDOM$RANDOM$RANDOM
kn create secret generic db --from-literal=key="$word" >/dev/null
{
	experiment login 20s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  observe: {roles: [{resource: r, system: patroni, endpoints: [a], port: 8080, user: u, password: {secretKeyRef: {name: db, key: key}}}]}"
} | kn apply -f - >/dev/null
status_matches()
{
	status experiment/login . | grep -q "$1"
}
check "the agents may not read the Secret" wait_until 30 status_matches 'Secret db cannot be read'
kn create role db --verb=get --resource=secrets --resource-name=db >/dev/null
kn create rolebinding db --role=db --serviceaccount=netchaos:chaos-agent >/dev/null
check "with a Role for the Secret, the run proceeds" wait_until 30 eval '[ "$(status experiment/login .nodes.n1.segments)" = 1 ]'
check "there is a report" wait_until 90 status_matches '"verdict"'
is "the Secret's value appears in no object" '' "$(kn get experiments,results,events -o json | grep -oF -e "$word" -e "$(printf %s "$word" | base64)")"
finish
