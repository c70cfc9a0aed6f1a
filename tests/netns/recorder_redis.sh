#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# Role probes and a workload on real Redis servers and a real Sentinel.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
rec_needs redis-server redis-sentinel redis-cli

# redis N [OPTION...]: starts a server on 127.0.0.N; its pid is in $server.
redis()
{
	local n=$1

	shift
	mkdir -p "$tmp/r$n"
	server "r$n" redis-server --bind "127.0.0.$n" --port 6379 --dir "$tmp/r$n" --save '' \
		--repl-diskless-sync-delay 0 --protected-mode no "$@"
}

cli()
{
	local n=$1

	shift
	inside redis-cli -h "127.0.0.$n" "$@"
}

replica_up()
{
	cli "$1" info replication | grep -q master_link_status:up
}

redis 1
one=$server
redis 2 --replicaof 127.0.0.1 6379
check "servers are up" wait_until 60 replica_up 2
cat >"$tmp/sentinel.conf" <<END
bind 127.0.0.3
port 26379
protected-mode no
dir $tmp
sentinel monitor mymaster 127.0.0.1 6379 1
sentinel down-after-milliseconds mymaster 60000
END
server sentinel redis-sentinel "$tmp/sentinel.conf"
sentinel=$server
check "a Sentinel is up" wait_until 60 cli 3 -p 26379 sentinel ckquorum mymaster

# ---- roles ----

rec_up -e 50 -p redis,n1,127.0.0.1,0 -p redis,n2,127.0.0.2,0 -p sentinel,n3,127.0.0.3,0,mymaster \
	-p sentinel,n4,127.0.0.3,0,nosuch
is "probes start" 0 $?
check "the master is the leader" wait_until 60 role_is n1 leader
check "and claims the role" role_is n1 true claim
check "it has no epoch" role_is n1 null epoch
check "its replication id is recorded" role_is n1 "$(cli 1 info replication |
	sed -n 's/^master_replid:\([0-9a-f]*\).*/\1/p')" detail
check "the replica is a follower" wait_until 60 role_is n2 follower
check "and names its master" role_is n2 127.0.0.1:6379 leader
check "the Sentinel names the master" wait_until 60 role_is n3 127.0.0.1:6379 leader
is "with its configuration epoch, and no claim of its own" "none false 0" \
	"$(role n3) $(role n3 claim) $(role n3 epoch)"
check "an unknown master name is an error" wait_until 60 role_is n4 error
like "with the Sentinel's message" 'No such master' "$(role n4 error)"

# The Sentinel would revert the following role changes after a few seconds.
end_server "$sentinel"
cli 2 replicaof no one >/dev/null
check "promotion is seen" wait_until 60 role_is n2 leader
now_ns
before=$now
cli 1 replicaof 127.0.0.2 6379 >/dev/null
now_ns
after=$now
check "demotion is seen" wait_until 60 role_is n1 follower
at=$(rec '[.[] | select(.type == "role_change" and .node == "n1" and .from == "leader" and .to == "follower").t_ns][0]')
check "not before it was done" test "$at" -gt "$before"
check "by the first sample after that" seen_at_once n1 leader "$after"
is "the server closing the connection is not an error" 0 \
	"$(rec '[.[] | select(.type == "role" and .node == "n1" and .role == "error")] | length')"

# ---- a server that dies, hangs and recovers ----

end_server "$one"
eventually "a dead server is an error, with the reason" has_error n1 refused
is "and claims nothing" "false null null" "$(role n1 claim) $(role n1 epoch) $(role n1 leader)"
n=$(samples n1)
more_samples()
{
	[ "$(samples n1)" -ge $((n + 5)) ]
}
check "it is still probed" wait_until 60 more_samples
redis 1
one=$server
check "after a restart it is the leader again" wait_until 60 role_is n1 leader
is "the samples are 50 ms apart" 50 "$(interval n2)"
is "the other server has no errors" 0 "$(rec '[.[] | select(.type == "role" and .node == "n2" and .role == "error")] | length')"
rec_down
is "clean shutdown" 0 $?
check "every event has consistent fields" jq -s -e 'all(.[];
	(.type == "role" and .t_ns == .recv_ns and .send_ns <= .recv_ns and (.claim | type) == "boolean" and
		(.role == "error") == (.error | type == "string") and (.claim == (.role == "leader"))) or
	(.type == "role_change" and .from != .to) or .type == "probe_gap")' "$events"
