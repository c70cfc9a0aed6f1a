# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# pods.sh: simulates the pods that `chaos run --members` needs: namespaces on one network, each with a process in a
# cgroup named as the kubelet names them. Source it after tap.sh; it cleans up on exit.
need_root
command -v jq >/dev/null || skip_all "no jq"
v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
[ -n "$v2" ] || skip_all "no v2 cgroup hierarchy"

tmp=$(mktemp -d)
bridge_ns=chw$$
bg=() pods=()
# The pids of the nodes' runs.
export child_n1='' child_n2=''

cleanup()
{
	local ns

	kill_own KILL "${bg[@]}"
	wait_gone 10 "${bg[@]}"
	for ns in "${pods[@]}" $bridge_ns; do
		ip netns del "$ns" 2>/dev/null
	done
	find "$v2"/ck$$-* -depth -type d -exec rmdir {} \; 2>/dev/null
	forget_runs "\"$tmp/"
	rm -rf "$tmp"
}
trap cleanup EXIT

ip netns add $bridge_ns
ip -n $bridge_ns link add br0 type bridge forward_delay 0
ip -n $bridge_ns link set br0 up

# uid_of N: prints a pod UID that is unique to this test, since pods are searched for on the whole host.
uid_of()
{
	printf '%08x-2222-3333-4444-%012d' $$ "$1"
}

# host N: creates a namespace with the address 10.77.0.N on the bridge. It is not a pod.
host()
{
	ip netns add "chp$1-$$" || return
	pods+=("chp$1-$$")
	ip -n "chp$1-$$" link set lo up
	ip -n "chp$1-$$" link add eth0 type veth peer name "p$1" netns $bridge_ns
	ip -n $bridge_ns link set "p$1" master br0 up
	ip -n "chp$1-$$" addr add "10.77.0.$1/24" dev eth0
	ip -n "chp$1-$$" link set eth0 up
}

# pod N NODE: the same, with a process in NODE's cgroup tree. Odd numbers use the cgroupfs layout, even numbers
# systemd's.
pod()
{
	local dir=$v2/ck$$-$2 uid id

	uid=$(uid_of "$1")
	printf -v id %064x "$1"
	if [ $(($1 % 2)) -eq 1 ]; then
		dir+=/kubepods/besteffort/pod$uid/$id
	else
		dir+=/kubepods.slice/kubepods-pod${uid//-/_}.slice/cri-containerd-$id.scope
	fi
	host "$1" && mkdir -p "$dir" || return
	ip netns exec "chp$1-$$" sleep 900 </dev/null >/dev/null 2>&1 &
	bg+=($!)
	disown
	# Until the process has entered its namespace, the pod would be in the host's network.
	wait_until 60 test "/proc/$!/ns/net" -ef "/run/netns/chp$1-$$" && echo $! >"$dir/cgroup.procs"
}

# in_pod N COMMAND...
in_pod()
{
	ip netns exec "chp$1-$$" "${@:2}"
}

# reach N M: succeeds if a ping from N to M gets a reply.
reach()
{
	in_pod "$1" ping -n -q -c 1 -i 0.2 -w 5 "10.77.0.$2"
}
# reach_once FROM TO: sends a single packet, so that a fault which hits only some is noticed.
reach_once()
{
	in_pod "$1" ping -n -q -c 1 -W 30 "10.77.0.$2"
}
no_reach()
{
	in_pod "$1" ping -n -q -c 3 -i 0.01 -W 0.3 "10.77.0.$2" 2>&1 | grep -q ' 0 received'
}

# entry N NODE ENDPOINT: prints pod N's entry in the members file of NODE's agent. Pods 1 to 9 are on n1, the others on
# n2.
entry()
{
	local node=n1 here=false

	[ "$1" -lt 10 ] || node=n2
	[ "$node" != "$2" ] || here=true
	printf '{"place":"%s/p%d","namespace":"shop","name":"p%d","uid":"%s","node":"%s","ips":["10.77.0.%d"],"here":%s}' \
		"$3" "$1" "$1" "$(uid_of "$1")" $node "$1" $here
}

# members NODE "WEB..." "DB..." [EXEMPT]: replaces NODE's members file.
members()
{
	local n list ep=web all=''

	for list in "$2" "$3"; do
		all+="${all:+,}{\"endpoint\":\"$ep\",\"selector\":0,\"pods\":["
		for n in $list; do
			all+="$(entry "$n" "$1" $ep),"
		done
		all="${all%,}]}"
		ep=db
	done
	printf '{"node":"%s","exempt":[%s],"endpoints":[%s]}' "$1" "${4:+\"$4\"}" "$all" >"$tmp/$1.new"
	mv "$tmp/$1.new" "$tmp/$1.json"
}

# start_node_run NODE RUN START_NS: starts $tmp/RUN.yaml on NODE.
start_node_run()
{
	"$CHAOS" run --out "$tmp/$2-$1" --start-at "$3" --members "$tmp/$1.json" --live "$tmp/live-$1.json" \
		--node "$1" --no-report "$tmp/$2.yaml" >"$tmp/$2-$1.log" 2>&1 &
	bg+=($!)
	printf -v "child_$1" %d $!
}

# live NODE FILTER: applies a jq filter to the node's live status.
live()
{
	jq -r "$2" "$tmp/live-$1.json" 2>/dev/null
}

# phase PHASE: succeeds if both nodes are in this phase.
phase()
{
	[ "$(live n1 .phase) $(live n2 .phase)" = "$1 $1" ]
}

# dropped NODE FROM TO: prints the packets that the first fault dropped between these instances.
dropped()
{
	live "$1" "[.faults[0].edges[] | select(.from == \"$2\" and .to == \"$3\").dropped] | add // 0"
}

# attached NODE INSTANCE...: succeeds if exactly these instances are attached.
attached()
{
	[ "$(live "$1" '[.places[] | select(.attached).place] | sort | join(" ")')" = "${*:2}" ]
}

# check_eventually NAME COMMAND...: checks that the command succeeds within 60 s, and logs how long that took.
check_eventually()
{
	local name=$1 began=${EPOCHREALTIME/./}

	shift
	check "$name" wait_until 60 "$@"
	diag "after $(((${EPOCHREALTIME/./} - began) / 1000)) ms"
}

now_ns()
{
	echo "${EPOCHREALTIME/./}000"
}

# experiment NAME DURATION FAULT: writes an experiment with the pod endpoints web and db.
experiment()
{
	cat >"$tmp/$1.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: $1}
		spec:
		  seed: 1
		  duration: $2
		  endpoints:
		    web: {pods: {namespace: shop, labels: {app: web}}}
		    db: {pods: {namespace: shop, labels: {app: db}}}
		    gate: {cidr: 10.77.0.200/32}
		  faults:
		    - $3
	END
}
