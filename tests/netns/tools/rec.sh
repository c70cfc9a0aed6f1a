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
	wait_until 60 rec_output_has '^(up|error)' || diag "$(cat "$tmp/out" "$tmp/err")"
	rec_output_has '^up'
}

rec_output_has()
{
	grep -qE -- "$1" "$tmp/out"
}

# rec_send COMMAND RESPONSE
rec_send()
{
	echo "$1" >&7
	wait_until 60 rec_output_has "$2"
}

# now_ns: sets now to the time since the start of the run.
now_ns()
{
	local n

	n=$(grep -c '^now ' "$tmp/out")
	echo now >&7
	wait_until 60 has_now_replies $((n + 1))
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

# rec FILTER: applies a jq filter to the array of all events. The last line may be incomplete while recctl runs.
rec()
{
	grep '}$' "$events" | jq -s -r "$1"
}

# role NODE [FIELD...]: prints fields of the node's latest sample. It is polled, and jq would cost ten times the CPU time.
role()
{
	local sample field values=()

	sample=$(tac "$events" | grep -m 1 "\"type\":\"role\".*\"node\":\"$1\".*}\$") || return
	shift
	for field in "${@:-role}"; do
		[[ $sample =~ \"$field\":(\"([^\"]*)\"|([^,\}]*)) ]] && values+=("${BASH_REMATCH[2]}${BASH_REMATCH[3]}") || values+=(null)
	done
	echo "${values[*]}"
}

# role_is NODE VALUES [FIELD...]
role_is()
{
	[ "$(role "$1" "${@:3}")" = "$2" ]
}

# has_error NODE ERE: succeeds if the node's latest sample is an error that matches.
has_error()
{
	[[ $(role "$1" role error) =~ ^error\ .*($2) ]]
}

# seen_at_once NODE OLD_ROLE TIME: succeeds if no sample that was sent after this run time has the old role.
seen_at_once()
{
	[ "$(rec "any(.type == \"role\" and .node == \"$1\" and .role == \"$2\" and .send_ns > $3)")" = false ]
}

# interval NODE: prints the median interval between the node's samples, rounded to 10 ms.
interval()
{
	rec "map(select(.type == \"role\" and .node == \"$1\").send_ns) | [.[1:], .[:-1]] | transpose | map(.[0] - .[1]) |
		sort | .[length / 2 | floor] / 1e7 | round * 10"
}

# claims NODE...: prints the nodes that claim leadership.
claims()
{
	local n

	for n; do role_is "$n" true claim && echo "$n"; done
}

# one_claim NODE...: succeeds if exactly one of the nodes claims leadership. Sets leader and epoch, from the same sample.
one_claim()
{
	local n sample found=0

	for n; do
		sample=$(role "$n" claim epoch)
		# shellcheck disable=SC2034 # for the caller
		[[ $sample != true* ]] || leader=$n epoch=${sample#* } found=$((found + 1))
	done
	[ $found -eq 1 ]
}

# leads_after EPOCH NODE...: like one_claim, but only in a later epoch.
leads_after()
{
	one_claim "${@:2}" && [ "$epoch" -gt "$1" ]
}

# eventually NAME COMMAND...: checks that the command succeeds within a minute. Unlike with `check`, it can set variables.
eventually()
{
	if wait_until 60 "${@:2}"; then
		pass "$1"
	else
		fail "$1" "not within 60 s: ${*:2}
$(tail -n 5 "$events")"
	fi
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

# check_set_history: checks a finished set workload. The outcome counts add up, every acknowledged value is in every final read,
# no value is present that was not attempted, and none was attempted twice.
check_set_history()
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
