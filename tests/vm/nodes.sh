#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# nodes.sh: the run that an agent starts, on nodes as managed clusters have them. Pods are found by the cgroup names of the
# systemd driver, which a VM has on cgroup v2 alone. Each kind of node has three pods:
#
#   veth, containerd        the node routes
#   peer, CRI-O with crun   a tc program redirects each packet into the receiving pod, as Cilium's does; the node cannot route
#   netkit, containerd      netkit pairs in L3 mode, if the kernel has them
#
# shellcheck disable=SC2016
. "$(dirname "$0")/lib.sh"
need_root
# Selecting a container needs the host's PID namespace, which private_host would leave.
[ "${CHAOS_PRIVATE_HOST-}" = 1 ] || CHAOS_PRIVATE_HOST=1 exec unshare --net --mount "$0" "$@"
private_host "$@"
need_chaos
v2=$(awk '/ - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
[ -n "$v2" ] || skip_all "no v2 cgroup hierarchy"
if [ -n "${CHAOS_VM-}" ]; then
	is "cgroup v2 is the only hierarchy" "/sys/fs/cgroup 0" "$v2 $(grep -c ' - cgroup ' /proc/self/mountinfo)"
else
	v2+=/nodes-${work##*.}
fi
slice=$v2/kubepods.slice/kubepods-burstable.slice
sleepers=()
cleanup()
{
	kill_own KILL "${sleepers[@]}" ${fault_pid:+"$fault_pid"}
	wait "${sleepers[@]}" 2>/dev/null
	find "$v2/kubepods.slice" -depth -type d -exec rmdir {} +
	[ -n "${CHAOS_VM-}" ] || rmdir "$v2"
	umount -l "$work/proc"
	rm -rf --one-file-system "$work"
}
trap cleanup EXIT

# uid_of N, id_of N CONTAINER
uid_of()
{
	printf '%08x-2222-3333-4444-%012d' "$SEED" "$1"
}
id_of()
{
	printf '%x%03d%060d' "$2" "$1" 0
}

# scope_of N CONTAINER: CRI-O has pods 4 to 6. crun moves the processes into a child of the scope.
scope_of()
{
	local uid

	uid=$(uid_of "$1")
	case $1 in
	[4-6]) echo "$slice/kubepods-burstable-pod${uid//-/_}.slice/crio-$(id_of "$@").scope/container" ;;
	*) echo "$slice/kubepods-burstable-pod${uid//-/_}.slice/cri-containerd-$(id_of "$@").scope" ;;
	esac
}

# sleep_in CGROUP NETNS
sleep_in()
{
	ip netns exec "$2" sleep 900 &
	sleepers+=($!)
	wait_until 60 test "/proc/$!/ns/net" -ef "/run/netns/$2" && mkdir -p "$1" && echo $! >"$1/cgroup.procs"
}

# add_pod KIND N: the pod 10.66.N.2 with two containers.
add_pod()
{
	local node=$1 n=$2 pod=p$2 scope

	add_netns "$pod" || return
	if [ "$node" = netkit ]; then
		# iproute2 before 6.8 cannot name the peer.
		ip -n "$node" link add "lxc$n" type netkit && ip -n "$node" link set nk0 netns "$pod" name eth0 || return
	else
		ip -n "$node" link add "lxc$n" index $((100 + n)) type veth peer name eth0 address "02:00:00:00:00:0$n" netns "$pod" || return
	fi
	ip -n "$node" -batch - <<<"addr add 10.66.$n.1/24 dev lxc$n
		link set lxc$n up" || return
	ip -n "$pod" -batch - <<<"addr add 10.66.$n.2/24 dev eth0
		link set lo up
		link set eth0 up
		route add default via 10.66.$n.1" || return
	if [ "$node" = peer ]; then
		tc -n peer qdisc add dev "lxc$n" clsact &&
			tc -n peer filter add dev "lxc$n" ingress bpf direct-action obj "$O/tests/vm/redirect_peer.bpf.o" sec tc || return
		# conmon belongs to the pod's slice, but is in the node's network namespace.
		scope=$(scope_of "$n" 10)
		scope=${scope%/container}
		sleep_in "${scope/crio-/crio-conmon-}" peer || return
	fi
	sleep_in "$(scope_of "$n" 10)" "$pod" && sleep_in "$(scope_of "$n" 11)" "$pod"
}

