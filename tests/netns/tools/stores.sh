# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# stores.sh: runs a workload on a real server that is killed and restarted. Source it after rec.sh.
# shellcheck disable=SC2154 # of rec.sh

# as_user USER: sets as to the argv prefix that runs a command as that user.
as_user()
{
	# shellcheck disable=SC2034 # for the caller
	as=(setpriv --reuid="$1" --regid="$(id -g "$1")" --clear-groups)
}

# Checks that no final read of a set contains a value whose write failed, so failures are definite.
fails_are_absent()
{
	jq -s -e '
	map(select(.type == "op" and .op == "add" and .outcome == "fail").value) as $failed |
	map(select(.type == "final")) | (map(.attempt) | max) as $last |
	length > 0 and all(.[] | select(.attempt == $last); [.values[] | range(.[0]; .[1] + 1)] as $there |
		($failed - ($failed - $there)) == [])' "$events"
}

# check_queue_history [KILLED [WINDOW]]: checks a finished queue workload. Every acknowledged push was popped or is still
# queued, no failed push was, and no value appears twice or without a push.
#
# If the server was killed at run time KILLED, some messages may be redelivered: the one that each client popped in its
# last operation before then, and all that were popped in the preceding WINDOW (ns). Message acks are not confirmed, and
# are certain to have taken effect only once a later operation has: RabbitMQ responds to other requests before an ack is
# in its log.
check_queue_history()
{
	jq -s -e --argjson killed "${1:-0}" --argjson window "${2:-0}" '
	def popped: map(select(.op == "pop" and .value != null).value);
	def unique_all: (unique | length) == length;
	map(select(.type == "op" and .outcome == "ok")) as $ok |
	($ok | map(select(.return_ns < $killed))) as $before |
	(($before | group_by(.client) | map(max_by(.return_ns))) +
		($before | map(select(.return_ns > $killed - $window))) | popped) as $last |
	map(select(.type == "op" and .op == "push")) as $pushes |
	(map(select(.type == "final")) | sort_by(.attempt) | last) as $final |
	([$final.values[] | range(.[0]; .[1] + 1)] + ($ok - $before | popped)) as $after |
	(($before | popped) + $after) as $seen |
	($pushes | map(select(.outcome == "ok").value)) as $acked |
	($pushes | map(select(.outcome == "fail").value)) as $failed |
	(map(select(.type == "op" and .op == "pop" and .outcome == "unknown")) | length) as $unknown_pops |
	($acked | length) > 0 and ($ok | popped | length) > 0 and $final.ok and
	($before | popped | unique_all) and ($after | unique_all) and
	(($before | popped) - (($before | popped) - $after)) - $last == [] and
	($seen - ($pushes | map(.value))) == [] and
	($failed - ($failed - $seen)) == [] and
	(($acked - $seen) | length) <= $unknown_pops' "$events"
}

# may_be_killed: succeeds once the server has persisted what its clients rely on. If the server responds before that,
# redefine this function after sourcing this file.
may_be_killed()
{
	true
}

# kill_and_restart SYSTEM PORT UP [RECCTL OPTION...]: UP starts the server, sets server to its pid, and returns when it
# responds. Sets killed to the run time of the kill. The caller checks the history afterwards.
kill_and_restart()
{
	local system=$1 port=$2 up=$3 n

	shift 3
	$up # not through `check`, which runs it in a subshell
	is "$system is up" 0 $?
	rec_up -w "$system,$port,127.0.0.1" -c 4 -r 100 -t 500 "$@"
	is "clients of $system start" 0 $?
	check "operations succeed" wait_until 60 more_ok_than 100
	wait_until 60 may_be_killed || fail "$system has persisted what it needs to restart"
	end_server "$server"
	now_ns
	# shellcheck disable=SC2034 # for the caller
	killed=$now
	n=$(failures)
	check "operations fail while the server is down" wait_until 60 more_failures_than $((n + 20))
	n=$(ops_ok)
	$up
	is "$system is back" 0 $?
	check "operations succeed again" wait_until 60 more_ok_than $((n + 100))
	check "final reads agree" rec_send final '^final 0$'
	rec_down
	is "clean shutdown" 0 $?
	check "refused connections are failures, never unknown" no_unknown_refusal
}

failures()
{
	grep -c '"type":"op".*"outcome":"fail"' "$events"
}

more_failures_than()
{
	[ "$(failures)" -gt "$1" ]
}

no_unknown_refusal()
{
	jq -s -e 'map(select(.type == "op" and .outcome == "unknown" and ((.error // "") | test("refused")))) == []' \
		"$events"
}
