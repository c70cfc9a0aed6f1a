#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_nodes.sh: agents on two nodes. When one of them fails, the status reports it and the network recovers in the
# end. Cases: an agent hangs, a run process is killed, an agent is killed, a node returns after the run has ended.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

serve
for n in 1 2; do
	pod $n n1
	pod 1$n n2
done
pod_object 1 n1 web
pod_object 11 n2 web
pod_object 2 n1 db
pod_object 12 n2 db
start_agent n1
start_agent n2

all_open()
{
	reach 1 12 && reach 11 2 && reach 1 2 && reach 11 12
}
all_cut()
{
	no_reach 1 12 && no_reach 11 2 && no_reach 1 2 && no_reach 11 12
}
check "all reach each other" all_open

# ---- a run process is killed, then an agent

partition_pods killed 600s
check "the partition is active on both nodes" wait_until 60 all_cut
check "both confirm it" wait_until 60 condition killed AllInjected True
check "the status has no reason or message, unless the host stalled" status_reports killed '(null|Warning)' '(null$|.* stalled)'
! status_reports killed Warning '.* stalled' >/dev/null || flaky "the status reports a stall"
# As in a real cluster, a new pod's address is published only once its containers run.
api POST /api/v1/namespaces/shop/pods "$(jq -n --arg uid "$(uid_of 3)" '{metadata: {name: "p3", namespace: "shop", uid: $uid,
	labels: {app: "web"}}, spec: {nodeName: "n1"}, status: {phase: "Pending"}}')"
host 4
pod 3 n1
check "a new pod is partitioned before its address is known" wait_until 60 no_reach 3 12
check "but not from others" reach_once 3 4
kill -9 "$(child_of n1 killed)"
check "a run process is killed: the status reports how long its faults were off" \
	wait_until 60 status_reports killed Warning 'node n1: the faults were off for [0-9.]+ s, until .* its process was killed'
check "and the faults are active again" wait_until 60 all_cut
kill -9 "${agents[n2]}"
check "an agent is killed: its faults end" wait_until 60 reach 11 12
start_agent n2
check "the next agent resumes the run" wait_until 60 all_cut
off_n2()
{
	status killed .nodes.n2.message | grep -q 'the faults were off .*the agent was restarted'
}
check "and reports how long the faults were off" wait_until 60 off_n2
kill "${agents[@]}"
check "all agents exit, as on uninstall: the network heals" wait_until 60 all_open
check "Interrupted" wait_until 60 status_is killed .phase Interrupted
check "with the reason" \
	status_reports killed AgentEnded 'node n[12]: the agent of this node has exited; no fault is active'
start_agent n1
start_agent n2
check "the next agents resume the run" wait_until 60 all_cut
check "Running" wait_until 60 status_is killed .phase Running
api PATCH "$objects/killed" '{"metadata": {"annotations": {"netchaos.dev/stop": "true"}}}' application/merge-patch+json
check "stopped: the network heals" wait_until 60 all_open
check "Stopped" wait_until 60 status_is killed .phase Stopped

# ---- an agent hangs: the status names it, and the others start without it

kill -STOP "${agents[n2]}"
partition_pods hung 8s
check "the others start without it" wait_until 60 no_reach 1 2
check "the node is named" wait_until 60 status_reports hung NoAgent 'node n2: no agent has responded'
check "and AllInjected is False" condition hung AllInjected False
reported_once()
{
	[ "$(curl -s "$url/api/v1/namespaces/shop/events" | jq '[.items[] | select(.reason == ("NoAgent", "NodeSilent"))] | length')" = 1 ]
}
check "exactly one Event reports it" wait_until 60 reported_once
check "healed" wait_until 60 all_open
check "Failed, since one node had no faults" wait_until 60 status_is hung .phase Failed
check "and no second Event has followed" reported_once

# ---- it returns after the end and does not start the finished run

kill -CONT "${agents[n2]}"
partition_pods after 10s
check "it takes part in the next run" wait_until 60 no_reach 11 12
kill -STOP "${agents[n2]}"
check "it hangs in the middle: the faults end without it" wait_until 60 all_open
kill -CONT "${agents[n2]}"
check "Finished, once it has reported" wait_until 60 status_is after .phase Finished
check "the status still reports the run that it missed" status_reports hung NoAgent 'node n2: no agent has responded'
check "all pods are reachable at the end" all_open
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 30 "$tmp"/agent-*.log)"
finish
