#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# A workload on librdkafka's mock Kafka cluster, which returns errors, responds late or goes down on command. The mock
# has no persistence, so the durability of acknowledged writes is not tested here. It cannot create topics either; that
# is tested on a second mock, written from Kafka's documentation.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
mock=$O/tests/netns/kafkamock
[ -x "$mock" ] || skip_all "$mock is not built: librdkafka-dev is not installed"
rec_needs python3

mock_printed()
{
	grep -qE -- "$1" "$tmp/mock.log"
}

# mock_command COMMAND: sends a command to the mock, and waits until it has been applied.
mock_command()
{
	local n

	n=$(wc -l <"$tmp/mock.log")
	echo "$1" >"$tmp/mock"
	wait_until 60 mock_has_lines $((n + 1))
}

mock_has_lines()
{
	[ "$(wc -l <"$tmp/mock.log")" -ge "$1" ]
}

# outcomes_of ERE: prints the distinct outcomes of the operations whose error matches.
outcomes_of()
{
	jq -s -r --arg pattern "$1" '[.[] | select(.type == "op" and ((.error // "") | test($pattern))).outcome] |
		unique | join(" ")' "$events"
}

count_of()
{
	grep -c "\"type\":\"op\".*$1" "$events"
}

has_more_than()
{
	[ "$(count_of "$1")" -gt "$2" ]
}

threads_are_inside()
{
	local ns task n=0

	ns=$(inside readlink /proc/self/ns/net)
	for task in $(pgrep -P "$rec_pid" | sed 's|.*|/proc/&/task/*|'); do
		grep -q '^rdk:' "$task/comm" || continue
		n=$((n + 1))
		[ "$(readlink "$task/ns/net")" = "$ns" ] || return 1
	done
	[ "$n" -gt 8 ] && [ "$(readlink "/proc/$rec_pid/ns/net")" != "$ns" ]
}

mkfifo "$tmp/mock" || exit 1
server mock "$mock" "$tmp/mock" 3 chaos-set
check "a mock cluster of three is up" wait_until 60 mock_printed '^up '
port=$(sed -n 's/^up //p' "$tmp/mock.log")

rec_up -w "kafka,$port,127.0.0.1" -c 4 -r 100 -t 500
is "clients of kafka start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 100
check "librdkafka's threads are in the client's namespace" wait_until 60 threads_are_inside

# ---- errors from the leader ----
# A request that has timed out on a busy host uses up an error without recording it, so one of each is enough.
mock_command "errors 19 20"
check "rejected before the append: failed" wait_until 60 has_more_than 'Not enough in-sync replicas' 0
mock_command "errors 10 20"
check "too large: failed" wait_until 60 has_more_than 'Message size too large' 0
mock_command "errors 20 20"
check "not enough replicas, but appended" wait_until 60 has_more_than 'written to insufficient number' 0
mock_command "errors 7 20"
check "the leader times out waiting for replicas" wait_until 60 has_more_than 'Broker: Request timed out' 0
mock_command "errors -1 20"
check "an unknown broker error" wait_until 60 has_more_than 'Unknown broker error' 0

# ---- leader change ----
now_ns
moved=$now
n=$(ops_ok)
mock_command "leader 2"
check "the next leader is found" wait_until 60 more_ok_than $((n + 100))
n=$(count_of '"outcome":"unknown"')
mock_command "errors 6 10000"
check "a not-leader error is an unknown outcome: the broker may have appended" \
	wait_until 60 has_more_than '"outcome":"unknown"' $((n + 8))
mock_command clear
n=$(ops_ok)
check "operations succeed again" wait_until 60 more_ok_than $((n + 50))
now_ns
settled=$now

# ---- late and missing responses ----
n=$(count_of '"outcome":"unknown"')
mock_command "rtt 1500"
check "a late response is an unknown outcome" wait_until 60 has_more_than '"outcome":"unknown"' $((n + 8))
mock_command "rtt 0"
n=$(ops_ok)
check "operations succeed again" wait_until 60 more_ok_than $((n + 50))
mock_command down
now_ns
down=$now
n=$(count_of 'refused')
check "operations fail while the brokers are down" wait_until 60 has_more_than 'refused' $((n + 8))
now_ns
before_back=$now
mock_command back
n=$(ops_ok)
check "operations succeed again" wait_until 60 more_ok_than $((n + 100))
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown, and nothing on stderr" 0 $?

