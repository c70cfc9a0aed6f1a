#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_one_way.sh: a one-way partition drops packets in one direction only.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2 c:n2
between one-way 14s "name: cut, at: 1s, for: 10s, partition: {simplex: {from: a, to: b}}" | kn apply -f - >/dev/null
check "a to b is blocked" wait_until 30 path_is_blocked a b
is "b to a is open" 20 "$(count_received b a)"
is "a to c is open" 20 "$(count_received a c)"
check "the partition heals" wait_until 30 path_is_open a b
check "the run finishes" wait_phase experiment/one-way Finished
finish
