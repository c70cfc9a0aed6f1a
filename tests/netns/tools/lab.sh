# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lab.sh: helpers for lab_*.sh. They run a lab with labctl in a scratch directory and find what it leaves behind. Source
# it after tap.sh.

: "${LABCTL:=$O/tests/netns/labctl}"
lab_pid=
# This environment variable identifies labctl and all its descendants.
lab_tag=LAB_TAG=$$-$RANDOM$RANDOM
tmp=$(mktemp -d "${TMPDIR:-/tmp}/lab-test-XXXXXX") || exit 1
run=$tmp/run

lab_cleanup()
{
	[ -z "$lab_pid" ] || kill -KILL "$lab_pid" 2>/dev/null
	rm -rf "$tmp"
}
trap lab_cleanup EXIT
trap 'exit 1' HUP INT TERM

lab_needs()
{
	local program

	need_root
	[ -x "$LABCTL" ] || skip_all "$LABCTL is not built"
	for program; do
		command -v "$program" >/dev/null || skip_all "$program is not installed"
	done
}

# lab_launch ARGS...: starts labctl in the background in a new run directory. Its output is in $tmp/out.
lab_launch()
{
	rm -rf "$run" "$tmp/in"
	mkdir "$run" && mkfifo "$tmp/in" || exit 1
	: >"$tmp/out"
	exec 7<>"$tmp/in"
	# The lab's commands must not inherit ignored or blocked signals.
	env --ignore-signal=USR1,PIPE --block-signal=USR2 "$lab_tag" "$LABCTL" -d "$run" "$@" <"$tmp/in" >"$tmp/out" 2>"$tmp/err" 7>&- &
	lab_pid=$!
}

lab_output_has()
{
	grep -qE -- "$1" "$tmp/out"
}

# lab_up ARGS...: waits until the lab is up (status 0) or has failed. Do not call it inside $(...) or `check`.
lab_up()
{
	lab_launch "$@"
	wait_until 60 lab_output_has '^(up|error) ' || diag "$(cat "$tmp/out" "$tmp/err")"
	lab_output_has '^up ' && return
	exec 7>&-
	wait "$lab_pid"
	lab_pid=
	return 1
}

# lab_send LINE [RESPONSE]: sends a command to labctl, and waits for a matching line.
lab_send()
{
	echo "$1" >&7
	[ $# -lt 2 ] || wait_until 60 lab_output_has "$2"
}

# lab_down: shuts the lab down. Returns labctl's exit status, or 1 if it wrote to stderr. Do not call it in a subshell.
lab_down()
{
	local status

	echo quit >&7
	exec 7>&-
	wait "$lab_pid"
	status=$?
	lab_pid=
	[ -s "$tmp/err" ] || return "$status"
	diag "$(head -n 40 "$tmp/err")"
	return 1
}

# lab_get WORD [NAME]: prints the rest of the output line that starts with these words.
lab_get()
{
	sed -n "s|^$1 ||p" "$tmp/out" | sed -n "s|^${2:+$2 }||p" | head -n 1
}

in_node()
{
	nsenter --net="$(lab_get netns "$1")" "${@:2}"
}

# Lists the live processes of this test's labs. Zombies have no environment and are not listed.
lab_processes()
{
	grep -lzxF "$lab_tag" /proc/[0-9]*/environ 2>/dev/null | sed 's|/proc/\([0-9]*\)/.*|\1|'
}

no_lab_processes()
{
	[ -z "$(lab_processes)" ]
}

# Lists the namespaces that the lab's processes are in or hold open, one per line, as in "net:[4026532001]".
lab_namespaces()
{
	local pid

	for pid in $(lab_processes); do
		readlink "/proc/$pid/ns/net" "/proc/$pid/ns/pid" "/proc/$pid/ns/mnt" "/proc/$pid"/fd/* 2>/dev/null
	done | grep -E '^(net|pid|mnt):\[' | sort -u | grep -vxF "$(readlink /proc/self/ns/net /proc/self/ns/pid /proc/self/ns/mnt)"
}

# visible NAMESPACES...: prints those that a live process is in or holds open.
visible()
{
	local living

	[ $# -gt 0 ] || return 1
	# One command for all processes, because a busy host has many and is slow to start commands.
	mapfile -t living < <(grep -LE '^State:.[ZX]' /proc/[0-9]*/status 2>/dev/null | sed 's|/status$||')
	find "${living[@]/%//ns}" "${living[@]/%//fd}" -mindepth 1 -maxdepth 1 -printf '%l\n' 2>/dev/null | grep -xF "$(printf '%s\n' "$@")"
}

none_visible()
{
	! visible "$@" >/dev/null
}

host_links()
{
	ip -o link show | sed -n 's/^[0-9]*: \(br0\|port[0-9]*\|eth0\)[:@].*/\1/p'
}
