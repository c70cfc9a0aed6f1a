#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_rbac.sh: what the agents' service account may and may not do, and what they report when its permissions are revoked.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

cleanup()
{
	k apply -k "$tap_root/chaos/k8s" >/dev/null
	k apply -k "$tap_root/chaos/k8s/chaosmesh" >/dev/null
	wait_until 60 agents_ready
}
# may VERB RESOURCE...: prints yes or no, and nothing if the API server was not reached.
may()
{
	k auth can-i "$@" --as=system:serviceaccount:netchaos:chaos-agent -A 2>/dev/null
}
for what in "list pods" "watch nodes" "watch experiments.netchaos.dev" "patch experiments.netchaos.dev --subresource=status" \
	"create events" "create results.netchaos.dev" "get results.netchaos.dev" "patch results.netchaos.dev" "list namespaces" "create networkchaos.chaos-mesh.org" \
	"delete workflows.chaos-mesh.org" "create experiments.netchaos.dev" "delete experiments.netchaos.dev" "delete pods"; do
	# shellcheck disable=SC2086
	is "may $what" yes "$(may $what)"
done
# Only chaos/k8s/chaosmesh grants the permission to delete pods.
k delete clusterrolebinding chaos-agent-pods >/dev/null
for what in "get secrets" "get configmaps" "create configmaps" "update configmaps" "patch configmaps" "patch namespaces" "list results.netchaos.dev" "delete pods" "patch pods" "create pods" "create pods --subresource=exec" "patch nodes" \
	"patch experiments.netchaos.dev" "delete results.netchaos.dev" "create deployments.apps" \
	"get pods --subresource=log" "escalate clusterroles.rbac.authorization.k8s.io"; do
	# shellcheck disable=SC2086
	is "may not $what" no "$(may $what)"
done

# --- a run continues when the agents' permissions are revoked ---
start_pods a:n1 b:n2
between held 60s "at: 1s, for: 55s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "the partition is active" wait_until 30 path_is_blocked a b
is "the process that listens has no capabilities and is not root" "65529 0000000000000000" "$(
	for p in $(procs_of "$(k -n netchaos get pod "$(agent_on n1)" -o jsonpath='{.metadata.uid}')" | sort -u); do
		! nsenter -t "$p" -n ss -Hltnp 'sport = 9797' | grep -q "pid=$p," || awk '/^(Uid|CapPrm):/ { print $2 }' "/proc/$p/status"
	done | paste -sd ' ')"
k delete clusterrolebinding chaos-agent >/dev/null
logs()
{
	local n

	for n in n1 n2; do
		k -n netchaos logs "$(agent_on "$n")" --tail 50
	done | grep -qE '\b403\b|forbidden'
}
check "an agent logs that its requests are forbidden" wait_until 60 logs
is "an active fault stays active" 0 "$(count_received a b)"
check "the role binding is restored" k apply -k "$tap_root/chaos/k8s"
check "both agents are ready" wait_until 60 agents_ready
kn delete experiment held --wait=false >/dev/null
check "the agents see a deletion again and heal the partition" wait_until 90 path_is_open a b
finish
