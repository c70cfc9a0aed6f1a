#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# readme_commands.sh: every command in a code block of README.md is run by a test. This script runs the experiment of
# README.md and the commands that need nothing else. The table says which test runs each of the others.
# shellcheck source=tests/lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v redis-server >/dev/null || skip_all "redis-server is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/readme-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

readme=$tap_root/README.md

# The YAML block with the name redis-cut.
awk '/^```yaml$/ { block = ""; on = 1; next }
	/^```$/ { if (on && block ~ /name: redis-cut/) printf "%s", block; on = 0 }
	on { block = block $0 "\n" }' "$readme" >"$tmp/e.yaml"
check "README.md has the experiment" test -s "$tmp/e.yaml"

# run_by COMMAND: the test that runs it; "here" for those below; nothing for a command that no test runs.
run_by()
{
	case $1 in
	"make demo") echo tests/experiments/test_redis_sentinel.sh ;;
	"make test") echo .ci/run ;;
	"make install") echo tests/tests.mk ;;
	"ip "* | "chaos inject "*netns:*) echo tests/netns/readme_faults.sh ;;
	"chaos inject "*comm:* | "chaos inject "*unit:*) echo tests/netns/readme_processes.sh ;;
	"chaos inject "*pod:*) echo tests/netns/readme_pods.sh ;;
	"chaos report --compare"*) echo tests/unit/report/test_compare.sh ;;
	"kubectl "*) echo tests/kube/test_quickstart.sh ;;
	"chgrp "*) echo tests/safety/test_caps.sh ;;
	"chaos explore --links --url "*) echo tests/long/explore_compose.sh ;;
	"chaos init "* | "chaos run first.yaml" | "chaos inject "*compose:*" -- "*) echo tests/long/init_compose.sh ;;
	"chaos examples") echo tests/unit/cli/test_examples.sh ;;
	"chaos run --example redis-sentinel-split-brain") echo tests/experiments/test_redis_sentinel.sh ;;
	"chaos run --example redis-sentinel-split-brain --set cure=true") echo tests/long/library.sh ;;
	"chaos doctor") echo tests/netns/doctor.sh ;;
	"chaos inject "*" -- "*) echo tests/netns/inject_command.sh ;;
	"chaos explore --links FILE") echo tests/netns/explore_links.sh ;;
	"chaos explore FILE") echo tests/explore/test_search.sh ;;
	"chaos check FILE" | "chaos run FILE") echo here ;;
	esac
}

n=0
while IFS= read -r line; do
	n=$((n + 1))
	by=$(run_by "$line")
	check "$line: $by" test -n "$by" -a \( "$by" = here -o -e "$tap_root/$by" \)
done < <(awk '/^```$/ { on = !on; next } /^```/ { on = 1; other = 1; next } on' "$readme" |
	sed 's/^sudo //' | grep -E '^(make|ip|chaos|kubectl|chgrp) ' | sed 's/ \+#.*//' | sort -u)
check "README.md has such commands ($n)" test $n -ge 10

check "chaos check FILE" "$CHAOS" check "$tmp/e.yaml"
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1
status=$?
check "chaos run FILE ends with a verdict ($status)" test $status -le 1 || diag "$(cat "$tmp/out")"
for file in report.html summary.json junit.xml events.jsonl experiment.yaml; do
	check "the run directory has $file" test -s "$tmp/run/$file"
done
finish
