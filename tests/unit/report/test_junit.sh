#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_junit.sh: junit.xml conforms to the common JUnit schema, and its counts are correct.
. "$(dirname "$0")/../../lib/tap.sh"

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

# record NAME EXPECT [ARG...]: a directory with a run that expects this (JSON).
record()
{
	local name=$1 expect=$2

	shift 2
	xml=$dir/$name/junit.xml
	"$tap_root/tests/lib/make_events.py" redis "$dir/$name" --duration 40 "$@" >/dev/null || return
	jq -c --argjson expect "$expect" 'if .type == "run" then .expect = $expect else . end' \
		"$dir/$name/events.jsonl" >"$dir/$name/new" && mv "$dir/$name/new" "$dir/$name/events.jsonl"
	"$CHAOS" report "$dir/$name" >/dev/null
}

count()
{
	xmllint --xpath "string($1)" "$xml"
}

valid()
{
	xmllint --noout --schema "$tap_root/tests/lib/junit.xsd" "$xml"
}

record three '["writes.lost == 0", "writes.acked in fault >= 1", "recovery.time in fault < 1s"]'
check "valid with a failure, a pass and an unknown" valid
is "the counts include the split brain and the errors that fail by default" "5 3 1 0" \
	"$(count //testsuite/@tests) $(count //testsuite/@failures) $(count //testsuite/@errors) $(count //testsuite/@skipped)"
is "a failure reports the measured value" "found $(jq .writes.lost "$dir/three/summary.json")" \
	"$(count "//testcase[@name='writes.lost == 0']/failure/@message")"
check "a failure includes the findings" grep -q 'acknowledged writes .* were lost' <(count "//failure")
check "an unknown verdict gives its reason" grep -q 'has no value' <(count "//error/@message")
check "findings and faults in system-out" grep -q '^fault cut, armed at +' <(count "//testsuite/system-out")
is "the seed among the properties" "$(jq .seed "$dir/three/summary.json")" \
	"$(count "//property[@name='seed']/@value")"
record none '[]'
check "valid without expectations" valid
is "its test cases are the violated defaults" \
	"$(jq '[.defaults[] | select(.verdict == "fail")] | length | "\(.) \(.)"' -r "$dir/none/summary.json")" \
	"$(count //testsuite/@tests) $(count //testsuite/@failures)"
check "they include the lost writes" grep -q "name=\"writes.lost == 0\"" "$xml"
check "the others are listed" grep -q '^pass by default: writes.unexpected == 0' <(count "//testsuite/system-out")
record hostile '["writes.lost == 0", "x\u0001]]>&<\"\u0027"]' --hostile
check "valid with names that attempt XML injection" valid
finish
