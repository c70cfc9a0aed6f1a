#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# suite.sh [PROGRAM...]: what matrix.sh runs in one machine: the BPF programs on crafted packets, inside.sh and faults.sh;
# with WITH_CLOCK set, also clock.sh; with WITH_COEXIST set, also ipvs.sh, and coexist_*.sh as far as they depend on the kernel.
# The output of each stands between `== PROGRAM` and `== status N SECONDS`, what the kernel said behind `== kernel`.
cd "$(dirname "$0")/../.." || exit
export CMOCKA_MESSAGE_OUTPUT=TAP

# Statistics of what the verifier has proved once are the same on every kernel; what it proves, and what helpers do to
# packets, is not.
kernel_dependent=(abi complexity owner record)
# These load the same programs: once for all, or each by itself if that does not work.
together=(devices parse replies dns effects delay window)
if [ $# -eq 0 ]; then
	set -- "${kernel_dependent[@]/#/$O/tests/bpf/test_}" tests/vm/inside.sh tests/vm/faults.sh \
		${WITH_CLOCK:+tests/vm/clock.sh} \
		${WITH_COEXIST:+tests/netns/coexist_qdiscs.sh tests/netns/coexist_runs.sh tests/vm/ipvs.sh}
	timeout --kill-after=5 1200 "$O/tests/vm/crafted" "${together[@]}" 2>&1 </dev/null ||
		set -- "${together[@]/#/$O/tests/bpf/test_}" "$@"
fi
# Programs are loaded for this: under emulation it takes as long as ten faults.
DOCTOR=$("$CHAOS" doctor --json)
export DOCTOR
for program; do
	echo "== $program"
	began=$SECONDS
	timeout --kill-after=5 400 "$program" 2>&1 </dev/null
	echo "== status $? $((SECONDS - began))"
done
echo "== kernel"
# What the kernel complained about while it ran them.
dmesg | grep -E 'BUG:|WARNING:|Oops|Call Trace|general protection|refcount_t|leaked|stall'
echo "== end"
