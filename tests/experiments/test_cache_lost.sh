#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# memcached is partitioned from its clients. Every request then goes to the origin, unless a second cache limits that to
# three fetches a second.
. "$(dirname "$0")/lib.sh"

run_experiment cache-lost
is "its expectation fails, as intended" 1 "$status"
sanity_checks
# fetches PORT: counts the fetches at the origin during the whole run.
fetches()
{
	jq "[.traffic.services[] | select(.service == \"origin:$1\") | .syn] | add // 0" "$run/summary.json"
}
plain=$(fetches 8081) guarded=$(fetches 8082)
diag "$plain fetches without a second cache, $guarded with it"
# Each of three pages is cached for a second. On a busy host, memcached also times out outside of the fault.
check "few fetches with a second cache" test "$guarded" -ge 3 -a "$guarded" -le $((3 * 24))
check "many times more without it" test "$plain" -ge $((3 * guarded))
holds "a cache stampede" '.herd.kind == "cache stampede"' .herd
holds "at the origin; connections to memcached do not count as fetches" \
	'.herd.evidence[0].words | test("^web had [0-9]+ identical requests to origin:8081 in flight")' .herd.evidence
holds "nothing failed: only the origin is affected" '.requests | .sent > 0 and .failed == 0' .requests

finish
