#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# The example of a consumer group also shows its bug and its cure if the coordinator is isolated.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# failures CURE: runs the example, and prints its verdict and the expectations that have failed.
failures()
{
	"$tap_root/tests/experiments/setups/kafka" "$CHAOS" run --out "$tmp/$1" --example kafka-consumer-group \
		--set coordinator=true --set "cure=$1" >"$tmp/out" 2>&1
	jq -r '[.verdict, (.expectations[] | select(.verdict == "fail").expr)] | join(" ")' "$tmp/$1/summary.json"
}

like "the consumers wait for the old coordinator" '^fail consumers.billing..stall' "$(failures false)" || diag "$(cat "$tmp/out")"
is "but not with a short session" pass "$(failures true)" || diag "$(cat "$tmp/out")"
finish
