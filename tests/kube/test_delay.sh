#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# test_delay.sh: with a target, only packets to that target are delayed; without one, all that the pod sends. No packet is
# delayed twice, although both nodes have agents.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2 c:n2
before=$(rtt a b)
between targeted 20s "name: slow, at: 1s, for: 16s, from: a, to: b, delay: 200ms" | kn apply -f - >/dev/null
check "a to b is delayed" wait_until 30 slow a b 200
t=$(rtt a b)
check "the delay applies once, not on both nodes (RTT $before ms before, $t ms now)" test "${t:-999}" -lt 400
t=$(rtt a c)
check "a to c is unaffected ($t ms)" test "${t:-999}" -lt 200
check "the delay ends" wait_until 30 eval '[ "$(rtt a b 1)" -lt 200 ]'
check "the run finishes" wait_phase experiment/targeted Finished
{
	experiment all 20s
	cat <<-END
	  endpoints:
	    a: {pods: {name: a}}
	  faults:
	    - {name: slow, at: 1s, for: 16s, from: a, delay: 200ms}
	END
} | kn apply -f - >/dev/null
check "without a target: a to b is delayed" wait_until 30 slow a b 200
check "a to c is delayed too" slow a c 200
t=$(rtt b c)
check "b to c is unaffected ($t ms)" test "${t:-999}" -lt 200
check "the second run finishes" wait_phase experiment/all Finished
check "packets were hit ($(hits experiment/all))" test "$(hits experiment/all)" -gt 0
finish
