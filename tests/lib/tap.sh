# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# tap.sh: helpers for bash test scripts: TAP output, and waiting for events. Source it, call check/is/skip, and end with
# `finish`.
#
#   . "$(dirname "$0")/../lib/tap.sh"
set -u
export LC_ALL=C

tap_n=0 tap_bad=0
tap_over=0    # finish() was called, so the state of killed runs is no longer needed
tap_killed=() # "pid":N for each process that kill_own() has signalled

# tap_root: the project's top directory; CHAOS: the program under test.
tap_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
: "${O:=$tap_root/.output}"
case $O in /*) ;; *) O=$tap_root/$O ;; esac
: "${CHAOS:=$O/chaos}"
export O CHAOS

diag()
{
	printf '%s\n' "$*" | sed 's/^/# /'
}

pass()
{
	tap_n=$((tap_n + 1))
	echo "ok $tap_n - $1"
}

# fail NAME [WHY]: returns 1. So do the checks below when they fail, which allows `check ... || diag TEXT`.
fail()
{
	tap_n=$((tap_n + 1))
	tap_bad=$((tap_bad + 1))
	echo "not ok $tap_n - $1"
	[ $# -lt 2 ] || diag "$2"
	return 1
}

# skip NAME WHY
skip()
{
	tap_n=$((tap_n + 1))
	echo "ok $tap_n - $1 # SKIP $2"
}

# skip_all WHY: skips the whole script.
skip_all()
{
	echo "1..0 # SKIP $1"
	exit 0
}

# check NAME COMMAND...: passes if the command succeeds; its output is shown if it does not. What it
# reports with `flaky` is always shown.
check()
{
	local name=$1 out

	shift
	if out=$("$@" 2>&1); then
		[[ $out != *'# flaky: '* ]] || grep '^# flaky: ' <<<"$out"
		pass "$name"
	else
		fail "$name" "exit status $? of: $*
$out"
	fi
}

# is NAME EXPECTED FOUND
is()
{
	if [ "$2" = "$3" ]; then
		pass "$1"
	else
		fail "$1" "expected: $2
   found: $3"
	fi
}

# like NAME ERE TEXT
like()
{
	if [[ -z $2 || $2 == *$'\n'* ]]; then
		fail "$1" "the pattern is empty, or has several lines, of which grep would need only one: $2"
	elif grep -qE -- "$2" <<<"$3"; then
		pass "$1"
	else
		fail "$1" "expected to match: $2
            found: $3"
	fi
}

# finish: prints the plan, and exits with 0 if all tests passed. Must be the last thing a script does.
finish()
{
	tap_over=1
	echo "1..$tap_n"
	[ "$tap_bad" -eq 0 ]
	exit
}

# wait_until SECONDS COMMAND...: polls until the command succeeds; returns 1 on timeout. The pause between polls only
# leaves the CPU to whatever we wait for. It is a twentieth of the time so far, between 20 and 200 ms.
# It is for events. Polling a measurement of a steady state would be a hidden retry: use `check` or `check_twice`.
wait_until()
{
	# The command sees these variables, so they must not hide those of the caller.
	local tap_start=${EPOCHREALTIME/./} tap_limit=$(($1 * 1000000)) tap_took tap_pause

	shift
	until "$@" >/dev/null 2>&1; do
		tap_took=$((${EPOCHREALTIME/./} - tap_start))
		[ "$tap_took" -lt "$tap_limit" ] || return 1
		tap_pause=$((tap_took / 20000))
		[ "$tap_pause" -ge 20 ] || tap_pause=20
		[ "$tap_pause" -le 200 ] || tap_pause=200
		printf -v tap_pause '0.%03d' "$tap_pause"
		sleep "$tap_pause"
	done
}

# gone PID: succeeds if the process has exited or is a zombie.
gone()
{
	local stat

	{ read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 0
	case ${stat##*) } in Z* | X* | '') return 0 ;; esac
	return 1
}

# wait_gone SECONDS PID...
wait_gone()
{
	local limit=$1 pid

	shift
	for pid; do
		wait_until "$limit" gone "$pid" || return 1
	done
}

# With -e, jq 1.6 succeeds if it has no result at all, as for the empty output of a command that has failed. Later versions fail.
if command -v jq >/dev/null; then
	jq()
	{
		local argument out status

		for argument; do
			[[ $argument =~ ^-[a-zA-Z]*e[a-zA-Z]*$ ]] || continue
			out=$(command jq "$@" && echo ".0" || echo ".$?")
			status=${out##*.} out=${out%.*}
			printf %s "$out"
			[[ -n $out || $status != 0 ]] || status=4
			return "$status"
		done
		command jq "$@"
	}
fi

# flaky WHY: a step is about to be repeated, once, because the host was too slow for it. tests/run counts the script as flaky.
flaky()
{
	echo "# flaky: $1"
}

# check_twice NAME COMMAND...: like check, for a measurement that one stall of the host can spoil. A second attempt counts as flaky.
check_twice()
{
	local tap_first

	if tap_first=$("${@:2}" 2>&1); then
		pass "$1"
	else
		flaky "$1"
		[ -z "$tap_first" ] || diag "$tap_first"
		check "$@"
	fi
}

# kill_own SIGNAL PID...: signals those pids that still belong to this script, and waits for its children among them.
# The pid of a process that has exited may have been reused by another test's server or one of its threads, which a
# signal would kill.
kill_own()
{
	local signal=$1 alive_pids children

	shift
	mapfile -t alive_pids < <({ pgrep -P $$; pgrep -g 0; } | sort -u | grep -xF "$(printf '%s\n' "$@")")
	[ ${#alive_pids[@]} -gt 0 ] || return 0
	# A function in the background is a subshell, so signal its command as well.
	mapfile -t children < <(pgrep -P "$(IFS=,; echo "${alive_pids[*]}")")
	{ kill "-$signal" "${alive_pids[@]}" "${children[@]}"; wait "${alive_pids[@]}"; } 2>/dev/null
	tap_killed+=("${alive_pids[@]/#/\"pid\":}" "${children[@]/#/\"pid\":}")
	[ $tap_over -eq 0 ] || forget_runs "${tap_killed[@]/%/,}"
}

# forget_runs TEXT...: removes the state of the runs whose info.json contains one of these strings, such as "pid":123 or
# the test's directory. A killed run leaves its state behind for `chaos clear`.
forget_runs()
{
	local info

	[ -n "${1-}" ] || return 0 # an empty string would match every run
	while IFS= read -r info; do
		rm -rf "${info%/*}"
	done < <(grep -lF -- "$(printf '%s\n' "$@")" /run/chaos/*/info.json 2>/dev/null)
}

# add_netns NAME...: creates named network namespaces with forwarding off. A new namespace inherits the host's IPv4
# settings, and Docker, for one, enables forwarding on the host.
add_netns()
{
	local name

	for name; do
		ip netns add "$name" && ip netns exec "$name" sysctl -qw net.ipv4.ip_forward=0 || return
	done
}

need_root()
{
	[ "$(id -u)" -eq 0 ] || skip_all "needs root"
}
