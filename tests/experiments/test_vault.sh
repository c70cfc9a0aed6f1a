#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 360
# cpus: 0.5
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# The role probe follows three real Vault servers through a failover, and no secret is lost.
. "$(dirname "$0")/lib.sh"
PATH=$("$tap_root/tests/tools/conda" vault):$PATH || { echo "Bail out! Vault cannot be installed"; exit 1; }

run_experiment vault-leader-isolated cure=true
holds "the run completed" '.status == "complete"' .status
holds "the active server was isolated" 'any(.faults[]; .hits.dropped > 0)' .faults
holds "a standby took over" '.split_brain.resources[0].claims | map(.node) | unique | length >= 2' .split_brain
holds "they never both accepted writes" '.split_brain.level | . == "L0" or . == "L1"' .split_brain
holds "no acknowledged secret is lost" '.writes | .acked > 0 and .lost == 0' .writes
check "a standby names the active server" jq -e -s \
	'any(.type == "role" and .role == "follower" and (.leader // "" | test("^http://10\\.99\\.0\\.[123]:8200$")))' \
	"$run/events.jsonl"
finish
