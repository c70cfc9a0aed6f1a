#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Role probes on real servers: a three-node JetStream cluster, a three-node ZooKeeper ensemble, and a Redis Cluster with
# three masters and a replica.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
rec_needs nats-server redis-server redis-cli

pids=()

# ---- the servers ----

for n in 1 2 3; do
	server "nats$n" nats-server -n "s$n" -a "127.0.0.$n" -p 4222 -m 8222 --cluster_name c --cluster "nats://127.0.0.$n:6222" \
		--routes nats://127.0.0.1:6222,nats://127.0.0.2:6222,nats://127.0.0.3:6222 -js -sd "$tmp/js$n"
	pids[n]=$server
done
for n in 1 2 3 4; do
	mkdir "$tmp/rc$n"
	server "rc$n" redis-server --bind "127.0.0.1$n" --port 7000 --cluster-enabled yes --cluster-replica-validity-factor 0 \
		--cluster-config-file nodes.conf --dir "$tmp/rc$n" --save '' --cluster-announce-ip "127.0.0.1$n" \
		--repl-diskless-sync-delay 0
	pids[10 + n]=$server
done
zoo=
if [ -f /usr/share/java/zookeeper.jar ] && command -v java >/dev/null; then
	zoo=1
	for n in 1 2 3; do
		mkdir "$tmp/zk$n"
		echo "$n" >"$tmp/zk$n/myid"
		printf '%s\n' tickTime=500 initLimit=20 syncLimit=20 "dataDir=$tmp/zk$n" clientPort=2181 "clientPortAddress=127.0.0.2$n" \
			admin.enableServer=false \
			server.1=127.0.0.21:2888:3888 server.2=127.0.0.22:2888:3888 server.3=127.0.0.23:2888:3888 >"$tmp/zk$n.cfg"
		server "zk$n" java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
			-cp /usr/share/java/zookeeper.jar:/etc/zookeeper/conf org.apache.zookeeper.server.quorum.QuorumPeerMain "$tmp/zk$n.cfg"
		pids[20 + n]=$server
	done
fi

probes=(-e 50)
for n in 1 2 3; do probes+=(-p "nats,s$n,127.0.0.$n,0"); done
for n in 1 2 3 4; do probes+=(-p "redis-cluster,r$n,127.0.0.1$n,7000,slot=100"); done
for n in 1 2 3; do probes+=(-p "zookeeper,z$n,127.0.0.2$n,0"); done
rec_up "${probes[@]}"
is "probes start" 0 $?

# ---- NATS ----

# A stall of the host may cause an election at any time, so this is about one point in time.
agrees()
{
	one_claim s1 s2 s3 && role_is "s$((${leader#s} % 3 + 1))" "follower $leader" role leader &&
		[ "$(inside curl -s "http://127.0.0.${leader#s}:8222/jsz" | jq -r .meta_cluster.leader)" = "$leader" ]
}
eventually "one server is the JetStream leader; the server agrees, and a follower names it" agrees
end_server "${pids[${leader#s}]}"
eventually "the leader dies: an error" role_is "$leader" error
eventually "another becomes the leader" one_claim s1 s2 s3

# ---- Redis Cluster ----

# cli N COMMAND...
cli()
{
	inside redis-cli -e -h "127.0.0.1$1" -p 7000 "${@:2}"
}
for n in 1 2 3 4; do check "node $n responds" wait_until 60 cli $n ping; done
check "before the cluster exists, no node serves the slot" wait_until 60 role_is r1 none
inside redis-cli --cluster create 127.0.0.11:7000 127.0.0.12:7000 127.0.0.13:7000 --cluster-yes >/dev/null
check "the owner of the slot is the leader" wait_until 60 role_is r1 leader
check "and the only one" wait_until 60 one_claim r1 r2 r3 r4
eventually "another master has no role, and names the leader" role_is r2 "none 127.0.0.11:7000" role leader
for n in 1 2 3; do cli 4 cluster meet "127.0.0.1$n" 7000 >/dev/null; done
wait_until 60 cli 4 cluster replicate "$(cli 1 cluster myid)"
replicates()
{
	cli 4 role | head -n 4 | tr '\n' ' ' | grep -q 'slave 127.0.0.11 7000 connected'
}
check "a replica joins" wait_until 60 replicates
eventually "and is a follower" role_is r4 follower
# The replication may start before the replica has learnt the slots of its master, and it then never takes over.
all_know_the_replica()
{
	for n in 2 3 4; do
		[[ $(cli "$n" cluster info) == *cluster_state:ok* && $(cli "$n" cluster nodes) == *slave* ]] || return 1
	done
}
check "the gossip has reached all nodes" wait_until 60 all_know_the_replica
epoch=$(role r1 epoch)
end_server "${pids[11]}"
# With this timeout from the start, a stall of the host would cause a failover.
for n in 2 3 4; do cli $n config set cluster-node-timeout 1000 >/dev/null; done
check "its master dies: the replica takes over" wait_until 60 role_is r4 leader
check "in a higher epoch" test "$(role r4 epoch)" -gt "$epoch"
end_server "${pids[12]}"
end_server "${pids[13]}"
check "without a majority it refuses requests: no claim" wait_until 60 role_is r4 candidate
is "although it owns the slot" "false 127.0.0.14:7000" "$(role r4 claim) $(role r4 leader)"

# ---- ZooKeeper ----

if [ "$zoo" ]; then
	eventually "one ZooKeeper server is the leader, with an epoch" leads_after 0 z1 z2 z3
	old=${leader#z}
	follower=$((old % 3 + 1)) third=$(((old + 1) % 3 + 1))
	eventually "another is a follower" role_is "z$follower" follower
	end_server "${pids[20 + old]}"
	eventually "the leader dies: another takes over, in a higher epoch" leads_after "$epoch" z1 z2 z3
	end_server "${pids[20 + third]}"
	eventually "without a majority the last server is a candidate, without a claim" role_is "z$follower" "candidate false" role claim
else
	skip "ZooKeeper" "zookeeper is not installed"
fi

rec_down
is "clean shutdown" 0 $?
is "no two nodes lead in one epoch" true "$(rec '[.[] | select(.type == "role" and .claim and .epoch != null)] |
	group_by([.node[0:1], .epoch]) | all(map(.node) | unique | length == 1)')"
finish
