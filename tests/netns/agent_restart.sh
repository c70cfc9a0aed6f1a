#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_restart.sh: faults stay active while an agent is replaced, whether it is killed or its DaemonSet is rolled out.
# They expire if no agent returns, and end immediately when the agents are uninstalled.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

pins=$tmp/bpf
mkdir "$pins"
mount -t bpf bpf "$pins" || skip_all "no bpffs"
trap 'cleanup_pins; cleanup' EXIT
cleanup_pins()
{
	kill_own KILL "${bg[@]}"
	wait_gone 60 "${bg[@]}"
	umount -l "$pins"
}

serve
pod 1 n1 && pod_object 1 n1 web
pod 2 n1 && pod_object 2 n1 db
host 99
export POD_NAME=chaos-agent-x7k2p
start_agent n1 --pins "$pins/chaos"

# Pod 1 pings pod 2 every 20 ms; the replies are logged.
ip netns exec "chp1-$$" ping -n -i 0.02 10.77.0.2 >"$tmp/ping" 2>&1 &
pinger=$!
bg+=($!)
disown
# Prints the number of echo requests that pod 2 has received.
arrived()
{
	in_pod 2 awk '/^Icmp: [0-9]/ { print $10 }' /proc/net/snmp
}
is_partitioned()
{
	local before

	before=$(arrived)
	no_reach 1 2 && [ "$(arrived)" = "$before" ]
}
# dropped SEGMENT: prints the number of dropped packets according to that segment of the run.
dropped()
{
	jq .faults[0].dropped "$tmp/runs-n1/$(curl -s "$url$objects/stays" | jq -r .metadata.uid)/segment-$1.json"
}
# segments NAME N: succeeds if the Nth process of that run has attached its faults.
segments()
{
	status_is "$1" '.nodes.n1 | select(any(.pods[]; .phase == "Injected")).segments' "$2"
}

# ---- the agent is killed with all its children, as when its container exits

wait_until 60 grep -q 'bytes from' "$tmp/ping"
partition_pods stays 600s
check "partitioned" wait_until 60 is_partitioned
check "confirmed" wait_until 60 condition stays AllInjected True
before=$(arrived)
kill -9 "${agents[n1]}"
check "the agent and its run are gone" wait_until 60 eval '! pgrep -f "^chaos run --out $tmp/runs-n1/" >/dev/null'
check "another host is reachable" reach 1 99
check "the fault is still active" no_reach 1 2
start_agent n1 --pins "$pins/chaos"
check "the next agent takes it over" wait_until 60 segments stays 2
check "the status shows it as injected again" wait_until 60 condition stays AllInjected True
is "no packet passed in between" "$before" "$(arrived)"
pin_dirs_are()
{
	[ "$(find "$pins/chaos" -mindepth 2 -maxdepth 2 | wc -l)" = "$1" ]
}
check "the first agent's pins are removed" wait_until 60 pin_dirs_are 1

# ---- only the run process is killed

kill -9 "$(child_of n1 stays)"
check "the run process is killed: the next one takes over" wait_until 60 segments stays 3
check "injected again" wait_until 60 condition stays AllInjected True
is "no packet passed" "$before" "$(arrived)"

# ---- rolling update: Kubernetes terminates the pod while the DaemonSet still exists

api POST /apis/apps/v1/namespaces/default/daemonsets '{"metadata": {"name": "chaos-agent"}}'
kill "${agents[n1]}"
check "the agent exits" wait_gone 60 "${agents[n1]}"
check "the fault is still active" no_reach 1 2
start_agent n1 --pins "$pins/chaos"
check "the next one takes it over" wait_until 60 segments stays 4
is "no packet passed" "$before" "$(arrived)"
api PATCH "$objects/stays" '{"metadata": {"annotations": {"netchaos.dev/stop": "true"}}}' application/merge-patch+json
check "stopped: healed" wait_until 60 reach 1 2
check "with its record" wait_until 60 status_is stays .phase Stopped
wait_until 60 awk -v before="$(wc -l <"$tmp/ping")" 'END { exit NR < before + 2 }' "$tmp/ping"
kill "$pinger"
missing=$(awk -F '[= ]' '/bytes from/ { for (i = 1; i < NF; i++) if ($i == "icmp_seq") last = $(i + 1); n++ } END { print last - n }' "$tmp/ping")
check "its four processes have counted each lost packet once ($(dropped 4), $missing are missing)" \
	awk -v n="$(dropped 4)" -v missing="$missing" 'BEGIN { exit !(missing > 0 && n > missing * 0.99 && n < missing * 1.01 + 100) }'
check "nothing is pinned" wait_until 60 pin_dirs_are 0

# ---- faults that need the delay line

# Without an agent, these checks wait for only half of the lease.

