#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 1
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Workloads on real NATS JetStream: a single server that is killed and restarted, then a cluster of three whose stream
# leader is killed.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
rec_needs nats-server curl

# jsz SERVER FILTER: applies a jq filter to the server's JetStream status.
jsz()
{
	inside curl -s "http://127.0.0.$1:8222/jsz?streams=1" | jq -r "$2"
}
healthy()
{
	local n

	for n; do
		[ "$(inside curl -s "http://127.0.0.$n:8222/healthz" | jq -r .status)" = ok ] || return 1
	done
}
# runs CHECK [RECCTL OPTION...]: runs a workload without faults.
runs()
{
	local check=$1

	shift
	rec_up -w "nats,4222,127.0.0.1" -k "$check" -c 4 -r 200 "$@"
	is "clients of a $check start" 0 $?
	check "operations succeed" wait_until 60 more_ok_than 200 || diag "$(grep -m 1 -A 12 -E "^(panic|fatal error)" "$tmp/nats.log" || tail -n 5 "$tmp/nats.log")"
	check "final reads agree" rec_send final '^final 0$'
	rec_down
	is "clean shutdown" 0 $?
	is "nothing failed except for compare-and-set conflicts" "" "$(rec '.[] | select(.type == "op" and .outcome != "ok" and .invoke_ns != null
		and .error != "the current value is not the expected one") | "\(.op) \(.outcome): \(.error)"')"
}

# The server confirms a consumer's ack before the message's removal is on disk. If a stream's only server is killed,
# such messages reappear (in 2.9.10, nearly all from the last second), although the consumer redelivers only the latest.
# We know no bound on that delay, so every popped message is tolerated. In a cluster of three, the other servers have
# the acks.
single_server_redelivery_ns=120000000000
cluster_redelivery_ns=500000000

# ---- one server ----

up()
{
	server nats nats-server -a 127.0.0.1 -p 4222 -m 8222 -js -sd "$tmp/js"
	wait_until 60 healthy 1
}
kill_and_restart nats 4222 up -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent
is "a stream of one replica" 1 "$(jsz 1 '.account_details[0].stream_detail[0] | values | .cluster.replicas // [] | length + 1')"
end_server "$server"
kill_and_restart nats 4222 up -k queue
check "the queue's history is consistent with the final reads" check_queue_history "$killed" "$single_server_redelivery_ns"
# nats-server 2.9.10 can panic if it reads a key while another client replaces it, so these have one client.
runs register -R 0.5 -c 1
runs cas -R 0.5 -c 1
runs counter -R 0.3 -c 1
runs queue
end_server "$server"

# ---- three servers; the stream's leader is killed ----

pids=()
node()
{
	server "nats$1" nats-server -n "s$1" -a "127.0.0.$1" -p 4222 -m 8222 --cluster_name c \
		--cluster "nats://127.0.0.$1:6222" -js -sd "$tmp/js$1" \
		--routes nats://127.0.0.1:6222,nats://127.0.0.2:6222,nats://127.0.0.3:6222
	pids[$1]=$server
}
# leader_of_stream SERVER: prints the leader of the newest stream, according to this server.
leader_of_stream()
{
	jsz "$1" '.account_details[0].stream_detail | max_by(.created) | .cluster.leader // "" | ltrimstr("s")'
}
# another_leads OLD SERVER: sets stream_leader.
another_leads()
{
	stream_leader=$(leader_of_stream "$2")
	[ -n "$stream_leader" ] && [ "$stream_leader" != "$1" ]
}
has_meta_leader()
{
	[ -n "$(jsz 1 '.meta_cluster.leader // ""')" ]
}
# served_after TIME: succeeds if each of the three servers has completed an operation that was sent after this run time.
served_after()
{
	[ "$(rec "[.[] | select(.type == \"op\" and .outcome == \"ok\" and .invoke_ns > $1).node] | unique | length")" = 3 ]
}
# leader_killed RECCTL OPTION...: kills the leader while clients use all three servers.
leader_killed()
{
	local leader other n

	rec_up -w nats,4222,127.0.0.1,127.0.0.2,127.0.0.3 -N 3 -c 6 -r 150 -t 500 "$@"
	is "clients of three servers start" 0 $?
	check "operations succeed" wait_until 60 more_ok_than 150
	wait_until 60 another_leads none 1
	leader=$stream_leader
	other=$((leader % 3 + 1))
	is "the stream has three replicas" 2 "$(jsz "$leader" '.account_details[0].stream_detail | max_by(.created) | .cluster.replicas | length')"
	end_server "${pids[leader]}"
	now_ns
	killed=$now
	check "another server becomes its leader" wait_until 60 another_leads "$leader" "$other"
	n=$(ops_ok)
	check "operations succeed" wait_until 60 more_ok_than $((n + 200))
	node "$leader"
	check "the killed one is back" wait_until 60 healthy 1 2 3
	now_ns
	n=$(ops_ok)
	check "operations succeed" wait_until 60 more_ok_than $((n + 200))
	check "at all three" wait_until 60 served_after "$now"
	check "final reads agree" rec_send final '^final 0$'
	rec_down
	is "clean shutdown" 0 $?
	check "refused connections are failures, never unknown" no_unknown_refusal
}
for n in 1 2 3; do node $n; done
check "a cluster of three" wait_until 60 healthy 1 2 3
check "with a leader" wait_until 60 has_meta_leader
leader_killed -R 0.1
check "acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent
leader_killed -k queue
check "the queue's history is consistent with the final reads" check_queue_history "$killed" "$cluster_redelivery_ns"
leader_killed -k cas -R 0.5
finish
