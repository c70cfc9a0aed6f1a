#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 2
# retry: it bounds the burstiness of 600 clients, which a stall of the host changes
#
# The shipped reconnect flood with three retry policies, which the kernel's counters for the service must distinguish.
# Earlier measurements with 600 such clients and a 10 s partition (as in
# tests/unit/judge/analysis/test_herd_calibration.c):
#
#              amplification  PBR at the heal  Fano   R(3 s)
#   immediate       5.4            10.2        49      0.01
#   fixed 2 s       1.8             7.2        31      0.76
#   full jitter     2.7             1.8         0.84   0.10
#
# The bounds here lie between those values, with a margin for a busy host, which spreads the clients out.
. "$(dirname "$0")/../experiments/lib.sh"

# syn_metric MEMBER: prints a member of the SYN metrics for the server.
syn_metric()
{
	jq ".herd.metrics[] | select(.metric == \"syn\" and .service == \"server:80\") | .$1" "$run/summary.json"
}

# policy NAME [KEY=VALUE]: runs the experiment, and sets amplification_NAME, pbr_NAME and fano_NAME.
policy()
{
	run_experiment reconnect-flood "${@:2}"
	sanity_checks
	diag "$1: $(jq -c '.herd.metrics[] | select(.service == "server:80" and .metric == "syn")' "$run/summary.json")"
	declare -g "amplification_$1=$(syn_metric amplification)" "pbr_$1=$(syn_metric recovery_pbr)" "fano_$1=$(syn_metric fano)"
}

# check_greater NAME A B: checks that the number A is greater than B.
check_greater()
{
	check "$1 ($2 > $3)" jq -en "($2 | numbers) > ($3 | numbers)"
}

policy fixed
is "fixed: its expectation fails" 1 "$status"
holds "fixed: a reconnect flood" '.herd.kind == "reconnect flood"' .herd.kind
holds "fixed: synchronized every 3 s" '.herd.metrics | any(.service == "server:80" and .metric == "syn" and
	.synchrony_period_s > 2.8 and .synchrony_period_s < 3.5 and .synchrony_r > 0.4)' .herd.metrics
holds "fixed: the findings report it" \
	'.findings | any(test("^Reconnect flood")) and any(test("arrived in synchronized bursts.*the clients retry"))' .findings

policy immediate 'retry={policy: immediate, attempts: 1000}'
holds "immediate: a reconnect flood" '.herd.kind == "reconnect flood"' .herd.kind
holds "immediate: not synchronized every 3 s" '.herd.metrics | all(.service != "server:80" or .metric != "syn" or
	.synchrony_period_s == null or .synchrony_period_s < 2)' .herd.metrics

policy jitter cure=true
is "full jitter: the expectations hold" 0 "$status"
holds "full jitter: no flood" '.herd.kind != "reconnect flood"' .herd.kind
holds "full jitter: no period" '.herd.metrics | all(.service != "server:80" or .synchrony_period_s == null)' .herd.metrics

# shellcheck disable=SC2154 # set by policy
{
	check_greater "amplification: immediate above full jitter" "$amplification_immediate" "1.4 * $amplification_jitter"
	check_greater "amplification: full jitter above fixed" "$amplification_jitter" "1.05 * $amplification_fixed"
	check_greater "peak at the heal: immediate is a flood" "$pbr_immediate" 3.5
	check_greater "peak at the heal: fixed is a flood" "$pbr_fixed" 3.5
	check_greater "peak at the heal: full jitter's is less than half of immediate's" "$pbr_immediate" "2 * $pbr_jitter"
	check_greater "peak at the heal: full jitter's is less than half of fixed's" "$pbr_fixed" "2 * $pbr_jitter"
	check_greater "Fano factor: immediate is far from Poisson" "$fano_immediate" 8
	check_greater "Fano factor: fixed is far from Poisson" "$fano_fixed" 8
	check_greater "Fano factor: full jitter is near Poisson" 4 "$fano_jitter"
}

finish
