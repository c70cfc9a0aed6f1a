#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# retry: eight labs start at once, and a stall of the host of a second rightly makes a trial unknown
#
# The search finds a known bug of the test store, shrinks the fault, and minimal.yaml reproduces it. In the store without bugs the
# same trials find nothing.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"

tmp=$(mktemp -d)
trap 'wait; rm -rf "$tmp"' EXIT

# explore NAME OPTION...: run the search in NAME.yaml.
explore()
{
	"$CHAOS" explore --out "$tmp/$1" --jobs 5 --seed 1 --faults partition "${@:2}" "$tmp/$1.yaml" >"$tmp/$1.output" 2>&1 </dev/null
	echo $? >"$tmp/$1.status"
}

store_file lost-update 3 3 >"$tmp/bug.yaml"
store_file none 3 3 >"$tmp/correct.yaml"
explore correct --trials 3 &
explore bug --first --for 30s
is "a bug is found" 1 "$(cat "$tmp/bug.status")" || diag "$(cat "$tmp/bug.output")"
like "the minimal experiment isolates the leader" 'partition: .*role: leader' "$(cat "$tmp/bug/minimal.yaml")"
# The search promises only that it fails in most runs.
reproduces()
{
	rm -rf "$tmp/again"
	"$CHAOS" run --out "$tmp/again" "$tmp/bug/minimal.yaml" >"$tmp/output" 2>&1 </dev/null
	jq -e '.verdict == "fail"' "$tmp/again/summary.json"
}
reproduces >/dev/null
is "minimal.yaml reproduces it" 0 $? || diag "$(cat "$tmp/output")"
wait
is "nothing is found in the correct store" 0 "$(cat "$tmp/correct.status")" || diag "$(cat "$tmp/correct.output")"
is "followers that refuse reads and writes cause no errors" true "$(jq '(.requests.error_rate | numbers) < 0.3' "$tmp/correct/trials/0/summary.json")"
finish
