#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# select_podman.sh: a fault on a container covers its whole network namespace if it has one to itself, and only its
# sockets if it shares one in a pod. The fault also covers a container that replaces it.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/tools/podman.sh"

peer=selc$$ bg=()

podman_cleanup()
{
	kill_own KILL "${bg[@]}"
	ip netns del "$peer" 2>/dev/null
}

# pid_of CONTAINER
pid_of()
{
	inside "podman_ inspect -f '{{.State.Pid}}' $1"
}

# reach PID|NAME ADDRESS PORT: from a namespace
reach()
{
	case $1 in
	*[!0-9]*) set -- "/run/netns/$1" "$2" "$3" ;;
	*) set -- "/proc/$1/ns/net" "$2" "$3" ;;
	esac
	nsenter --net="$1" timeout "${limit:-30}" bash -c 'exec 3<>"/dev/tcp/$0/$1" && echo hello >&3 && read -r line <&3' "$2" "$3" 2>/dev/null
}
is_blocked()
{
	! limit=0.5 reach "$@"
}

inject()
{
	: >"$tmp/out"
	"$CHAOS" inject partition "$@" --for 10m >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	wait_until 60 grep -q "armed" "$tmp/out"
}
heal()
{
	kill -INT "$run"
	wait "$run"
}

ms_since()
{
	echo $(((${EPOCHREALTIME/./} - $1) / 1000))
}

# becomes_blocked NAME START PID|NAME ADDRESS PORT: checks that connections start to time out. The reaction time is from
# START to the last successful connection. $fastest keeps the minimum, since a stall of the host inflates only some.
fastest=60000
becomes_blocked()
{
	local name=$1 start=$2 last=0 timeouts=0 now

	shift 2
	while [ $timeouts -lt 2 ] && now=$(ms_since "$start") && [ "$now" -lt 60000 ]; do
		limit=0.5 reach "$@"
		case $? in
		0) last=$now timeouts=0 ;;
		124) timeouts=$((timeouts + 1)) ;;
		esac
	done
	[ "$last" -ge "$fastest" ] || fastest=$last
	is "$name (after $last ms)" 2 $timeouts
}

serve='nc -ll -p'

# --- two containers of one pod -------------------------------------------------------------------------

check "a pod" inside "podman_ pod create --name pod$$ --cgroup-parent /$parent --network none \
	--infra-image localhost/bb --infra-command '/bin/sleep 3000'"
check "its first container" inside "podman_ run -d --pod pod$$ --name one$$ localhost/bb $serve 7001 -e cat"
check "its second" inside "podman_ run -d --pod pod$$ --name two$$ localhost/bb $serve 7002 -e cat"
two=$(pid_of two$$)
check "both are reachable" wait_until 60 eval "reach $two 127.0.0.1 7001 && reach $two 127.0.0.1 7002"

inject --isolate "container:one$$" || fail "it starts" "$(cat "$tmp/out")"
check "the first is isolated" wait_until 60 is_blocked "$two" 127.0.0.1 7001
check "the other is not" reach "$two" 127.0.0.1 7002

check "the first is removed" inside "podman_ rm -f -t 0 one$$"
check "a new container with that name starts" \
	inside "podman_ run -d --pod pod$$ --name one$$ localhost/bb $serve 7001 -e cat"
becomes_blocked "the fault applies to it" "${EPOCHREALTIME/./}" "$two" 127.0.0.1 7001
check "the other still is not" reach "$two" 127.0.0.1 7002

check "a process in it" inside "podman_ exec -d one$$ $serve 7003 -e cat"
becomes_blocked "the fault applies to a process started in it later" "${EPOCHREALTIME/./}" "$two" 127.0.0.1 7003
check "a process in the other" inside "podman_ exec -d two$$ $serve 7004 -e cat"
check "starts" wait_until 60 reach "$two" 127.0.0.1 7004
sleep 1.2 # Processes are rescanned at least once a second.
check "and is unaffected" reach "$two" 127.0.0.1 7004
heal
check "healed" wait_until 60 reach "$two" 127.0.0.1 7001

# --- a whole namespace -----------------------------------------------------------------------------------

ip netns add "$peer"

# wire PID: links the container's namespace to ours, as a network plugin would.
wire()
{
	ip -n "$peer" link del eth0 2>/dev/null
	ip -n "$peer" link add eth0 type veth peer name eth0 netns "$1" || return
	ip -n "$peer" addr add 192.0.2.1/24 dev eth0
	ip -n "$peer" link set eth0 up
	nsenter --net="/proc/$1/ns/net" sh -c 'ip addr add 192.0.2.2/24 dev eth0; ip link set eth0 up'
}

run="run -d --network none --cgroup-parent /$parent --name alone$$ localhost/bb $serve 7001 -e cat"
check "a container with its own namespace" inside "podman_ $run"
start=$run
check "its network" wire "$(pid_of alone$$)"
check "it is reachable" wait_until 60 reach "$peer" 192.0.2.2 7001
cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: alone}
spec:
  duration: 10m
  endpoints:
    alone: {container: alone$$}
  faults:
    - {partition: {isolate: alone}, at: 0s}
EOF
check "its whole namespace is selected" jq -ne 'input[0].endpoints[0].members[0] | .namespaces[0].whole and .containers[0].name == "alone'$$'"' \
	<<<"$("$CHAOS" check --json "$tmp/x.yaml")"
inject --isolate "container:alone$$" || fail "it starts" "$(cat "$tmp/out")"
check "it is isolated" wait_until 60 is_blocked "$peer" 192.0.2.2 7001

check "it is recreated" inside "podman_ rm -f -t 0 alone$$; podman_ $start"
check "with a network" wire "$(pid_of alone$$)"
becomes_blocked "the fault applies to its new namespace" "${EPOCHREALTIME/./}" "$peer" 192.0.2.2 7001
check "the new member is logged" wait_until 60 grep -q "network namespace .*joined" "$tmp/out"
heal
check "healed" wait_until 60 reach "$peer" 192.0.2.2 7001
check "the fault follows within 1 s ($fastest ms)" test "$fastest" -lt 1000
finish
