#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# agent_container.sh: a fault on one container, or on processes selected by name, does not affect the rest of the pod.
# The agent that starts it has no privileges.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

serve
host 1
# The containers of one pod: app runs `sleep`, proxy `tail`.
declare -A pid=() id=([app]=$(printf 'a%063d' 1) [proxy]=$(printf 'b%063d' 1))
for c in app proxy; do
	mkdir -p "$v2/ck$$-n1/kubepods/besteffort/pod$(uid_of 1)/${id[$c]}"
	command=(sleep 600)
	[ $c = app ] || command=(tail -f /dev/null)
	ip netns exec "chp1-$$" "${command[@]}" </dev/null >/dev/null 2>&1 &
	pid[$c]=$!
	bg+=($!)
	disown
	echo $! >"$v2/ck$$-n1/kubepods/besteffort/pod$(uid_of 1)/${id[$c]}/cgroup.procs"
done
api POST /api/v1/namespaces/shop/pods "$(jq -n --arg uid "$(uid_of 1)" --arg app "${id[app]}" --arg proxy "${id[proxy]}" '{
	metadata: {name: "p1", namespace: "shop", uid: $uid}, spec: {nodeName: "n1"}, status: {phase: "Running", podIP: "10.77.0.1",
	podIPs: [{ip: "10.77.0.1"}], containerStatuses: [{name: "app", containerID: "containerd://\($app)"},
	{name: "proxy", containerID: "containerd://\($proxy)"}]}}')"
start_agent n1

experiments=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments
# run_log_has NAME TEXT: succeeds if the log of that experiment's run contains TEXT.
run_log_has()
{
	grep -rqF "$2" "$tmp/runs-n1/$(curl -s "$url$experiments/$1" | jq -r .metadata.uid)"
}
is_stopped()
{
	grep -q '^State:.*[tT] (' "/proc/$1/status"
}
is_running()
{
	grep -q '^State:.*[RS] (' "/proc/$1/status"
}
for part in container:proxy process:tail; do
	name=by-${part%:*}
	api POST "$experiments" "$(jq -n --arg name "$name" --arg key "${part%:*}" --arg value "${part#*:}" '{metadata: {name: $name, namespace: "shop"},
		spec: {duration: "600s", endpoints: {part: {pods: {name: "p1", ($key): $value}}}, faults: [{at: "0s", for: "500s", to: "part", pause: true}]}}')"
	check "$part is paused" wait_until 60 is_stopped "${pid[proxy]}"
	check "it is the only selected process" wait_until 60 run_log_has "$name" ": 1 process"
	check "the other container keeps running" is_running "${pid[app]}"
	api DELETE "$experiments/$name"
	check "it resumes when the experiment is deleted" wait_until 60 is_running "${pid[proxy]}"
done

# ---- a kill is not repeated when its run is resumed

objects=$experiments
api POST "$objects" '{"metadata": {"name": "once"}, "spec": {"duration": "600s", "endpoints": {"p": {"pods": {"name": "p1"}}},
	"faults": [{"at": "0s", "for": "500s", "to": "p", "kill": {"container": "proxy"}}]}}'
check "a container is killed" wait_gone 60 "${pid[proxy]}"
# pause VALUE PHASE
pause()
{
	api PATCH "$objects/once" "{\"metadata\": {\"annotations\": {\"netchaos.dev/pause\": \"$1\"}}}" application/merge-patch+json
	wait_until 60 status_is once '.nodes.n1 | "\(.phase) \(.pods[].phase == "Waiting")"' "$2 false"
}
check "the run is paused" pause true Paused
ip netns exec "chp1-$$" sleep 600 </dev/null >/dev/null 2>&1 &
restarted=$!
bg+=($!)
disown
echo $restarted >"$v2/ck$$-n1/kubepods/besteffort/pod$(uid_of 1)/${id[proxy]}/cgroup.procs"
check "and resumed" pause false Running
check "and paused again" pause true Paused
check "the restarted container was not killed" is_running $restarted
api DELETE "$objects/once"

# ---- privileges; unit/lib/os/test_sandbox.c has what the sandbox denies

is "the agent has its own user, no capabilities and a seccomp filter" "65529 0000000000000000 2" \
	"$(awk '/^(Uid|CapPrm|Seccomp):/ { print $2 }' "/proc/${agents[n1]}/status" | paste -sd ' ')"
launcher=$(pgrep -x chaos-launcher -P "${agents[n1]}")
is "the launcher has only the socket to the agent" 1 "$(find "/proc/$launcher/fd" -lname 'socket:*' ! -name '[012]' | wc -l)"
# These are files that a compromised agent could write for the launcher.
members n1 1 ''
experiment forged 1s "{at: 0s, command: touch $tmp/escaped}"
like "a run refuses a command" "would run as root on the nodes" "$("$CHAOS" run --restricted --members "$tmp/n1.json" --out "$tmp/forged" "$tmp/forged.yaml" 2>&1)"
kill -9 "$launcher"
check "the agent exits if its launcher is killed" wait_gone 60 "${agents[n1]}"
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 30 "$tmp"/agent-*.log)"
finish
