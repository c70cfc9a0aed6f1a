#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# agents.sh: runs NODES nodes (20) with EACH pods (25), an agent per node and a real API server on this host. Measures when a
# partition of all pods takes effect, how many API requests it takes, and the agents' CPU time with and without a run. `make
# bench-agents` runs it.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/../netns/tools/pods.sh"

here=$(cd "$(dirname "$0")" && pwd)
nodes=${NODES:-20} each=${EACH:-25} length=${LENGTH:-30}
cluster=$tap_root/tests/kube/cluster
groups=$v2/ck$$-nodes

no_groups()
{
	find "$groups" -depth -type d -exec rmdir {} \; 2>/dev/null
	[ ! -e "$groups" ]
}

# The nodes share one kernel, which attaches one program at a time, so each attach must be fast. See
# user/inject/datapath/attach/rcu_expedited.h.
expedited=/sys/kernel/rcu_expedited
was=$(cat "$expedited")
# Any other value was set by a chaos run, which will reset it soon.
[ "$was" = 1 ] || was=0
end()
{
	echo "$was" >"$expedited"
	kill_own KILL "${bg[@]}"
	[ ! -e "$tmp/api/id" ] || "$cluster" stop "$tmp/api"
	wait_until 10 no_groups
	cleanup
}
trap end EXIT
trap 'exit 130' INT TERM

k()
{
	"$cluster" sh "$tmp/api" kubectl "$@"
}

"$cluster" serve "$tmp/api" 2>"$tmp/error" || skip_all "$(tail -n 1 "$tmp/error")"
k apply -f "$tap_root/chaos/k8s/crd-experiment.yaml" -f "$tap_root/chaos/k8s/crd-experimentschedule.yaml" -f "$tap_root/chaos/k8s/crd-result.yaml" \
	-f "$tap_root/chaos/k8s/chaosmesh/crds.yaml" >/dev/null
k create namespace shop >/dev/null

echo 1 >"$expedited"
host 99
ip -n "chp99-$$" addr add 10.78.0.1/16 dev eth0
mkfifo "$tmp/orders"
nsenter --net="/run/netns/ck-$(<"$tmp/api/id")-cp" "$here/nodes.py" "$bridge_ns" "chp99-$$" "$groups" "$nodes" "$each" 10.96.0.1:443 \
	"$(sed -n 's/,admin,.*//p' "$tmp/api/tokens")" "$tmp" \
	"$CHAOS" -v agent --node {} --kubeconfig "$tmp/api/kubeconfig" --dir "$tmp/runs-{}" --listen 127.0.0.1:0 --lead 10s \
	<"$tmp/orders" >"$tmp/pods.log" 2>&1 &
bg+=($!)
exec 7>"$tmp/orders"
check "$((nodes * each)) pods run" wait_until 300 grep -q ready "$tmp/pods.log"
echo >&7
ready()
{
	[ "$(grep -l 'health: port' "$tmp"/agent-n*.log | wc -l)" = "$nodes" ]
}
check "$nodes agents run" wait_until 120 ready

# requests: print "VERB RESOURCE" for each request of the agents, except watches.
requests()
{
	jq -r 'select((.userAgent // "" | startswith("chaos")) and .verb != "watch") | .verb + " " + .objectRef.resource' "$tmp/api/audit"
}
quiet()
{
	local before

	before=$(requests | wc -l) && sleep 10 && [ "$(requests | wc -l)" = "$before" ]
}
# used: CPU time of each node's agent with its children, in ms, sorted
used()
{
	awk '/^usage_usec/ { print int($2 / 1000) }' "$groups"/n*/agent/cpu.stat | sort -n
}
check "without a run there are no requests" wait_until 100 quiet
before=$(requests | wc -l)
mapfile -t idle < <(used)
sleep 20
mapfile -t started < <(used)
k create -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: all, namespace: shop}
spec: {action: partition, mode: all, direction: both, duration: ${length}s, selector: {labelSelectors: {app: web}}}
END
status()
{
	k -n shop get networkchaos all -o json | jq -r ".status | $1"
}
finished()
{
	[ "$(status .phase)" = Finished ]
}
check "the run finishes" wait_until 400 finished
mapfile -t ended < <(used)
requests | tail -n +$((before + 1)) | sort | uniq -c | sort -rn >"$tmp/requests"
exec 7>&-
wait_gone 10 "${bg[0]}"

# Across all pods, find the last datagram in the first half of the fault, and the first one after that.
start=$(date -d "$(status .startAt)" +%s.%N)
read -r late open seen < <(awk -v s="$start" -v half=$((length / 2)) '{ t = $2 - s; seen[$1] = 1
	if (t > 0 && t < half && t > late) late = t
	if (t > half && (!open || t < open)) open = t } END { printf "%.3f %.3f %d\n", late, open, length(seen) }' "$tmp/arrived")
is "datagrams arrived from all pods" "$((nodes * each))" "$seen"
diag "the last packet of a pod came $late s after the start of the fault, the next one after $open s"
check "the partition lasted as long as requested" awk -v t="$open" -v length_s="$length" 'BEGIN { exit !(t >= length_s - 0.1) }'
diag "$(status '"\(.reason): \(.message)"'), $(status tojson | wc -c) bytes of status"
diag "$(awk '{ n += $1 } END { print n }' "$tmp/requests") requests: $(awk '{ printf "%s%d %s %s", sep, $1, $2, $3; sep = ", " }' "$tmp/requests")"
diag "CPU time of an agent: $((started[nodes / 2] - idle[nodes / 2])) ms in 20 s without a run, $((ended[nodes / 2] - started[nodes / 2])) ms for the run"
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 4 "$tmp"/agent-*.log "$tmp/pods.log")"
[ -z "${KEEP-}" ] || cp -r "$tmp" "$KEEP"
finish
