#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_agent_killed.sh: an agent is killed with SIGKILL, or replaced, during a fault. The fault stays active, and the next agent
# continues the run with the same end time.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2
between killed 95s "name: cut, at: 1s, for: 90s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "the partition is active" wait_until 30 path_is_blocked a b
agent=$(agent_on n1)
restarts()
{
	k -n netchaos get pod "$agent" -o jsonpath='{.status.containerStatuses[0].restartCount}'
}
before=$(restarts)
uid=$(k -n netchaos get pod "$agent" -o jsonpath='{.metadata.uid}')
main=$(procs_of "$uid" | while read -r p; do
	grep -qs '^Uid:.65529' "/proc/$p/status" && echo "$p"
done | head -n 1)
# Send a ping every 50 ms, and count those that arrive at a. The replies would prove nothing, because n2 drops them.
arrived()
{
	nsenter -t "${pid[a]}" -n nstat -asz IcmpInEchos | awk '$1 == "IcmpInEchos" { print $2 }'
}
nsenter -t "${pid[b]}" -n ping -n -i 0.05 "${ip[a]}" >/dev/null 2>&1 &
ping=$!
check "the agent of n1 is killed" kill -KILL "$main"
check "the kubelet restarts it" wait_until 60 eval '[ "$(restarts)" -gt "$before" ]'
check "both agents are ready" wait_until 60 agents_ready
segments()
{
	[ "$(status experiment/killed '.nodes.n1.segments')" = "${1-2}" ]
}
check "the partition is active after the restart" wait_until 20 path_is_blocked b a
check "the run has a second segment" wait_until 20 segments
k -n netchaos delete pod "$agent" --wait=false >/dev/null
check "its pod is replaced" wait_until 60 eval '[ "$(agent_on n1)" != "$agent" ]'
check "both agents are ready" wait_until 60 agents_ready
check "the run has a third segment" wait_until 20 segments 3
check "b is still sending" kill $ping
wait $ping
is "no packet got through meanwhile" 0 "$(arrived)"
check "the partition heals" wait_until 100 path_is_open a b
end=$(date +%s%N)
late=$(((end - $(start_ns experiment/killed)) / 1000000 - 91000))
check "it does not heal early ($late ms after the scheduled end)" test "$late" -ge 0
check "the run finishes" wait_phase experiment/killed Finished
is "b reaches a again" 20 "$(count_received b a)"
finish
