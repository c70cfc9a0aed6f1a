#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
# cpus: 1
# retry: it counts concurrent fetches, which a stall of the host changes
#
# A cache stampede in nginx on cold keys: one fetch per cache miss, or one per key with proxy_cache_lock. There are
# three keys, which are replaced every 5 s, so at most seven times in a run of 28 s.
. "$(dirname "$0")/lib.sh"

run_experiment cache-stampede
is "its expectation fails, as intended" 1 "$status"
sanity_checks
# fetches PORT: counts the fetches at the origin during the whole run.
fetches()
{
	jq ".traffic.services[] | select(.service == \"origin:$1\") | .syn" "$run/summary.json"
}
plain=$(fetches 8081) locked=$(fetches 8082)
diag "$plain fetches without the lock, $locked with it"
check "one fetch per key with the lock" test "$locked" -ge 6 -a "$locked" -le 21
check "many times more without it" test "$plain" -ge $((3 * locked))
holds "a cache stampede" '.herd.kind == "cache stampede"' .herd
holds "from the cache without the lock" '.herd.evidence[0].words | test("^cache had [0-9]+ identical requests to origin:8081 in flight")' .herd.evidence
holds "no retry storm: nobody retried" '[.herd.evidence[].kind] | index("retry storm") == null' .herd.evidence
holds "it is the first finding" '.findings[0] | test("^Cache stampede")' .findings
holds "the 5 s key rotation is not mistaken for a retry period" '.findings | any(test("clients retry")) | not' .findings

finish
