#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A Redis Cluster workload whose clients connect to a node that serves no slots.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
rec_needs redis-server redis-cli

node()
{
	mkdir -p "$tmp/$1"
	server "$1" redis-server --bind 127.0.0.1 --port "$1" --dir "$tmp/$1" --save '' --cluster-enabled yes \
		--cluster-node-timeout 2000 --protected-mode no --appendonly yes
}
cli()
{
	inside redis-cli -p "$@"
}
is_cluster_ok()
{
	cli 7001 cluster info | grep -q cluster_state:ok && cli 7002 cluster info | grep -q cluster_state:ok
}
node 7001
node 7002
check "servers are up" wait_until 60 cli 7001 ping
check "both are up" wait_until 60 cli 7002 ping
cli 7002 cluster addslotsrange 0 16383 >/dev/null
# A node gives up a handshake that takes longer than the node timeout.
meet()
{
	cli 7001 cluster meet 127.0.0.1 7002 && wait_until 10 is_cluster_ok
}
check "they form a cluster" wait_until 60 meet
up()
{
	[ -n "$first" ] || node 7002
	first=
	wait_until 60 is_cluster_ok
}
first=1
kill_and_restart redis-cluster 7001 up -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent
is "all data is on the other node" 0 "$(cli 7001 dbsize)"
finish
