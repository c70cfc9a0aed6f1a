#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 2
# retry: it needs the server to keep up with its baseline load, which a stall of the host prevents
#
# Retries through haproxy after a 10 s partition, with and without a retry budget (Bronson et al., HotOS'21). Without
# one, the load settles at twice the offered rate and goodput collapses; with a 10 % budget the system recovers.
. "$(dirname "$0")/lib.sh"

# shop EXPRESSION: prints a jq filter that applies EXPRESSION to the clients' attempt metrics.
shop()
{
	echo ".herd.metrics[] | select(.workload == \"shop\" and .metric == \"attempts\") | $1"
}

run_experiment retry-storm-haproxy
is "without a budget: its expectations fail" 1 "$status"
check "and the output names the cure" grep -q '^Cure: A retry budget' "$run.out"
sanity_checks
holds "before the fault all requests are served" "$(shop '.goodput_baseline_per_s > 27')" "$(shop .)"
holds "it is metastable" '.herd.metastable == true' .herd.metrics
holds "the load settles at twice the offered rate" \
	"$(shop '.attempts_end_per_s > 1.8 * .offered_baseline_per_s and .attempts_end_per_s < 2.2 * .offered_baseline_per_s')" "$(shop .)"
holds "goodput is near zero long after the heal" "$(shop '(.goodput_end_per_s | numbers) < 0.05 * .goodput_baseline_per_s')" "$(shop .)"
holds "a retry storm" '.herd.kind == "retry storm"' .herd
holds "a finding reports it" '.findings | any(test("^Retry storm.*(1\\.9|2\\.0) attempts per operation"))' .findings
holds "the server behind the proxy is the one at its capacity" '.findings | any(test("app:8080 responded to (4[5-9]|50)"))' .findings
holds "another finding reports the metastable failure" '.findings | any(test("^Metastable failure: .* 2\\.[01] times|^Metastable failure: .* 1\\.9 times"))' .findings

run_experiment retry-storm-haproxy cure=true
is "with a budget of 10 %: its expectations hold" 0 "$status"
sanity_checks
holds "it recovers" '.herd.metastable == false and (.recovery.time_s | numbers) < 15' .recovery
holds "the load returns to the offered rate" "$(shop '(.attempts_end_per_s | numbers) < 1.1 * .offered_baseline_per_s')" "$(shop .)"
holds "and all of it is served" "$(shop '.goodput_end_per_s > 0.8 * .goodput_baseline_per_s')" "$(shop .)"
# If the host stalls, the delayed clients arrive in a burst, so only the retry storm is ruled out.
holds "no retry storm" '[.herd.evidence[].kind] | index("retry storm") == null' .herd.evidence

finish
