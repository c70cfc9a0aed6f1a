#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# The ttl fault on real packets, with `chaos inject` and from an experiment file.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# ttl_of ADDRESS: prints the TTL of the reply to a ping from A.
ttl_of()
{
	ip netns exec "$A" ping -c 1 -W 30 "$1" | sed -nE 's/.*ttl=([0-9]+).*/\1/p'
}

is "a TTL without a fault" 64 "$(ttl_of 192.0.2.2)"

inject ttl 5 --from "netns:$B" --to "netns:$A"
is "inject: IPv4" 5 "$(ttl_of 192.0.2.2)"
is "inject: IPv6" 5 "$(ttl_of fd00:2::2)"
heal
like "the packets were counted" "[2-9] ttl_changed" "$(cat "$tmp/fault")"

cat >"$tmp/ttl.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {a: {netns: $A}, b: {netns: $B}}
  faults: [{name: short, at: 0s, from: b, to: a, ttl: 7}]
END
check "check describes the fault" grep -q "short: ttl 7" <<<"$("$CHAOS" check "$tmp/ttl.yaml")"
start_and_wait_armed run --out "$tmp/run" "$tmp/ttl.yaml"
is "from a file" 7 "$(ttl_of 192.0.2.2)"
heal
check "the summary has the counter" jq -e '.faults[0].hits.ttl_changed >= 1' "$tmp/run/summary.json"
finish
