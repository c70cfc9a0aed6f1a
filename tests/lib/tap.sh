# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# tap.sh: for test scripts (bash): results in TAP, and waiting for events. Source it, call check/is/skip, end
# with `finish`.
#
#   . "$(dirname "$0")/../lib/tap.sh"
set -u
export LC_ALL=C

tap_n=0 tap_bad=0
tap_over=0    # finish() was called: nobody looks at the state of killed runs any more
tap_killed=() # "pid":N of what kill_own() has ended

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

# fail NAME [WHY]: returns 1, as do those below: `check ... || diag TEXT`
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

# skip_all WHY: end the script here, nothing can be tested.
skip_all()
{
	echo "1..0 # SKIP $1"
	exit 0
}

# check NAME COMMAND...: passes if the command succeeds; its output is shown if it does not.
check()
{
	local name=$1 out

	shift
	if out=$("$@" 2>&1); then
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
	if grep -qE -- "$2" <<<"$3"; then
		pass "$1"
	else
		fail "$1" "expected to match: $2
            found: $3"
	fi
}

# finish: the plan; the exit status says whether all passed. Must be the last thing a script does.
finish()
{
	tap_over=1
	echo "1..$tap_n"
	[ "$tap_bad" -eq 0 ]
	exit
}

# wait_until SECONDS COMMAND...: until the command succeeds; 1 if it never did. The command is the event; the pause
# between two looks only keeps a small machine free for what is waited for: a twentieth of the time so far, 20 to 200 ms.
wait_until()
{
	local start=${EPOCHREALTIME/./} limit=$(($1 * 1000000)) took pause

	shift
	until "$@" >/dev/null 2>&1; do
		took=$((${EPOCHREALTIME/./} - start))
		[ "$took" -lt "$limit" ] || return 1
		pause=$((took / 20000))
		[ "$pause" -ge 20 ] || pause=20
		[ "$pause" -le 200 ] || pause=200
		printf -v pause '0.%03d' "$pause"
		sleep "$pause"
	done
}

# gone PID: the process has ended (a zombie has).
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

# kill_own SIGNAL PID...: those that are still processes of this script, and waits for its children among them. The number of
# a process that has ended can by now be that of another test's server, or of one of its threads: a signal there ends it too.
kill_own()
{
	local signal=$1 alive_pids children

	shift
	mapfile -t alive_pids < <({ pgrep -P $$; pgrep -g 0; } | sort -u | grep -xF "$(printf '%s\n' "$@")")
	[ ${#alive_pids[@]} -gt 0 ] || return 0
	# A function in the background is a shell: its command gets the signal as well.
	mapfile -t children < <(pgrep -P "$(IFS=,; echo "${alive_pids[*]}")")
	{ kill "-$signal" "${alive_pids[@]}" "${children[@]}"; wait "${alive_pids[@]}"; } 2>/dev/null
	tap_killed+=("${alive_pids[@]/#/\"pid\":}" "${children[@]/#/\"pid\":}")
	[ $tap_over -eq 0 ] || forget_runs "${tap_killed[@]/%/,}"
}

# forget_runs TEXT...: removes the state of runs that has one of these texts, as "pid":123, or the test's own directory. A run that
# was killed leaves its state for `chaos clear`.
forget_runs()
{
	local info

	[ -n "${1-}" ] || return 0 # an empty text is in all
	while IFS= read -r info; do
		rm -rf "${info%/*}"
	done < <(grep -lF -- "$(printf '%s\n' "$@")" /run/chaos/*/info.json 2>/dev/null)
}

# add_netns NAME...: named network namespaces that forward nothing. A new one begins with the host's IPv4 settings, and
# Docker, for one, makes a host forward.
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
