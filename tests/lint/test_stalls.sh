#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# stalls.sh excuses an unknown verdict only if the record shows a stall.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# verdict REASON EVENT
verdict()
{
	jq -n --arg reason "$1" '{verdict: "unknown", verdict_reasons: [$reason]}' >"$tmp/summary.json"
	jq -nc "$2" >"$tmp/events.jsonl"
	verdict_without_stalls "$tmp" 2>"$tmp/stderr"
}
gap='split_brain.level < L3: db on n1 was not sampled for 2.0 s from +3.0 s'
late='{type: "probe_gap", resource: "db", node: "n1", from_ns: 3e9, to_ns: 5e9}'
slow='{type: "role", resource: "db", node: "n1", send_ns: 3e9, recv_ns: 5e9, role: "error", cause: "timeout"}'
is "a probe that ran late" pass "$(verdict "$gap" "$late")"
like "which makes the test flaky" '^# flaky: .*was not sampled' "$(cat "$tmp/stderr")"
is "a server that responded late" pass "$(verdict "$gap" "$slow")"
is "a probe that stopped" unknown "$(verdict "$gap" empty)"
is "responses that the driver did not understand" unknown "$(verdict "$gap" "$slow | .cause = \"wrong_response\"")"
is "a stall of another probe" unknown "$(verdict "$gap" "$late | .node = \"n2\"")"
is "a stall that is much shorter" unknown "$(verdict "$gap" "$late | .to_ns = 35e8")"

# shellcheck disable=SC2016 # the backticks are part of the text
bound='only a bound is known for `recovery.time_s`: at least 1 s'
is "a bound with clients that were late" pass "$(verdict "$bound" '{type: "op", intended_ns: 0, invoke_ns: 1e9}')"
is "a bound without" unknown "$(verdict "$bound" '{type: "op", intended_ns: 0, invoke_ns: 1e6}')"
finish
