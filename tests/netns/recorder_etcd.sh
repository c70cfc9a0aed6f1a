#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# Role probes and a workload on a real three-member etcd cluster.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
rec_needs etcd etcdctl

cluster=n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n3=http://127.0.0.3:2380
pids=()

# etcd N: starts a member on 127.0.0.N; its pid is in ${pids[N]}.
etcd()
{
	server "e$1" etcd --name "n$1" --data-dir "$tmp/e$1" --heartbeat-interval 50 --election-timeout 500 \
		--listen-peer-urls "http://127.0.0.$1:2380" --initial-advertise-peer-urls "http://127.0.0.$1:2380" \
		--listen-client-urls "http://127.0.0.$1:2379" --advertise-client-urls "http://127.0.0.$1:2379" \
		--initial-cluster "$cluster"
	pids[$1]=$server
}

ctl()
{
	inside env ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:2379,127.0.0.2:2379,127.0.0.3:2379 "$@"
}

# status N FIELD: prints a field of etcdctl's status of member N, such as its id in hex, its term, or whether it is the
# leader.
status()
{
	inside env ETCDCTL_API=3 etcdctl --endpoints "127.0.0.$1:2379" endpoint status | tr -d ' ' | cut -d, -f "$2"
}

probes=(-e 50)
for n in 1 2 3; do probes+=(-p "etcd,n$n,127.0.0.$n,0"); done

# ---- before there is a server ----

rec_up "${probes[@]}"
is "probes start" 0 $?
eventually "a server that is not up yet is an error, with the reason" has_error n1 refused
for n in 1 2 3; do etcd $n; done
check "the cluster is up" wait_until 60 ctl endpoint health

# A stall of the host may cause an election at any time, so each of these checks is about one point in time.
agrees()
{
	local id is_leader term

	one_claim n1 n2 n3 && IFS=, read -r id is_leader term < <(status "${leader#n}" 2,5,7) &&
		[ "$is_leader $term" = "true $epoch" ] && role_is "n$((${leader#n} % 3 + 1))" "follower $id" role leader
}
eventually "one member is the leader; etcdctl agrees, its epoch is the term, and a follower names it" agrees
old=${leader#n}

# ---- the leader dies ----

end_server "${pids[old]}"
eventually "a dead leader is an error, and claims nothing" role_is "n$old" "error false null" role claim epoch
eventually "another member becomes the leader, in a higher term" leads_after "$epoch" n1 n2 n3
etcd "$old"
is_back()
{
	one_claim n1 n2 n3 && role_is "n$old" "$epoch" epoch
}
eventually "the old one comes back, in the leader's term" is_back
rec_down
is "clean shutdown" 0 $?
is "no two members lead in one term" true "$(rec '[.[] | select(.type == "role" and .claim)] | group_by(.epoch) |
	all(map(.node) | unique | length == 1)')"
check "every event conforms to the schema" jq -s -e 'all(.[];
	(.type == "role" and .t_ns == .recv_ns and .send_ns <= .recv_ns and (.claim | type) == "boolean" and
		(.role == "error") == (.error | type == "string") and (.claim == (.role == "leader"))) or
	(.type == "role_change" and .from != .to) or .type == "probe_gap")' "$events"

# ---- a workload ----

rec_up -w etcd,2379,127.0.0.1,127.0.0.2,127.0.0.3 -c 6 -r 200 -R 0.1
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 700
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
# Use the median interval, because the clients stop one after another.
# shellcheck disable=SC2016
is "200 operations per second were offered" 5000000 "$(rec '[.[] | select(.type == "op").intended_ns] | sort |
	[range(1; length) as $i | .[$i] - .[$i - 1]] | sort | .[length / 2 | floor]')"
# On a busy host some operations are still queued at the end, and an election fails those that are in flight.
is "none that was sent fails, except by a timeout or an election" "" "$(rec '[.[] | select(.type == "op" and .invoke_ns).error | values |
	select(test("timeout|timed out|leader") | not)] | unique | join("; ")')"
is "reads are linearizable: each finds the acknowledged write" true \
	"$(rec '[.[] | select(.type == "op" and .op == "read" and .outcome == "ok").found] | length > 20 and all')"

# More keys than fit in one page. Keys left by an earlier run do not count for this one.
rec_up -w etcd,2379,127.0.0.1 -c 8 -r 700 -R 0
is "clients start" 0 $?
check "more than a thousand further writes succeed" wait_until 60 more_ok_than 1100
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "the history is consistent with final reads of several pages" check_set_history
is "the first value is far above those of an earlier run" 200000 "$(rec '[.[] | select(.type == "op").value] | min')"

# ---- two members hang, and the minority cannot acknowledge writes ----

find_leader()
{
	for leader in 1 2 3; do [ "$(status "$leader" 5)" != true ] || return 0; done
	return 1
}
eventually "the cluster has a leader" find_leader
follower=$((leader % 3 + 1)) third=$((6 - leader - (leader % 3 + 1)))
rec_up -w "etcd,2379,127.0.0.$leader" -c 4 -r 100 -t 400
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 30
kill -STOP "${pids[$follower]}" "${pids[$third]}"
unknown()
{
	[ "$(grep -c '"outcome":"unknown"' "$events")" -ge "$1" ]
}
check "without a majority, outcomes are unknown" wait_until 60 unknown 4
kill -CONT "${pids[$follower]}" "${pids[$third]}"
n=$(ops_ok)
check "with a majority, operations succeed again" wait_until 60 more_ok_than $((n + 30))
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "the history is consistent with the final reads" check_set_history
finish
