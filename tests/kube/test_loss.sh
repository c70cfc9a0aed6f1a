#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_loss.sh: half of the packets from one pod to another are lost. The loss applies once, not on both nodes.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2
{
	between loss 16s "name: loss, at: 1s, for: 13s, from: a, to: b, loss: 50%"
	echo "  seed: 7"
} | kn apply -f - >/dev/null
some_lost()
{
	[ "$(count_received a b 20)" -lt 20 ]
}
check "some packets are lost" wait_until 30 some_lost
n=$(count_received a b 400)
# Expect 200, with a standard deviation of 10. It would be 100 if both nodes applied the loss.
check "half of 400 arrive ($n)" test "$n" -ge 150 -a "$n" -le 250
is "the reverse path has no loss" 20 "$(count_received b a)"
check "the run finishes" wait_phase experiment/loss Finished
is "all packets arrive afterwards" 20 "$(count_received a b)"
finish
