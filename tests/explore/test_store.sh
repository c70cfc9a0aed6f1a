#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# The test store is sound without its bugs. Only its leader serves reads, so a run must not wait for responses from
# the followers, at the start or at the end.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

store_file none 3 4 '{at: 1s, for: 1s, partition: {isolate: {role: leader}}}' >"$tmp/x.yaml"
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 </dev/null
check "no write is lost, and no read is stale" jq -e '.writes.acked > 0 and .writes.lost == 0 and
	(.checks | length > 0 and all(.violations == 0))' \
	"$tmp/run/summary.json" || diag "$(cat "$tmp/out")"
is "the start does not wait for followers" '' "$(grep 'no response within' "$tmp/out")"
check "the final read does not wait for followers" jq -se 'map(select(.type == "final")) | any(.ok) and all(.ok or .attempt < 10)' "$tmp/run/events.jsonl"
finish
