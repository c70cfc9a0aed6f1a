#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A fault triggered by the Nth matching packet is active before the next packet, however soon that arrives.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v jq >/dev/null || skip_all "no jq"

cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {a: {netns: $A}, b: {netns: $B}}
  faults:
    - {name: ready, at: 0s, for: 1ms, from: a, to: b, ttl: 9}
    - {name: cut, at: 1ms, after: {packets: 3, match: {proto: icmp, length: 200..}}, for: 2s, partition: {halves: [a, b]}}
EOF
# ping_replies COUNT [OPTION...]: prints how many of COUNT pings get a reply.
ping_replies()
{
	ip netns exec "$A" ping -nqc "$1" -i 0.002 -W 0.3 "${@:2}" 192.0.2.2 | sed -n 's/.* \([0-9]*\) received.*/\1/p'
}
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/fault" 2>&1 </dev/null &
fault=$!
wait_until 60 grep -q "ready: armed" "$tmp/fault"
is "other packets do not count" 10 "$(ping_replies 10)"
# Request, reply, request: the second reply is the first packet that is dropped. The pings are sent without pauses.
is "the third packet is the last to pass" 1 "$(ping_replies 5 -l 5 -s 300)"
check "the run logs the trigger" wait_until 60 grep -q "cut: starts after 3 packets of icmp length 200..65535" "$tmp/fault"
check "it ends" wait_until 60 grep -q "cut: cleared, [1-9][0-9]* packets were dropped" "$tmp/fault"
is "then packets pass" 5 "$(ping_replies 5 -s 300)"
kill -INT "$fault"
wait "$fault"
fault=''
is "it lasted as long as it should" 2 "$(jq '.faults[] | select(.name == "cut") | (.cleared_at_s - .armed_at_s) * 1000 | round / 1000' "$tmp/run/summary.json")" ||
	diag "$(cat "$tmp/fault")"

sed 's/length: 200../nth: 2/' "$tmp/x.yaml" >"$tmp/y.yaml"
like "an unsupported match in a trigger is refused" "expected .match. without connections" "$("$CHAOS" check "$tmp/y.yaml" 2>&1)"
sed 's/partition:.*/pause: true, to: a}/; s/{netns: '"$A"'}/{process: {comm: none}}/' "$tmp/x.yaml" >"$tmp/y.yaml"
like "a packet trigger for a process fault is refused" "the kernel, which does not know about processes" "$("$CHAOS" check "$tmp/y.yaml" 2>&1)"
finish
