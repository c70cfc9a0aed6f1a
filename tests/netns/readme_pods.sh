#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# readme_pods.sh: README.md's example for pods, run on podman pods, delays the traffic between the two selected pods and
# no other.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/tools/podman.sh"
# shellcheck source=tests/netns/tools/readme.sh
. "$(dirname "$0")/tools/readme.sh"

bg=()

podman_cleanup()
{
	kill_own KILL "${bg[@]}"
}

# The names come from README, so any other pod with such a name on this host would be affected too.
for name in shop-web shop-db; do
	! "$CHAOS" targets "pod:$name" >/dev/null 2>&1 || skip_all "a pod $name is there already"
done

pid_of()
{
	inside "podman_ inspect -f '{{.State.Pid}}' $1"
}

# cable A B N: connects two pods with a veth pair, as a network plugin would. The addresses are 10.79.N.1 and .2.
cable()
{
	local a b

	a=$(pid_of "$1-app") && b=$(pid_of "$2-app") || return
	ip link add name "c$3p$$" type veth peer name "d$3p$$" || return
	ip link set "c$3p$$" netns "$a" name "net$3" && ip link set "d$3p$$" netns "$b" name "net$3" &&
		nsenter --net="/proc/$a/ns/net" sh -c "ip addr add 10.79.$3.1/24 dev net$3; ip link set net$3 up" &&
		nsenter --net="/proc/$b/ns/net" sh -c "ip addr add 10.79.$3.2/24 dev net$3; ip link set net$3 up"
}

# rtt ADDRESS: prints the time of one ping from shop-web, in whole ms.
rtt()
{
	inside "podman_ exec shop-web-app /bin/busybox ping -c 1 -W 30 $1" 2>&1 | sed -nE 's/.*min\/avg\/max = ([0-9]+).*/\1/p'
}
is_fast()
{
	[ "$(rtt "$1")" -lt 100 ]
}

for name in shop-web shop-db shop-log; do
	check "the pod $name" inside "podman_ pod create --name $name --cgroup-parent /$parent --network none \
		--infra-image localhost/bb --infra-command '/bin/sleep 900'"
	check "a container in it" inside "podman_ run -d --pod $name --cap-add NET_RAW --name $name-app localhost/bb sleep 900"
done
check "a link from shop-web to shop-db" cable shop-web shop-db 1
check "and one to shop-log" cable shop-web shop-log 2
check "they respond" wait_until 60 eval 'is_fast 10.79.1.2 && is_fast 10.79.2.2'

if readme_line 'pod:shop-web .*pod:shop-db' && readme_run; then
	t=$(rtt 10.79.1.2)
	check "shop-db is delayed by 100 ms each way (${t:-?} ms)" test "${t:-0}" -ge 200
	check_twice "shop-log is not" is_fast 10.79.2.2
	readme_end
	check "the fault is removed" wait_until 60 is_fast 10.79.1.2
fi
finish
