#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# select_networks.sh: faults on containers with each kind of network: bridge, macvlan, and the host network, where
# containers are distinguished by their sockets. Unselected traffic is unaffected. The test uses a private network
# namespace as the host.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
[ "${CHAOS_OWN_NET-}" ] || CHAOS_OWN_NET=1 exec unshare --net "$0" "$@"
ip link set lo up
# Packets that the delay line reinjects on lo have a local source address.
echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/tools/podman.sh"

bg=() names=()

podman_cleanup()
{
	local name

	kill_own KILL "${bg[@]}"
	[ -z "$holder" ] || inside 'podman_ rm -fa -t 0' >/dev/null 2>&1
	for name in "${names[@]}"; do
		inside "podman_ network rm -f $name" >/dev/null 2>&1
	done
}

# The state of the network plugins is private to the test, like podman's storage.
inside 'for d in /var/lib/cni /run/netns; do [ ! -d $d ] || mount -t tmpfs none $d; done'

# network NAME ARGUMENT...: creates a network, and registers it for cleanup.
network()
{
	local name=$1

	shift
	names+=("$name")
	out=$(inside "podman_ --network-config-dir '$tmp/networks' network create --disable-dns $* $name" 2>&1)
}

# container NAME NETWORK PORT: an echo server
container()
{
	out=$(inside "podman_ --network-config-dir '$tmp/networks' run -d --network $2 --cap-add NET_RAW \
		--cgroup-parent /$parent --name $1 localhost/bb nc -ll -p $3 -e cat" 2>&1)
}

address_of()
{
	local pid

	pid=$(inside "podman_ inspect -f '{{.State.Pid}}' $1")
	nsenter --net="/proc/$pid/ns/net" ip -4 -j addr show scope global | jq -r '.[0].addr_info[0].local'
}

# reach CONTAINER|- ADDRESS PORT: connects from the container, or from the host.
reach()
{
	if [ "$1" = - ]; then
		timeout "${limit:-30}" bash -c 'exec 3<>"/dev/tcp/$0/$1" && echo hello >&3 && read -r line <&3' "$2" "$3" 2>/dev/null
	else
		[ "$(inside "podman_ exec $1 sh -c 'echo hello | nc -w ${limit:-30} $2 $3'" 2>/dev/null)" = hello ]
	fi
}
is_blocked()
{
	! limit=1 reach "$@"
}

# rtt CONTAINER ADDRESS: prints the round-trip time of a ping, in whole ms.
rtt()
{
	inside "podman_ exec $1 /bin/busybox ping -c 1 -W 30 $2" >"$tmp/ping" 2>&1
	sed -nE 's/.*min\/avg\/max = ([0-9]+).*/\1/p' "$tmp/ping"
}

inject()
{
	: >"$tmp/out"
	"$CHAOS" inject "$@" --for 10m >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	wait_until 60 grep -q "armed" "$tmp/out" || fail "$*: it starts" "$(cat "$tmp/out")"
}
heal()
{
	kill -INT "$run"
	wait "$run"
}

# between KIND A B C: tests a delay and a partition between two of three containers on one network.
between()
{
	local kind=$1 a=$2 b=$3 c=$4 to_b to_c t

	to_b=$(address_of "$b") to_c=$(address_of "$c")
	check "$kind: they reach each other" wait_until 60 eval "reach $a $to_b 7001 && reach $a $to_c 7001"
	inject delay 200ms --from "container:$a" --to "container:$b"
	t=$(rtt "$a" "$to_b")
	is_delayed()
	{
		[ "${t:-0}" -ge 200 ] || ! cat "$tmp/ping" "$tmp/out"
	}
	check "$kind: delayed by 200 ms (${t:-?} ms)" is_delayed
	for attempt in 1 2; do # the host may be busy
		t=$(rtt "$a" "$to_c")
		[ "${t:-0}" -ge 200 ] || break
		[ $attempt = 2 ] || flaky "$kind: a ping to the third took $t ms"
	done
	check "$kind: the third is not (${t:-?} ms)" test "${t:-999}" -lt 200
	heal
	inject partition --from "container:$a" --to "container:$b"
	check "$kind: partitioned" is_blocked "$a" "$to_b" 7001
	check "$kind: the third is not" reach "$a" "$to_c" 7001
	check "$kind: the third still reaches the second" reach "$c" "$to_b" 7001
	heal
	check "$kind: healed" wait_until 60 reach "$a" "$to_b" 7001
	inject partition --isolate "container:$b"
	check "$kind: isolated" eval "is_blocked $a $to_b 7001 && is_blocked $c $to_b 7001"
	check "$kind: others are not" reach "$a" "$to_c" 7001
	heal
}

