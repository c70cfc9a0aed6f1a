#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_tenants.sh: one agent serves eight runs from four namespaces within the memory limit of
# chaos/k8s/daemonset.yaml. One namespace is hostile: it requests five times its quota of runs, each as expensive as the
# quota allows. The runs of the other three still start, and heal on time. Use TENANTS=8 RUNS=8 for 64 runs.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

tenants=${TENANTS:-4} runs=${RUNS:-2}
length=$((10 + tenants * runs / 4)) # seconds; the partitions start one after another
limit=$(sed -n 's/.*limits: {memory: \([0-9]*\)Mi}.*/\1/p' "$tap_root/chaos/k8s/daemonset.yaml")
check "the agents have a memory limit" test -n "$limit"
cgroup=''
for c in /sys/fs/cgroup/memory /sys/fs/cgroup; do
	[ -e "$c/memory.limit_in_bytes" ] || grep -qsw memory "$c/cgroup.subtree_control" || continue
	cgroup=$c/chaos-tenants-$$
	mkdir "$cgroup" && break
done
[ -n "$cgroup" ] || skip_all "no memory cgroup"
for f in limit_in_bytes max; do
	[ ! -e "$cgroup/memory.$f" ] || echo $((limit << 20)) >"$cgroup/memory.$f"
done
trap 'cleanup; wait_until 60 rmdir "$cgroup"' EXIT

serve
# Pod N is in namespace tN and pings host 99, which is in no namespace.
for ((n = 1; n <= tenants; n++)); do
	pod "$n" n1
	api POST /api/v1/namespaces "{\"metadata\": {\"name\": \"t$n\", \"annotations\": {\"netchaos.dev/quota\": \"runs=$runs\"}}}"
	api POST "/api/v1/namespaces/t$n/pods" "$(jq -n --arg n "$n" --arg uid "$(uid_of "$n")" '{metadata: {name: "p", namespace: "t\($n)", uid: $uid,
		labels: {app: "web"}}, spec: {nodeName: "n1"}, status: {phase: "Running", podIP: "10.77.0.\($n)", podIPs: [{ip: "10.77.0.\($n)"}]}}')"
done
host 99
(
	echo "$BASHPID" >"$cgroup/cgroup.procs"
	exec "$CHAOS" -v agent --node n1 --kubeconfig "$tmp/config" --dir "$tmp/runs-n1" --listen none --lead 500ms
) >"$tmp/agent-n1.log" 2>&1 &
bg+=($!)
disown

# make NAME COUNT TENANT...: creates COUNT runs in each namespace. It uses one process, since there can be a hundred.
make()
{
	python3 - "$url" "$length" "$@" <<-'END'
		import json, sys, urllib.request

		url, seconds, name, count, *tenants = sys.argv[1:]
		spec = {"cut": {"action": "partition", "duration": seconds + "s"},
		        "many": {"action": "delay", "delay": {"latency": "1ms", "jitter": "1ms"}, "duration": "3000s"},
		        "loss": {"action": "loss", "loss": {"loss": "0.1"}, "duration": "3000s"}}[name]
		for ns in ["t" + t for t in tenants]:
		    for i in range(int(count)):
		        body = {"metadata": {"name": "%s-%d" % (name, i), "namespace": ns},
		                "spec": {"mode": "all", "direction": "both", "selector": {"namespaces": [ns], "labelSelectors": {"app": "web"}}, **spec}}
		        path = "/apis/chaos-mesh.org/v1alpha1/namespaces/%s/networkchaos" % ns
		        urllib.request.urlopen(urllib.request.Request(url + path, json.dumps(body).encode(), {"Content-Type": "application/json"})).read()
	END
}
# all_are NAME COUNT PHASE: succeeds if exactly COUNT objects whose names start with NAME are in PHASE.
all_are()
{
	curl -s "$url/apis/chaos-mesh.org/v1alpha1/networkchaos" | jq -e --arg name "$1" --argjson n "$2" --arg phase "$3" '[.items[] |
		select(.status.phase == $phase and (.metadata.name | startswith($name)))] | length == $n' >/dev/null
}
mapfile -t others < <(seq 2 "$tenants")
make many $((5 * runs)) 1
make loss $((runs - 1)) "${others[@]}"
check "the hostile tenant runs up to its quota" wait_until 500 all_are many "$runs" Running
check "the other tenants' runs start too" wait_until 500 all_are loss $(((tenants - 1) * (runs - 1))) Running
for n in "${others[@]}"; do
	ip netns exec "chp$n-$$" ping -n -D -O -i 0.1 10.77.0.99 >"$tmp/ping-$n" 2>&1 &
	bg+=($!)
	disown
done
make cut 1 "${others[@]}"
check "$((tenants * runs)) runs are active at a time" wait_until 300 all_are cut $((tenants - 1)) Running
check "they end" wait_until 100 all_are cut $((tenants - 1)) Finished
# outage N: prints when the longest series of lost pings ended, in seconds after the end of the partition: a time before
# its last ping was sent, and a time after the next reply. These bounds hold even if ping is stalled.
outage()
{
	local start

	start=$(date -d "$(curl -s "$url${objects/shop/t$1}/cut-0" | jq -r .status.startAt)" +%s.%N)
	awk -v s="$start" -v len="$length" -F '[][]' '/no answer yet/ { n++; sent = last; last = $2 }
		/bytes from/ { if (n > most) { most = n; from = sent; to = $2 } n = 0 }
		END { if (most < 10) exit 1; printf "%.2f %.2f\n", from - s - len, to - s - len }' "$tmp/ping-$1"
}
late=$(for n in "${others[@]}"; do
	wait_until 60 outage "$n" && outage "$n"
done)
diag "bounds of each heal, in seconds after the scheduled end: $(paste -sd , <<<"$late")"
check "each one heals on time" awk 'NF { n++; bad += $1 > 0.5 || $2 < -0.1 } END { exit !(n == '$((tenants - 1))' && !bad) }' <<<"$late"
max=$(cat "$cgroup/memory.max_usage_in_bytes" "$cgroup/memory.peak" 2>/dev/null)
diag "the agent and its runs had $((max >> 20)) MiB at most, of $limit"
is "no process was killed" 0 "$(grep -c 'status -9' "$tmp/agent-n1.log")"
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 12 "$tmp/agent-n1.log")"
finish
