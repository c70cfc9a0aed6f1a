#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# suite.sh [PROGRAM...]: what matrix.sh runs in one VM: the BPF tests with crafted packets, inside.sh and faults.sh.
# WITH_CLOCK adds clock.sh; WITH_COEXIST adds ipvs.sh, nodes.sh, vpn.sh and the kernel-dependent parts of coexist_*.sh.
# Each program's output is between `== PROGRAM` and `== status N SECONDS`, and kernel warnings follow `== kernel`.
cd "$(dirname "$0")/../.." || exit
export CMOCKA_MESSAGE_OUTPUT=TAP

# Statistics that were verified once are the same on every kernel. What the verifier accepts, and what helpers do to
# packets, is not.
kernel_dependent=(abi complexity owner record)
# These load the same programs, so one process runs them all.
together=(devices parse replies dns effects delay window)
if [ $# -eq 0 ]; then
	set -- "${kernel_dependent[@]/#/$O/tests/bpf/test_}" tests/vm/inside.sh tests/vm/faults.sh \
		${WITH_CLOCK:+tests/vm/clock.sh} \
		${WITH_COEXIST:+tests/netns/coexist_qdiscs.sh tests/netns/coexist_runs.sh tests/netns/vpn.sh tests/vm/ipvs.sh tests/vm/nodes.sh}
	timeout --kill-after=5 1200 "$O/tests/vm/crafted" "${together[@]}" 2>&1 </dev/null || echo "== status $? 0"
fi
# The doctor loads programs, which under emulation takes as long as ten faults.
DOCTOR=$("$CHAOS" doctor --json)
export DOCTOR
for program; do
	echo "== $program"
	began=$SECONDS
	timeout --kill-after=5 400 "$program" 2>&1 </dev/null
	echo "== status $? $((SECONDS - began))"
done
echo "== kernel"
# Kernel warnings from the time that the tests ran.
dmesg | grep -E 'BUG:|WARNING:|Oops|Call Trace|general protection|refcount_t|leaked|stall'
echo "== end"