# change NAME SPEC: creates a NetworkChaos for packets between web and db.
change()
{
	api POST "$objects" "$(jq -n --arg name "$1" --argjson spec "$2" '{metadata: {name: $name, namespace: "shop"}, spec: ({mode: "all",
		direction: "both", duration: "600s", selector: {namespaces: ["shop"], labelSelectors: {app: "web"}},
		target: {mode: "all", selector: {namespaces: ["shop"], labelSelectors: {app: "db"}}}} + $spec)}')"
}
is_duplicated()
{
	in_pod 1 ping -n -c 3 -i 0.2 -W 30 10.77.0.2 | grep -q DUP
}
slow()
{
	in_pod 1 ping -n -c 1 -W 2 10.77.0.2 | grep -qE 'time=[2-9][0-9][0-9]'
}
change double '{"action": "duplicate", "duplicate": {"duplicate": "100"}}'
check "packets are duplicated" wait_until 60 is_duplicated
check "confirmed" wait_until 60 condition double AllInjected True
kill -9 "${agents[n1]}"
check "the agent is gone" wait_until 60 eval '! pgrep -f "^chaos run --out $tmp/runs-n1/" >/dev/null'
check "packets are still duplicated" is_duplicated
start_agent n1 --pins "$pins/chaos"
check "the next agent takes it over" wait_until 60 segments double 2
check "packets are still duplicated" is_duplicated
api DELETE "$objects/double"
check "deleted: no duplicates" wait_until 60 eval '! is_duplicated'
delay_devices_are()
{
	[ "$(ip -n "chp1-$$" -o link | grep -c chaos-)" = "$1" ]
}
check "no device is left" wait_until 60 delay_devices_are 0

change slow '{"action": "delay", "delay": {"latency": "100ms"}}'
check "packets are delayed" wait_until 60 slow
check "confirmed" wait_until 60 condition slow AllInjected True
kill -9 "${agents[n1]}"
check "the agent is gone" wait_until 60 eval '! pgrep -f "^chaos run --out $tmp/runs-n1/" >/dev/null'
if printf '6.4\n%s\n' "$(uname -r)" | sort -CV && ip netns exec "chp99-$$" tc qdisc add dev lo root fq 2>/dev/null; then
	check_twice "packets are still delayed" slow
else
	skip "packets are still delayed" "no fq qdisc, or a kernel before 6.4"
	check "without fq, packets pass on time" wait_until 30 eval 'reach 1 2 && ! slow'
fi
start_agent n1 --pins "$pins/chaos"
check "the next agent resumes the run" wait_until 60 segments slow 2
check "packets are delayed again" wait_until 60 slow
api DELETE "$objects/slow"
check "deleted: no delay" wait_until 60 eval 'reach 1 2 && ! slow'

# ---- the object is deleted while no agent is running

partition_pods deleted 600s
check "partitioned" wait_until 60 is_partitioned
check "confirmed" wait_until 60 condition deleted AllInjected True
kill -9 "${agents[n1]}"
api DELETE "$objects/deleted"
check "no agent sees the deletion: the fault is still active" no_reach 1 2
start_agent n1 --pins "$pins/chaos"
check "the next agent removes it" wait_until 60 reach 1 2

# ---- no process stays paused without an agent, and the status reports that even after the run has ended

pod 3 n1
sleeper=${bg[-1]}
api POST /api/v1/namespaces/shop/pods "$(jq -n --arg uid "$(uid_of 3)" --arg id "$(printf %064x 3)" '{metadata: {name: "p3", namespace: "shop",
	uid: $uid}, spec: {nodeName: "n1"}, status: {phase: "Running", podIP: "10.77.0.3", podIPs: [{ip: "10.77.0.3"}],
	containerStatuses: [{name: "app", containerID: "containerd://\($id)"}]}}')"
paused()
{
	grep -q '^State:.*[tT] (' "/proc/$sleeper/status"
}
experiments=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments
api POST $experiments '{"metadata": {"name": "pause", "namespace": "shop"}, "spec": {"duration": "30s", "endpoints": {"p": {"pods": {"name": "p3"}}},
	"faults": [{"at": "0s", "to": "p", "pause": true}]}}'
check "a process is paused" wait_until 60 paused
# pause_status FILTER: applies a jq filter to the experiment's status.
pause_status()
{
	curl -s "$url$experiments/pause" | jq -r ".status | $1"
}
check "confirmed" wait_until 60 eval '[ "$(pause_status .nodes.n1.phase)" = Running ]'
began=$SECONDS
kill -9 "${agents[n1]}"
check "it resumes when the agent is killed" wait_until 20 eval '! paused'
wait_until 60 eval '[ $((SECONDS - began)) -gt 30 ]'
start_agent n1 --pins "$pins/chaos"
check "the next agent reports it after the end of the run" wait_until 60 eval 'pause_status .message |
	grep -q "the faults of processes were off from .* on: the agent was restarted"'

# ---- uninstalled

partition_pods last 600s
check "partitioned" wait_until 60 is_partitioned
check "confirmed" wait_until 60 condition last AllInjected True
api DELETE /apis/apps/v1/namespaces/default/daemonsets/chaos-agent
kill "${agents[n1]}"
check "the agent exits after its DaemonSet is deleted: healed immediately" wait_until 40 reach 1 2

# ---- no agent returns

start_agent n1 --pins "$pins/chaos"
check "partitioned by the next agent" wait_until 60 is_partitioned
check "confirmed" wait_until 60 segments last 2
kill -9 "${agents[n1]}"
began=$SECONDS
check "the fault is still active" no_reach 1 2
check "no agent returns: the lease expires" wait_until 90 reach 1 2
diag "healed after $((SECONDS - began)) s"
check "it does not expire early" test $((SECONDS - began)) -ge 50
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 30 "$tmp"/agent-*.log)"
finish
