#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# agent_scale.sh: 30 pods on six nodes, each node with an agent, and one API server. All pods are partitioned from the
# agreed start time for the requested duration, and the number of API requests is bounded.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

nodes=6 each=5
serve
host 99
for ((n = 1; n <= nodes; n++)); do
	for ((p = n * 10; p < n * 10 + each; p++)); do
		pod $p n$n && pod_object $p n$n web
		# Not through in_pod: $! would be a subshell, and ping would outlive it.
		ip netns exec "chp$p-$$" ping -n -D -i 0.2 10.77.0.99 >"$tmp/ping-$p" 2>&1 &
		bg+=($!)
		disown
	done
	start_agent n$n --lead 2s
done
# A run gets all pods from the API server; idle agents send no requests.
ready()
{
	[ "$(grep -l 'health: port' "$tmp"/agent-n*.log | wc -l)" = "$nodes" ]
}
check "$nodes agents run" wait_until 60 ready
requests()
{
	curl -s "$url/fake/log" | grep -c "^PATCH .*/networkchaos/"
}
api POST "$objects" "$(jq -n '{metadata: {name: "all", namespace: "shop"}, spec: {action: "partition", mode: "all",
	direction: "both", duration: "10s", selector: {namespaces: ["shop"], labelSelectors: {app: "web"}}}}')"
check "finished" wait_until 200 status_is all .phase Finished
after=$(requests)

start=$(date -d "$(status all .startAt)" +%s.%N)
# Over all pods: the second-to-last reply in the first five seconds of the fault, and the first reply after them. A ping
# that is stalled prints its last reply late.
read -r late open < <(awk -v s="$start" -F '[][]' 'FNR == 1 { last = 0 } /bytes from/ { t = $2 - s
	if (t < 5 && last > late) late = last
	last = t
	if (t > 5 && (!open || t < open)) open = t } END { printf "%.2f %.2f\n", late, open }' "$tmp"/ping-*)
diag "the last of 30 pods was cut off $late s after the start, the first one got a reply again after $open s"
# The hooks switch exactly at the start time (tests/kube/test_start_time.sh), but a stalled agent learns of it late.
check "the fault is active from the start time" awk -v t="$late" 'BEGIN { exit !(t < 3) }'
check "for the requested duration" awk -v t="$open" 'BEGIN { exit !(t >= 9.9 && t < 20) }'
# all_healed START: a pod that never gets a reply would pass both checks above.
all_healed()
{
	awk -v s="$1" -F '[][]' '/bytes from/ && $2 - s > 5 && !seen[FILENAME]++ { n++ } END { exit n != ARGC - 1 }' "$tmp"/ping-*
}
check "every pod gets replies again" wait_until 60 all_healed "$start"
diag "$after requests changed the object"
# Per node: ready, injected, counters at most once a second, done. For the run: selected, start time, and each phase.
check "the number of requests is bounded" test "$after" -gt 0 -a "$after" -le $((nodes * 20 + 20))
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 12 "$tmp"/agent-*.log)"
finish
