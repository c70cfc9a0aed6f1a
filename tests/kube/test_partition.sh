#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# test_partition.sh: a partition between two pods on two nodes, for IPv4, IPv6 and through a Service. Other pods and the
# kubelet's probes are unaffected. It heals on schedule, and the status reports its hits.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

# probed NAME NODE: a pod with a liveness probe every second; a single failure restarts it.
probed()
{
	pod "$1" "$2" "app=$1"
	echo "      livenessProbe: {httpGet: {path: /etc/passwd, port: 8080}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 1}"
}

{
	probed a n1
	pod b n2 app=b
	pod c n1
	pod d n2
} | kn apply -f - >/dev/null
kn create service clusterip b --tcp=80:8080 >/dev/null
pods_run a b c d
service=$(kn get service b -o jsonpath='{.spec.clusterIP}')
check "before the fault: a reaches b" wait_until 10 path_is_open a b
check "before the fault: a reaches the Service" wait_until 20 http a "$service"

{
	experiment cut 44s
	cat <<-END
	  endpoints:
	    a: {pods: {name: a}}
	    b: {pods: {labels: {app: b}}}
	  faults:
	    - {name: cut, at: 2s, for: 36s, partition: {halves: [a, b]}}
	END
} | kn apply -f - >/dev/null
check "a to b is blocked" wait_until 30 path_is_blocked a b
is "b to a is blocked" 0 "$(count_received b a)"
is "a to b is blocked over IPv6" 0 "$(count_received6 a b)"
is "b to a is blocked over IPv6" 0 "$(count_received6 b a)"
is "a to c is open" 20 "$(count_received a c)"
is "a to d is open" 20 "$(count_received a d)"
is "c to b is open" 20 "$(count_received c b)"
check "a cannot reach b through the Service" eval '! http a "$service"'
check "c reaches b through the Service" wait_until 6 http c "$service"
is "the phase is Running" Running "$(status experiment/cut .phase)"
check "the partition heals" wait_until 60 path_is_open a b
is "the reverse path is healed too" 20 "$(count_received b a)"
check "kubectl wait --for=condition=Finished" kn wait experiment/cut --for=condition=Finished --timeout=60s
is "the final phase is Finished" Finished "$(status experiment/cut .phase)"
check "packets were dropped ($(hits experiment/cut))" test "$(hits experiment/cut)" -gt 0
is "two nodes took part" "n1 n2" "$(status experiment/cut '.nodes | keys | join(" ")')"
collected()
{
	kn get result cut-chaos -o json | jq -e '.data["summary.json"] and .binaryData["report.html.gz"]'
}
check "both nodes' records are merged into one report" wait_until 60 collected
is "the kubelet's probes were not blocked: a was not restarted" 0 "$(kn get pod a -o jsonpath='{.status.containerStatuses[0].restartCount}')"
finish
