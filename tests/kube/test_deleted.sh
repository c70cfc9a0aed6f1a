#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_deleted.sh: deleting an object during its run ends its faults at once and leaves nothing behind. Also tests pause and
# resume.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2
between gone 100s "name: cut, at: 1s, for: 90s, partition: {halves: [a, b]}" | kn apply -f - >/dev/null
check "the partition is active" wait_until 30 path_is_blocked a b
kn annotate experiment gone netchaos.dev/pause=true >/dev/null
check "pausing heals the partition" wait_until 20 path_is_open a b
check "the phase is Paused" wait_phase experiment/gone Paused 20
kn annotate experiment gone netchaos.dev/pause- >/dev/null
check "resuming restores the partition" wait_until 20 path_is_blocked a b
check "the deletion does not block" kn delete experiment gone --timeout=10s
check "the deletion heals the partition" wait_until 20 path_is_open a b
is "the reverse path is healed too" 20 "$(count_received b a)"
children()
{
	local uid

	for uid in $(k -n netchaos get pods -o jsonpath='{.items[*].metadata.uid}'); do
		procs_of "$uid"
	done | while read -r p; do
		tr '\0' ' ' <"/proc/$p/cmdline" 2>/dev/null | grep -o -- ' --members .*'
	done
}
check "no child process is left" wait_until 20 eval '[ -z "$(children)" ]'
no_records()
{
	local names

	names=$(kn get results -l netchaos.dev/run -o name) && [ -z "$names" ]
}
check "no Result is left" wait_until 20 no_records
finish
