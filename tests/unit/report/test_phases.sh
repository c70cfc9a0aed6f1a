#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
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
is "their numbers are those of the expectations" "$(jq -c '[.expectations[].value]' summary.json)" \
	"$(jq -c '[.phases[] | .requests, .error_rate, .p95_ms]' summary.json)"

mkdir early
end=$(jq '(.phases[2].from_s + 2) * 1e9 | floor' summary.json)
jq -c --argjson last "$end" 'if .type == "run" then .workloads[].for_ns = $last else select(.type != "op" or .intended_ns < $last) end' \
	plain/events.jsonl >early/events.jsonl
is "a rate ends with its workload" true \
	"$("$CHAOS" report --json early | jq '.phases | .[2].requests_per_s / .[0].requests_per_s | . > 0.8 and . < 1.2')"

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
