#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# shellcheck disable=SC2016
#
# test_phases.sh: the table of phases has the numbers that expectations are judged by, and logs do not outgrow the page.
. "$(dirname "$0")/../../lib/tap.sh"

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 2

"$tap_root/tests/lib/make_events.py" etcd plain --rate 20 >/dev/null
mkdir run
jq -c 'if .type == "run" then .expect = [("baseline", "fault cut", "recovery") as $w |
	"requests.due in \($w) > 0", "requests.error_rate in \($w) <= 100%", "latency.intended.p95 in \($w) < 100s"] else . end' \
	plain/events.jsonl >run/events.jsonl
"$CHAOS" report --json run >summary.json
is "the rows" '["baseline","fault cut","recovery"]' "$(jq -c '[.phases[].window]' summary.json)"
is "their numbers are those of the expectations" "$(jq -c '[.expectations[].value | numbers]' summary.json)" \
	"$(jq -c '[.phases[] | .requests, .error_rate, .p95_ms]' summary.json)"

mkdir early
end=$(jq '(.phases[2].from_s + 2) * 1e9 | floor' summary.json)
jq -c --argjson last "$end" 'if .type == "run" then .workloads[].for_ns = $last else select(.type != "op" or .intended_ns < $last) end' \
	plain/events.jsonl >early/events.jsonl
is "a rate ends with its workload" true \
	"$("$CHAOS" report --json early | jq '.phases | .[2].requests_per_s / .[0].requests_per_s | . > 0.8 and . < 1.2')"

mkdir brief
end=$(jq '(.phases[2].from_s + 0.2) * 1e9 | floor' summary.json)
jq -c --argjson last "$end" 'if .type == "run" then .workloads[].for_ns = $last else select(.type != "op" or .intended_ns < $last) end' \
	plain/events.jsonl >brief/events.jsonl
is "a few requests at the edge of a phase give no rate" '["recovery",null]' \
	"$("$CHAOS" report --json brief | jq -c '.phases[2] | [.window, .requests_per_s]')"

# A delay surrounds the cut. Responses take 300 ms during it, and none comes in the cut, even to a request in flight.
mkdir both
jq -nc 'def fault($name; $from; $to): {t_ns: ($from * 1e9), type: "fault", fault: $name, occurrence: 0, event: "armed"},
		{t_ns: ($to * 1e9), type: "fault", fault: $name, occurrence: 0, event: "cleared", hits: {dropped: 1}, edges: []};
	{t_ns: 0, type: "run", version: 2, name: "both", seed: 1, duration_ns: 20e9, traffic_bin_ns: 1e8, nodes: ["a"], resources: [],
		faults: [{name: ("slow", "cut", "later"), parts: ["loss"], windows: [], edges: [], sides: []}], expect: [],
		workloads: [{name: "web", system: "http", check: "none", nodes: ["a"]}]},
	fault("slow"; 2; 12), fault("cut"; 5; 8), fault("later"; 12; 15),
	(range(200) | (. * 1e8) as $t | (. >= 47 and . < 80) as $lost | ($t + if . >= 20 and . < 116 then 31e7 else 1e6 end) as $back |
		{t_ns: $back, type: "op", workload: "web", client: 0, node: "a", op: "request", intended_ns: $t, invoke_ns: $t,
			return_ns: $back, outcome: "ok"} + if $lost then {outcome: "unknown", cause: "timeout"} else {} end),
	{t_ns: 20e9, type: "phase", phase: "final"}' | sed -E 's/([0-9]+)[eE]\+?9/\1000000000/g; s/1[eE]\+?8/100000000/' >both/events.jsonl
"$CHAOS" report --json both >summary.json
is "requests in flight do not change the rates" '[10]' "$(jq -c '[.phases[].requests_per_s] | unique' summary.json)"
is "faults that overlap have a row for each combination" \
	"baseline: 0, fault slow alone: 0, faults cut + slow: 1, fault slow after cut: 0, fault later: 0, recovery: 0" \
	"$(jq -r '[.phases[] | "\(.window): \(.error_rate + 0)"] | join(", ")' summary.json)"
is "each request is in one of them" 200 "$(jq '[.phases[].requests] | add' summary.json)"

mkdir two
jq -c 'if .type == "run" then .workloads += [.workloads[0] | .name = "static"] elif .type == "op" then
	., (.workload = "static" | .outcome = "ok" | del(.cause) | .return_ns = .invoke_ns + 1000000) else . end' both/events.jsonl |
	sed -E 's/([0-9]+)[eE]\+?9/\1000000000/g; s/1[eE]\+?8/100000000/' >two/events.jsonl
"$CHAOS" report --json two >summary.json
is "each of two workloads has its own numbers" '[["web",10,1],["static",10,0]]' \
	"$(jq -c '.phases[2].workloads | map([.workload, .requests_per_s, .error_rate] | .[1:] |= map(round))' summary.json)"
is "a change names its workload" 'During faults cut + slow, 100.0 % of the requests of workload `web` failed.' \
	"$(jq -r '.phases[2].change' summary.json)"
is "the latency of one does not move the requests of the other" 30 "$(jq '.phases[2].workloads[1].requests' summary.json)"
check "a gap names its workload" grep -q 'Clients of workload `web` went without' summary.json

mkdir sides
jq -c 'if .type == "run" then .nodes += ["b"] | .workloads[1].nodes += ["b"] elif .workload == "static" then ., .node = "b" else . end' \
	two/events.jsonl | sed -E 's/([0-9]+)[eE]\+?9/\1000000000/g; s/1[eE]\+?8/100000000/' >sides/events.jsonl
like "and does not lend it to a node where it has no clients" '`web` at a .* those of all workloads at b' "$("$CHAOS" report --json sides)"

mkdir cut-short
jq -c 'if .type == "run" then .expect = ["requests.error_rate < 5%", "requests.failed < 5"] else select(.t_ns < 9e9) end' both/events.jsonl |
	sed -E 's/([0-9]+)[eE]\+?9/\1000000000/g; s/1[eE]\+?8/100000000/' >cut-short/events.jsonl
is "a run that was cut short fails by a count, but not by a ratio" '["unknown","fail"]' \
	"$("$CHAOS" report --json cut-short | jq -c '[.expectations[].verdict]')"

mkdir paused
jq -c 'if .fault == "later" and .event == "armed" then .t_ns += 1e9 else . end' both/events.jsonl |
	sed -E 's/([0-9]+)[eE]\+?9/\1000000000/g; s/1[eE]\+?8/100000000/' >paused/events.jsonl
is "the time between faults has a row, so that no request is missing" '[[12,1],200]' \
	"$("$CHAOS" report --json paused | jq -c '.phases | [(.[] | select(.window == "between faults") | [.from_s, .duration_s] | map(round)), (map(.requests) | add)]')"

# Each of these characters takes six bytes in the page.
mkdir noisy
{
	head -n 1 plain/events.jsonl
	jq -nc 'range(6000) | {t_ns: (. * 10000000), type: "log", node: "n1", source: "server", text: "\(.) \("<" * 480)"}'
	echo '{"t_ns":30000000001,"type":"log","node":"n2","source":"server","text":"elected as leader"}'
	tail -n +2 plain/events.jsonl
} >noisy/events.jsonl
"$CHAOS" report noisy >/dev/null
check "the page stays below 1 MB" test "$(stat -c %s noisy/report.html)" -lt 1000000
check "it keeps the line that is new" grep -q 'elected as leader' noisy/report.html
finish
