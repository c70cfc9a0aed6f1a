#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# child_limits.sh: a run keeps to the memory that its agent has reserved, whatever its pods send.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"

pod 1 n1 || fail "pod 1"
host 11
check "they reach each other" wait_until 60 reach 1 11
members n1 1 11
jq '.limits = {queue: 1048576, heap: 1048576}' "$tmp/n1.json" >"$tmp/n1.new" && mv "$tmp/n1.new" "$tmp/n1.json"

# flood COUNT: sends this many full-size packets at once, and prints the number of replies.
flood()
{
	in_pod 1 ping -n -q -c "$1" -l "$1" -s 1400 -W 3 10.77.0.11 | sed -n 's/.* \([0-9]*\) received.*/\1/p'
}
is_full()
{
	live n1 .warnings | grep -q 'the delay line was full'
}

experiment slow 300s '{name: slow, at: 0s, for: 300s, from: db, to: web, delay: {latency: 1s}}'
start_node_run n1 slow "$(now_ns)"
check "the delay is active" wait_until 60 eval '[ "$(live n1 .phase)" = fault ] && attached n1 web/p1'
check "packets beyond the limit of the queue are dropped, which is an impairment" wait_until 20 eval 'flood 1000 >/dev/null; is_full'
check "the queue takes packets again once it has drained" wait_until 60 eval '[ "$(flood 40)" = 40 ]'
kill -TERM "$child_n1"
wait "$child_n1"

# AddressSanitizer maps too much memory for a limit.
if ! command -v python3 >/dev/null || grep -qa __asan_init "$CHAOS"; then
	skip "a probe cannot exceed its heap" "no python3, or a build with sanitizers"
	finish
fi
head -c 3000000 /dev/zero >"$tmp/page"
ip netns exec "chp1-$$" python3 -m http.server -b 127.0.0.1 -d "$tmp" 8080 >/dev/null 2>&1 &
bg+=($!)
disown
wait_until 60 eval 'in_pod 1 ss -ltn | grep -q :8080'
experiment status 300s '{at: 200s, from: web, to: db, loss: 1%}'
echo '  observe: {probes: [{name: big, endpoints: [web], timeout: 30s, http: "http://127.0.0.1:8080/page"}]}' >>"$tmp/status.yaml"
start_node_run n1 status "$(now_ns)"
check "a probe of the status does not keep the body" wait_until 30 grep -q '"status":200' "$tmp/status-n1/events.jsonl"
kill -TERM "$child_n1"
wait "$child_n1"

experiment probe 300s '{at: 200s, from: web, to: db, loss: 1%}'
echo '  observe: {probes: [{name: big, endpoints: [web], timeout: 30s, http: "http://127.0.0.1:8080/page", ok: x}]}' >>"$tmp/probe.yaml"
start_node_run n1 probe "$(now_ns)"
check "a probe cannot exceed its heap" wait_until 30 grep -q 'out of memory' -r "$tmp/probe-n1.log" "$tmp/probe-n1"
check "the run fails" wait_until 30 eval '[ "$(live n1 .status)" = failed ]'
finish