# three KIND NETWORK: starts three containers on the network.
three()
{
	local name

	for name in a b c; do
		container "$1$name$$" "$2" 7001 || return
	done
}

# --- a bridge ------------------------------------------------------------------------------------------

if network chaosb$$ --subnet 10.79.1.0/24 && three br chaosb$$; then
	check "bridge: the host has one" test -n "$(ip -br link show type bridge)"
	between bridge bra$$ brb$$ brc$$
else
	skip "bridge" "podman makes no network here: ${out##*$'\n'}"
fi

# --- macvlan -------------------------------------------------------------------------------------------

# Its parent is a veth whose other end is unused.
if ! ip link add mvp$$ type veth peer name mvq$$ || ! ip link set mvp$$ up || ! ip link set mvq$$ up; then
	skip "macvlan" "no veth"
elif network chaosm$$ -d macvlan -o parent=mvp$$ --subnet 10.79.2.0/24 && three mv chaosm$$; then
	pid=$(inside "podman_ inspect -f '{{.State.Pid}}' mva$$")
	check "macvlan: the container has one" test -n "$(nsenter --net="/proc/$pid/ns/net" ip -br link show type macvlan)"
	between macvlan mva$$ mvb$$ mvc$$
else
	skip "macvlan" "podman makes no network here: ${out##*$'\n'}"
fi

# --- the host network ------------------------------------------------------------------------------------

if container hosta$$ host 7001 && container hostb$$ host 7002; then
	nc -l -k 127.0.0.1 7003 >/dev/null 2>&1 &
	bg+=($!)
	host_serves()
	{
		timeout 30 bash -c 'exec 3<>/dev/tcp/127.0.0.1/7003' 2>/dev/null
	}
	check "host: both are reachable" wait_until 60 eval 'reach - 127.0.0.1 7001 && reach - 127.0.0.1 7002 && host_serves'
	check "host: also from each other" reach hosta$$ 127.0.0.1 7002
	inject partition --from container:hosta$$ --to container:hostb$$
	check "host: partitioned from each other" is_blocked hosta$$ 127.0.0.1 7002
	check "host: in the other direction too" is_blocked hostb$$ 127.0.0.1 7001
	check "host: the first is reachable" reach - 127.0.0.1 7001
	check "host: the second is reachable" reach - 127.0.0.1 7002
	check "host: other servers are unaffected" host_serves
	heal
	check "host: healed" wait_until 60 reach hosta$$ 127.0.0.1 7002
	inject partition --isolate container:hosta$$
	check "host: the first is isolated" is_blocked - 127.0.0.1 7001
	check "host: the second is not" reach - 127.0.0.1 7002
	check "host: nor is a host process" host_serves
	check "host: nor ping" ping -n -c 1 -W 1 127.0.0.1
	heal
	t=$("$CHAOS" check --json <(cat <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: host}
spec:
  duration: 1s
  endpoints: {one: {container: hosta$$}}
  faults: [{partition: {isolate: one}, at: 0s}]
END
	))
	check "host: the container is selected by its sockets" jq -ne 'input[0].endpoints[0].members[0].namespaces[0].whole == false' <<<"$t"
else
	skip "host" "no container with the host's network: ${out##*$'\n'}"
fi
finish
