#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# cpus: 0.5
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Three real Consul servers whose leader is isolated lose no write, and their consistent reads stay linearizable.
. "$(dirname "$0")/lib.sh"
PATH=$("$tap_root/tests/tools/conda" consul):$PATH || { echo "Bail out! Consul cannot be installed"; exit 1; }

run_experiment consul-leader-isolated cure=true
holds "the run completed" '.status == "complete"' .status
holds "the leader was isolated" 'any(.faults[]; .hits.dropped > 0)' .faults
# shellcheck disable=SC2016
holds "another server took over, in a higher term" '.split_brain.resources[0] | .same_epoch == false and
	(.claims | sort_by(.from_s) | first as $old | any(.node != $old.node and .epoch > $old.epoch))' .split_brain
holds "no acknowledged write is lost, and none that failed is there" \
	'.writes | .acked > 0 and .lost == 0 and .failed_present == 0' .writes
holds "compare-and-set is linearizable" '.checks[] | select(.name == "cas").verdict == "pass"' .checks
holds "the consistency mode is recorded" \
	'[.settings[] | select(.name == "consistency") | "\(.workload) \(.value) \(.source)"] | unique ==
	 ["cas consistent file", "set default driver"]' .settings
finish
