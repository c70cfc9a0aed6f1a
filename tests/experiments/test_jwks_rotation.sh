#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# After a key rotation, a service fetches the keys from a slow issuer either for every token with an unknown key, or
# once for all of them (single flight).
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../lib/stalls.sh"

run_experiment jwks-rotation
is "its expectation fails, as intended" 1 "$status"
sanity_checks
# fetches PORT: counts the fetches at the issuer during the whole run. There are at most seven keys in 28 s.
fetches()
{
	jq ".traffic.services[] | select(.service == \"issuer:$1\") | .syn" "$run/summary.json"
}
each=$(fetches 8081) single=$(fetches 8082)
diag "$each fetches by each request, $single in single flight"
# If the key rotates during a fetch, the next key is fetched too.
check "single flight: about one fetch per key" test "$single" -ge 4 -a "$single" -le 14
check "without: a storm" test "$each" -ge $((5 * single))
holds "a cache stampede" '.herd.kind == "cache stampede"' .herd
holds "from the service that fetches for every request" \
	'.herd.evidence[0].words | test("^service had [0-9]+ identical requests to issuer:8081 in flight")' .herd.evidence
first='.finding_details[0]'
if ! jq -e "$first.text | test(\"^Cache stampede\")" "$run/summary.json" >/dev/null && was_stalled "$run"; then
	flaky "a stall of the host has caused another finding"
	first='.finding_details | map(select(.id | test("^(availability|requests|run.inconclusive)") | not))[0]'
fi
holds "it is the first finding" "$first.text | test(\"^Cache stampede\")" .findings
check "hardly any token was rejected, so the fetches alone are the cause" jq -se 'map(select(.type == "op" and .status == 401)) | length <= 5' \
	"$run/events.jsonl"

finish
