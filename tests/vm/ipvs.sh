#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# ipvs.sh: a Kubernetes Service with kube-proxy in "ipvs" mode is hit by faults towards its ClusterIP and by faults
# towards its pods. The rules are those that kube-proxy 1.34 creates. tests/kube/test_service.sh covers the "iptables"
# and "nftables" modes.
#
#   client 10.66.1.2  ----  node, ClusterIP 10.96.0.5:80  ----  10.66.2.2:8080 one, 10.66.3.2:8080 two
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_chaos
command -v ipvsadm >/dev/null || skip_all "no ipvsadm"
command -v socat >/dev/null || skip_all "no socat"

vip=10.96.0.5
make_node()
{
	local ns i=0

	add_netns node && ip -n node link set lo up || return
	for ns in client one two; do
		i=$((i + 1))
		add_netns $ns && ip -n $ns link set lo up &&
			ip -n node link add veth$i type veth peer name eth0 netns $ns &&
			ip -n node addr add 10.66.$i.1/24 dev veth$i && ip -n node link set veth$i up &&
			ip -n $ns addr add 10.66.$i.2/24 dev eth0 && ip -n $ns link set eth0 up &&
			ip -n $ns route add default via 10.66.$i.1 || return
	done
}

# node COMMAND...
node()
{
	ip netns exec node "$@"
}
kube_proxy()
{
	node sysctl -qw net.ipv4.ip_forward=1 net.ipv4.vs.conntrack=1 net.ipv4.vs.conn_reuse_mode=0 \
		net.ipv4.vs.expire_nodest_conn=1 net.ipv4.vs.expire_quiescent_template=1 \
		net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2 &&
		ip -n node link add kube-ipvs0 type dummy && ip -n node addr add "$vip/32" dev kube-ipvs0 &&
		node ipvsadm -A -t "$vip:80" -s rr &&
		node ipvsadm -a -t "$vip:80" -r 10.66.2.2:8080 -m &&
		node ipvsadm -a -t "$vip:80" -r 10.66.3.2:8080 -m
}

make_node || { fail "a node with three pods"; finish; }
kube_proxy || skip_all "no IPVS in $(uname -r)"
for ns in one two; do
	ip netns exec $ns socat TCP-LISTEN:8080,fork,reuseaddr "SYSTEM:echo $ns" &
done

# responding_pod ADDRESS PORT: prints the name of the pod that responds.
responding_pod()
{
	ip netns exec client timeout 2 bash -c "exec 3<>/dev/tcp/$1/$2 && read -r who <&3 && echo \$who" 2>/dev/null
}
both()
{
	[ "$({ responding_pod "$vip" 80; responding_pod "$vip" 80; } | sort | tr '\n' ' ')" = "one two " ]
}
none()
{
	[ -z "$(responding_pod "$vip" 80; responding_pod "$vip" 80)" ]
}
check "both pods respond behind the ClusterIP" wait_until 30 both

# hit NAME OPTION...: checks that a partition with these options blocks the Service, and heals.
hit()
{
	local name=$1

	shift
	start "$CHAOS" inject partition "$@"
	fault_pid=$pid
	check "$name" wait_until 60 none
	end_chaos
	check "and it heals" wait_until 10 both
}
hit "a fault towards the ClusterIP" --from netns:client --to "cidr:$vip/32"
hit "a fault towards the pods behind it" --from netns:client --to netns:one --to netns:two
finish
