#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1800
# cpus: 2
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Each example that has a cure passes with it. That takes ten minutes, so only `make test-all` runs this script.
# EXAMPLES="NAME..." selects some.
. "$(dirname "$0")/../experiments/lib.sh"

for name in ${EXAMPLES:-$("$CHAOS" examples --json | jq -r '.[] | select(.has_cure).name')}; do
	O=$O/cures run_experiment "$name" cure=true
	holds "$name passes with its cure" '.verdict == "pass"' .verdict_reasons
done
finish
