# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# rec.sh: helpers for recorder_*.sh. They run servers and recctl in a private namespace, and query the recorded events.
# Source it after tap.sh.

: "${RECCTL:=$O/tests/netns/recctl}"
netns=rec-$$
rec_pid=
servers=()
tmp=$(mktemp -d "${TMPDIR:-/tmp}/rec-test-XXXXXX") || exit 1
run=$tmp/run
events=$run/events.jsonl

rec_cleanup()
{
	# SIGKILL also terminates stopped processes.
	kill_own KILL "$rec_pid" "${servers[@]}"
	wait 2>/dev/null
	# Processes that a server left running, such as Erlang's port mapper.
	ip netns pids "$netns" 2>/dev/null | xargs -r kill -KILL 2>/dev/null
	ip netns del "$netns" 2>/dev/null
	rm -rf "$tmp"
}
trap rec_cleanup EXIT
trap 'exit 1' HUP INT TERM

rec_needs()
{
	local program

	need_root
	[ -x "$RECCTL" ] || skip_all "$RECCTL is not built"
	for program in ip jq "$@"; do
		command -v "$program" >/dev/null || skip_all "$program is not installed"
	done
	ip netns add "$netns" && inside ip link set lo up || exit 1
}

inside()
{
	ip netns exec "$netns" "$@"
}

# server NAME COMMAND...: starts it in the background in the namespace; its pid is in $server.
server()
{
	local name=$1

	shift
	ip netns exec "$netns" "$@" >>"$tmp/$name.log" 2>&1 &
	server=$!
	servers+=("$server")
}

# end_server PID: kills it and waits for it.
end_server()
{
	kill -KILL "$1"
	wait "$1" 2>/dev/null
}

# rec_up ARGS...: starts recctl in a new run directory. Do not call it inside $(...) or `check`.
rec_up()
{
	rm -rf "$run" "$tmp/in"
	mkdir "$run" && mkfifo "$tmp/in" || exit 1
	: >"$tmp/out"
	exec 7<>"$tmp/in"
	"$RECCTL" -d "$run" -n "/run/netns/$netns" "$@" <"$tmp/in" >"$tmp/out" 2>"$tmp/err" 7>&- &
	rec_pid=$!
	wait_until 10 rec_output_has '^(up|error)' || diag "$(cat "$tmp/out" "$tmp/err")"
	rec_output_has '^up'
}

rec_output_has()
{
	grep -qE -- "$1" "$tmp/out"
}

# rec_send COMMAND ANSWER [SECONDS]
rec_send()
{
	echo "$1" >&7
	wait_until "${3:-10}" rec_output_has "$2"
}

# now_ns: sets now to the time since the start of the run.
now_ns()
{
	local n

	n=$(grep -c '^now ' "$tmp/out")
	echo now >&7
	wait_until 10 has_now_replies $((n + 1))
	# shellcheck disable=SC2034 # for the caller
	now=$(sed -n 's/^now //p' "$tmp/out" | tail -n 1)
}

has_now_replies()
{
	[ "$(grep -c '^now ' "$tmp/out")" -eq "$1" ]
}

# rec_down: stops recctl. Returns its exit status, or 1 if it wrote to stderr.
rec_down()
{
	local status

	echo quit >&7
	exec 7>&-
	wait "$rec_pid"
	status=$?
	rec_pid=
	[ -s "$tmp/err" ] || return "$status"
	diag "$(head -n 40 "$tmp/err")"
	return 1
}

# rec FILTER: applies a jq filter to the array of all events.
rec()
{
	jq -s -r "$1" "$events"
}

# role NODE [FIELD]: prints a field of the node's latest sample.
role()
{
	grep '"type":"role"' "$events" | grep "\"node\":\"$1\"" | tail -n 1 | jq -r ".${2:-role}"
}

# role_is NODE VALUE [FIELD]
role_is()
{
	[ "$(role "$1" "${3:-role}")" = "$2" ]
}

# claims NODE...: prints the nodes that claim leadership.
claims()
{
	local n

	for n; do role_is "$n" true claim && echo "$n"; done
}

one_claim()
{
	[ "$(claims "$@" | wc -l)" -eq 1 ]
}

# another_claims OLD NODE...: succeeds if exactly one of the nodes claims leadership, and it is not OLD.
another_claims()
{
	local old=$1

	shift
	one_claim "$@" && ! role_is "$old" true claim
}

# samples NODE: counts the node's samples.
samples()
{
	grep -c "\"type\":\"role\".*\"node\":\"$1\"" "$events"
}

# Counts the successful operations.
ops_ok()
{
	grep -c '"type":"op".*"outcome":"ok"' "$events"
}

more_ok_than()
{
	[ "$(ops_ok)" -gt "$1" ]
}

# accounts: checks a finished set workload. The outcome counts add up, every acknowledged value is in every final read,
# no value is present that was not attempted, and none was attempted twice.
accounts()
{
	jq -s -e '
	map(select(.type == "op" and .op == "add")) as $adds |
	map(select(.type == "final")) as $finals |
	($finals | map(.attempt) | max) as $last |
	($adds | map(.outcome) | group_by(.) | map({key: .[0], value: length}) | from_entries) as $by |
	($adds | map(.value)) as $tried |
	($adds | map(select(.outcome == "ok").value)) as $acked |
	($finals | map(select(.attempt == $last))) as $read |
	($adds | length) > 0 and
	($adds | length) == (($by.ok // 0) + ($by.fail // 0) + ($by.unknown // 0)) and
	($tried | unique | length) == ($tried | length) and
	($read | length) > 0 and
	all($read[]; .ok and
		([.values[] | range(.[0]; .[1] + 1)] as $there |
		($acked - $there) == [] and ($there - $tried) == [])) and
	all(.[] | select(.type == "op"); .t_ns == .return_ns and .intended_ns <= .return_ns and
		(if .invoke_ns == null then .outcome == "fail" else
			.invoke_ns >= .intended_ns and .invoke_ns <= .return_ns end))
	' "$events"
}
