# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# readme.sh: runs commands from README.md verbatim. Source it after tap.sh. It uses the directory in tmp, and adds the
# pids to terminate to bg.
# shellcheck disable=SC2154

# readme_line PATTERN: sets line to the only matching `chaos inject` line in README's code blocks, without its comment.
readme_line()
{
	line=$(grep -E '^chaos inject ' "$tap_root/README.md" | grep -E -- "$1" | sed 's/ \+# .*//')
	[ "$(grep -c . <<<"$line")" = 1 ] && return
	fail "README has one such line: $1" "$line"
	return 1
}

# readme_run: starts it in the background with a bounded duration, and waits until it is armed. Sets run; the output is
# in $tmp/out.
readme_run()
{
	local words

	read -ra words <<<"$line"
	: >"$tmp/out"
	"$CHAOS" "${words[@]:1}" --for 600s >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	wait_until 60 grep -q "armed" "$tmp/out" && return
	fail "$line" "$(cat "$tmp/out")"
	return 1
}

# readme_end: ends it with SIGINT.
readme_end()
{
	kill -INT "$run"
	wait "$run"
	is "$line" 130 $?
}
