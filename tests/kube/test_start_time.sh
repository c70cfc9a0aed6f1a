#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_start_time.sh: the faults start on both nodes at the time in the status: a datagram sent before it arrives, and one sent
# after it does not.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

# c sends to a on n1, and d to b on n2, so each path is handled by a different agent.
start_pods a:n1 b:n2 c:n2 d:n1
check "before the fault: c reaches a" wait_until 10 path_is_open c a
check "before the fault: d reaches b" wait_until 10 path_is_open d b
{
	experiment instant 14s
	cat <<-END
	  endpoints:
	    ab: {pods: {expressions: [{key: name, operator: In, values: [a, b]}]}}
	  faults:
	    - {name: cut, at: 4s, for: 6s, partition: {isolate: ab}}
	END
} | kn apply -f - >/dev/null
started()
{
	[ "$(status experiment/instant '.startAt // ""')" != "" ]
}
check "the agents agree on a start time" wait_until 20 started
"$kube_here/stream" 14 "${pid[c]}" "${ip[c]}" "${pid[a]}" "${ip[a]}" "${pid[d]}" "${ip[d]}" "${pid[b]}" "${ip[b]}" >"$work/lines"
begin=$(($(start_ns experiment/instant) + 4000000000))
for n in 1 2; do
	read -r before first last after sent lost <<<"$(sed -n "${n}p" "$work/lines")"
	diag "n$n: blocked $(((first - begin) / 1000)) us after the start time, open $(((after - begin) / 1000 - 6000000)) us after the end; $lost of $sent lost"
	# A datagram is in flight for some microseconds, longer on a busy host, so it may reach the hook after the start.
	check "n$n: datagrams sent before the start arrive" test "$first" -gt $((begin - 20000000))
	check "n$n: datagrams sent after the start are lost" test "$before" -lt $((begin + 1000000))
	check "n$n: none arrives until the fault ends" test "$last" -gt $((begin + 5990000000 - 20000000)) -a "$first" -gt 0
	check "n$n: datagrams sent after the end arrive" test "$after" -gt 0 -a "$last" -lt $((begin + 6001000000))
done
check "the run finishes" wait_phase experiment/instant Finished
finish