is "not enough replicas" fail "$(outcomes_of 'Not enough in-sync replicas')"
is "too large" fail "$(outcomes_of 'Message size too large')"
is "not enough replicas after the append" unknown "$(outcomes_of 'written to insufficient number')"
is "the broker's timeout" unknown "$(outcomes_of 'Broker: Request timed out')"
is "an unknown error" unknown "$(outcomes_of 'Unknown broker error')"
is "no request sent during a leader change is a definite failure" 0 \
	"$(rec "[.[] | select(.type == \"op\" and .outcome == \"fail\" and .invoke_ns != null and
		(.error | test(\"^not sent|timeout\") | not) and .invoke_ns > $moved and .invoke_ns < $settled)] | length")"
is "the record shows that librdkafka has sent writes again" true \
	"$(rec "[.[] | select(.type == \"op\" and .resent > 0 and .outcome == \"unknown\" and .return_ns > $moved)] | length > 0")"
is "no operation succeeded while the brokers were down" 0 \
	"$(rec "[.[] | select(.type == \"op\" and .outcome == \"ok\" and .invoke_ns > $down and
		.return_ns < $before_back)] | length")"
# A stall of the host makes some of them late.
is "an operation ends at its timeout, and does not wait for the late response" true \
	"$(rec "[.[] | select(.type == \"op\" and .outcome == \"unknown\" and .invoke_ns > $settled and .invoke_ns < $down) |
		.return_ns - .invoke_ns | select(. >= 450e6)] | length > 0 and min < 1e9")"
check "refused connections are failures, never unknown" no_unknown_refusal
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent

# ---- another run ----
rec_up -w "kafka,$port,127.0.0.1" -c 1 -r 50
is "another run starts" 0 $?
check "operations succeed" wait_until 60 more_ok_than 20
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "it reads none of the existing values" check_set_history

# ---- a missing topic, which the mock cannot create ----
# check_topic_creation NAME BROKERS ERROR CREATE: starts another server, whose first responses to topic creation are ERROR. CREATE is
# the request that it should receive.
check_topic_creation()
{
	local log=$tmp/like$2-$3.log port=$((9090 + $2 + $3))

	server "like$2-$3" python3 "${0%/*}/tools/kafkalike.py" "$port" "$2" "$3"
	wait_until 60 grep -q '^up' "$log"
	rec_up -w "kafka,$port,127.0.0.1" -c 3 -r 100 -i 0 -f 100
	is "$1: clients start" 0 $?
	check "$1: operations succeed" wait_until 60 more_ok_than 20
	rec_down
	is "$1: clean shutdown" 0 $?
	is "$1: the requests are as expected" "$4 produce chaos-set acks -1" "$(grep -v '^up' "$log" | tr '\n' ' ' | sed 's/ $//')"
}

# -1 is the broker's default.
create="create chaos-set partitions -1 replicas -1"
check_topic_creation "three brokers" 3 0 "$create"
is "the record names the broker that responded" '["1"]' "$(rec '[.[] | select(.type == "op" and .outcome == "ok").server] | unique' | tr -d ' \n')"
check_topic_creation "already created by another client" 2 36 "$create"
is "nothing failed" 0 "$(rec '[.[] | select(.type == "op" and .outcome == "fail" and .invoke_ns)] | length')"
check_topic_creation "refused before the run, and once more" 3 44 "$create"
is "which failed the operation that requested it" fail "$(outcomes_of 'Policy violation')"

server forgetful python3 "${0%/*}/tools/kafkalike.py" 9089 1
wait_until 60 grep -q '^up' "$tmp/forgetful.log"
rec_up -w "kafka,9089,127.0.0.1" -c 3 -r 100 -t 500 -i 0 -f 100
check "operations succeed" wait_until 60 more_ok_than 20
end_server "$server"
n=$(ops_ok)
server forgetful python3 "${0%/*}/tools/kafkalike.py" 9089 1
check "a topic that has disappeared is created again" wait_until 60 more_ok_than $((n + 50))
rec_down
is "clean shutdown" 0 $?
is "it was created twice in total" 2 "$(grep -c '^create' "$tmp/forgetful.log")"
finish