is "changes of n1, in order" \
	"leader follower, follower error, error leader" \
	"$(rec '[.[] | select(.type == "role_change" and .node == "n1") | .from + " " + .to] | join(", ")')"

# ---- a workload: one client at a master, one at its replica ----

cli 1 replicaof no one >/dev/null
cli 2 replicaof 127.0.0.1 6379 >/dev/null
check "a replica again" wait_until 60 replica_up 2
# Values left by an earlier run must not count for this one.
cli 1 sadd chaos:set 0 1 2 41 >/dev/null
check "it has the old values" wait_until 60 sh -c "ip netns exec $netns redis-cli -h 127.0.0.2 scard chaos:set | grep -qx 4"
rec_up -w redis,6379,127.0.0.1,127.0.0.2 -c 2 -r 200 -R 0.1
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 300
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
# A busy host stops the workload late, so compute the rate from the operations' own timestamps. The two clients stop one after
# another, so only the time in which both ran counts.
# shellcheck disable=SC2016 # $stop is jq's
per_s=$(rec '[.[] | select(.type == "op")] | (group_by(.node) | map(map(.intended_ns) | max) | min) as $stop |
	map(.intended_ns | select(. <= $stop)) | (length - 1) * 1e9 / (max - min) | round')
check "200 operations per second were offered ($per_s/s)" test "$per_s" -ge 198 -a "$per_s" -le 202
is "the master accepted all its writes, the replica refused" "ok/n1 fail/n2" \
	"$(rec '[.[] | select(.type == "op" and .op == "add" and .invoke_ns) | .outcome + "/" + .node] | unique | reverse | join(" ")')"
like "with the server's message" '^READONLY' "$(rec '[.[] | select(.type == "op" and .outcome == "fail" and .invoke_ns).error][0]')"
is "the first value is far above those of an earlier run" 200000 "$(rec '[.[] | select(.type == "op").value] | min')"
is "reads find what was acknowledged at the master" true \
	"$(rec '[.[] | select(.type == "op" and .op == "read" and .node == "n1" and .invoke_ns).found] | length > 0 and all')"

# ---- the server hangs ----

rec_up -w redis,6379,127.0.0.1 -c 4 -r 200 -t 300 -e 20 -T 0 -p redis,n1,127.0.0.1,0
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 50
kill -STOP "$one"
eventually "a server that hangs is an error: a timeout" has_error n1 timeout
at_least()
{
	[ "$(grep -c "$2" "$events")" -ge "$1" ]
}
eventually "operations in flight are unknown" at_least 8 '"outcome":"unknown"'
eventually "operations that could not be sent in time are recorded" at_least 100 '"not sent: all clients were still waiting'
kill -CONT "$one"
n=$(ops_ok)
check "operations succeed again when it resumes" wait_until 60 more_ok_than $((n + 50))
eventually "so does the probe" role_is n1 leader
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "the history is consistent with the final reads" check_set_history
is "the unknown operations have timed out" "no response within the timeout" \
	"$(rec '[.[] | select(.type == "op" and .outcome == "unknown").error] | unique | join(", ")')"
# Only up to the time at which the first client stopped.
# shellcheck disable=SC2016 # $stop is jq's
is "the rate did not change: each operation is recorded once" true \
	"$(rec '[.[] | select(.type == "op")] | (group_by(.client) | map(map(.intended_ns) | max) | min) as $stop |
		map(.intended_ns | select(. <= $stop)) | sort | [.[1:], .[:-1]] | transpose |
		map(.[0] - .[1]) | max < 20000000')"
finish