kinds=(veth peer netkit)
if ! unshare --net ip link add type netkit 2>/dev/null; then
	unset 'kinds[2]'
	skip netkit "$(uname -r) has none"
fi
for i in "${!kinds[@]}"; do
	add_netns "${kinds[i]}"
	ip netns exec "${kinds[i]}" sysctl -qw net.ipv4.ip_forward=$((i != 1))
	for n in 1 2 3; do
		add_pod "${kinds[i]}" $((3 * i + n)) || { fail "${kinds[i]}: pod $n is created"; finish; }
	done
done

# entry ENDPOINT K: the Kth pod of each node, as the agent lists it.
entry()
{
	local i n list=

	for i in "${!kinds[@]}"; do
		n=$((3 * i + $2))
		list+="${list:+,}{\"place\":\"$1/p$n\",\"namespace\":\"shop\",\"name\":\"p$n\",\"uid\":\"$(uid_of $n)\",\"node\":\"n1\","
		list+="\"ips\":[\"10.66.$n.2\"],\"here\":true,\"containers\":{\"app\":\"$(id_of $n 10 | cut -c-16)\",\"proxy\":\"$(id_of $n 11 | cut -c-16)\"}}"
	done
	echo "{\"endpoint\":\"$1\",\"selector\":0,\"pods\":[$list]}"
}
echo "{\"node\":\"n1\",\"endpoints\":[$(entry a 1),$(entry b 2),$(entry c 3),$(entry proxy 2)]}" >"$work/members.json"

# sends N CONTAINER M TIMEOUT: prints the RTT in whole ms from a container of pod N to pod M, or fails.
sends()
{
	local out

	out=$(echo "$BASHPID" >"$(scope_of "$1" "$2")/cgroup.procs" && exec ip netns exec "p$1" ping -n -c 1 -W "$4" "10.66.$3.2") &&
		[[ $out =~ time=([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}
all_open()
{
	sends "$a" 10 "$b" 5 && sends "$b" 11 "$c" 5 && [ "$(sends "$a" 10 "$c" 5)" -lt 300 ]
}
# each FUNCTION: calls it with the kind of each node, and its pods in a, b and c.
each()
{
	local i a b c

	for i in "${!kinds[@]}"; do
		a=$((3 * i + 1)) b=$((3 * i + 2)) c=$((3 * i + 3))
		"$1" "${kinds[i]}"
	done
}
when=
is_open()
{
	check "$1: all pods reach each other $when" wait_until 30 all_open
}
has_faults()
{
	check "$1: a fault drops packets" wait_until 30 eval '! sends $a 10 $b 1'
	check "$1: a delay holds them" test "$(sends "$a" 10 "$c" 10)" -ge 300
	check "$1: a fault on one container blocks its packets" eval '! sends $b 11 $c 1'
	check "$1: but not those of the other" sends "$b" 10 "$c" 5
}

cat >"$work/run.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: nodes}
spec:
  duration: 10m
  endpoints:
    a: {pods: {namespace: shop, labels: {app: a}}}
    b: {pods: {namespace: shop, labels: {app: b}}}
    c: {pods: {namespace: shop, labels: {app: c}}}
    proxy: {pods: {namespace: shop, labels: {app: b}, container: proxy}}
  faults:
    - {at: 0s, from: a, to: b, loss: 100%}
    - {at: 0s, from: a, to: c, delay: 300ms}
    - {at: 0s, from: proxy, to: c, loss: 100%}
END
when="before the run" each is_open
start "$CHAOS" run --restricted --no-report --out "$work/run" --members "$work/members.json" --live "$work/live.json" "$work/run.yaml"
fault_pid=$pid
if wait_until 120 grep -qs '"phase": *"fault"' "$work/live.json"; then
	each has_faults
else
	fail "the run starts"
fi
end_chaos
fault_pid=
when="after it" each is_open
[ "$tap_bad" -eq 0 ] || diag "$(cat "$work/out" "$work/live.json")"
finish
