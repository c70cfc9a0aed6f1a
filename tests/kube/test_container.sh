#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_container.sh: packet faults on one container of a pod, and on one process in it. Other containers in the same network
# namespace are unaffected, whether or not the peer is on the same node.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

start_pods b:n1 c:n2
# Two containers that keep sending requests to b and c, and log a line for each response.
client_container()
{
	cat <<-END2
	    - name: $1
	      image: "$base_image"
	      imagePullPolicy: Never
	      command: [/bin/sh, -c, "echo $1 >/tmp/me; for a in ${ip[b]} ${ip[c]}; do while :; do printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 3 \$a 8080 | grep 404 >>/tmp/\$a; sleep 0.1; done & done; wait"]
	END2
}
kn apply -f - >/dev/null <<END2
apiVersion: v1
kind: Pod
metadata: {name: a, labels: {name: a}}
spec:
  nodeSelector: {kubernetes.io/hostname: n1}
  terminationGracePeriodSeconds: 0
  containers:
$(client_container app)
$(client_container proxy)
END2
pods_run a

# The root directory of each container of a, found through its PID 1 because the other processes are short-lived.
declare -A root=()
find_roots()
{
	local p

	for p in $(procs_of "$(kn get pod a -o jsonpath='{.metadata.uid}')"); do
		grep -qs '^NSpid:.*[[:space:]]1$' "/proc/$p/status" && [ -e "/proc/$p/root/tmp/me" ] && root[$(cat "/proc/$p/root/tmp/me")]=/proc/$p/root
	done
	[ ${#root[@]} = 2 ]
}
wait_until 30 find_roots # not in a subshell: it sets variables

# count_responses CONTAINER POD: the number of responses that CONTAINER has received from POD.
count_responses()
{
	wc -l <"${root[$1]}/tmp/${ip[$2]}"
}
# has_new_responses CONTAINER POD: whether at least 3 responses have arrived since the last call of `save_counts`.
declare -A saved=()
save_counts()
{
	local c p

	for c in app proxy; do
		for p in b c; do
			saved[$c$p]=$(count_responses $c $p)
		done
	done
}
has_new_responses()
{
	[ "$(count_responses "$1" "$2")" -ge $((saved[$1$2] + 3)) ]
}
all_respond()
{
	has_new_responses app b && has_new_responses app c && has_new_responses proxy b && has_new_responses proxy c
}
is_injected()
{
	[ "$(status "$1" '[.nodes[].pods[] | select(.phase == "Injected")] | length')" -gt 0 ]
}
wait_until 30 eval '[ -e "${root[proxy]}/tmp/${ip[c]}" ] && [ -e "${root[app]}/tmp/${ip[c]}" ]'
save_counts
check "both containers get responses from both pods" wait_until 60 all_respond

{
	experiment one 120s
	echo "  endpoints: {proxy: {pods: {name: a, container: proxy}}, others: {pods: {names: [$ns/b, $ns/c]}}}"
	echo "  faults: [{name: cut, at: 1s, for: 110s, partition: {halves: [proxy, others]}}]"
} | kn apply -f - >/dev/null
check "the fault hits packets" wait_until 60 is_injected experiment/one
save_counts
check "the container app gets responses from b and c" wait_until 60 eval 'has_new_responses app b && has_new_responses app c'
is "the container proxy gets none meanwhile" "${saved[proxyb]} ${saved[proxyc]}" "$(count_responses proxy b) $(count_responses proxy c)"
kn delete experiment one >/dev/null
check "traffic recovers after the deletion" wait_until 60 all_respond

{
	experiment both 20s
	echo "  endpoints: {one: {pods: {name: a, container: proxy}}, two: {pods: {name: b, process: httpd}}}"
	echo "  faults: [{name: cut, at: 1s, for: 10s, partition: {halves: [one, two]}}]"
} | kn apply -f - >/dev/null
check "containers on both sides are refused" wait_phase experiment/both Refused

{
	experiment typo 20s
	echo "  endpoints: {proxy: {pods: {name: a, container: porxy}}}"
	echo "  faults: [{name: cut, at: 1s, for: 10s, from: proxy, loss: 100%}]"
} | kn apply -f - >/dev/null
reports_typo()
{
	[[ $(status experiment/typo .message) == *'no container `porxy` runs in the pod that matches; did you mean `proxy`?' ]]
}
check "an unknown container is reported in the status, with a suggestion" wait_until 30 reports_typo
is "the status reason is Waiting" Waiting "$(status experiment/typo .reason)"
check "an Event reports it too" wait_until 10 eval 'kn get events --field-selector involvedObject.name=typo | grep -q porxy'

{
	experiment process 120s
	echo "  endpoints: {server: {pods: {name: c, process: httpd}}}"
	echo "  faults: [{name: cut, at: 1s, for: 110s, from: server, loss: 100%}]"
} | kn apply -f - >/dev/null
check "a fault on a process hits packets" wait_until 60 is_injected experiment/process
save_counts
check "b is not affected" wait_until 60 eval 'has_new_responses app b && has_new_responses proxy b'
is "packets from the process httpd in c are lost" "${saved[appc]} ${saved[proxyc]}" "$(count_responses app c) $(count_responses proxy c)"
check "packets from the kernel in c are not" test "$(rtt b c)" -lt 1000
kn delete experiment process >/dev/null

{
	experiment probed 12s
	echo "  endpoints: {server: {pods: {names: [$ns/b, $ns/c], container: c}}}"
	echo "  faults: [{name: slow, at: 2s, for: 5s, from: server, delay: 50ms}]"
	echo '  observe: {probes: [{name: up, endpoints: [server], timeout: 4s, http: "http://${ip}:8080/etc/passwd"}]}'
} | kn apply -f - >/dev/null
check "a run on a container of several pods ends" kn wait experiment/probed --for=condition=Complete --timeout=90s
is "the status has found both pods" Recovered,Recovered "$(status experiment/probed '[.nodes[].pods[].phase] | join(",")')"
is "a probe of the container's own server is under the fault" pass "$(status experiment/probed .verdict)"
finish
