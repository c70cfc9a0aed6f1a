#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 0.4
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Under a partition, Redis violates the semantics of a register, compare-and-set, a lock and a counter. A partitioned
# replica keeps serving reads (as documented), and two masters accept writes that one of them will lose (Jepsen). The
# checkers must find this, and give a witness of a few operations from during or after the partition.
. "$(dirname "$0")/lib.sh"

c='.checks[] | select(.name == '

run_experiment redis-stale-register
is "its expectation fails" 1 "$status"
sanity_checks
holds "the register is violated" "$c\"register\") | .verdict == \"fail\" and .violations > 0" .checks
holds "the witness is short, and ends with a read at the partitioned replica" \
	"$c\"register\") | .witness | length <= 4 and (.[-1] | .op == \"read\" and .node == \"n2\")" .checks
holds "the violation is described" "$c\"register\") | .words | test(\"read of register/[0-4] by client 1 on node n2 at .* returned\")" .checks
holds "and is among the findings" '.findings | any(test("Check register failed"))' .findings
holds "the servers converge after the heal" "$c\"register-final\") | .verdict == \"pass\"" .checks
check "the report has it" grep -qF '"witness":[{' "$run/report.html"

run_experiment redis-lost-update
is "its expectations fail" 1 "$status"
sanity_checks
for name in cas lock lock-tokens queue counter; do
	holds "$name is violated, with a witness of at most 8 operations" \
		"$c\"$name\") | .verdict == \"fail\" and (.witness | length >= 1 and length <= 8)" .checks
done
holds "two clients held the lock at once" \
	"$c\"lock\") | .words | test(\"two clients held lock at the same time\")" .checks

finish
