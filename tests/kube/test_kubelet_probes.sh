#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_kubelet_probes.sh: a fault that selects the node's address also blocks the kubelet's probes, so the pod is restarted.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

{
	pod a n1
	echo "      livenessProbe: {httpGet: {path: /etc/passwd, port: 8080}, periodSeconds: 1, timeoutSeconds: 1, failureThreshold: 1}"
} | kn apply -f - >/dev/null
pods_run a
restarts()
{
	kn get pod a -o jsonpath='{.status.containerStatuses[0].restartCount}'
}
# Nothing is to happen in this time, in which the kubelet probes several times.
sleep 5
is "the pod is not restarted before the fault" 0 "$(restarts)"
k annotate namespace "$ns" netchaos.dev/allow-networks=10.66.1.1 >/dev/null
{
	experiment probed 60s
	echo "  endpoints: {a: {pods: {name: a}}, kubelet: {cidr: 10.66.1.1/32}}"
	echo "  faults: [{at: 1s, for: 50s, partition: {halves: [a, kubelet]}}]"
} | kn apply -f - >/dev/null
check "its liveness probe fails and the kubelet restarts it" wait_until 50 eval '[ "$(restarts)" -gt 0 ]'
check "packets were dropped" eval '[ "$(hits experiment/probed)" -gt 0 ]'
kn annotate experiment probed netchaos.dev/stop=true >/dev/null
check "the phase is Stopped" wait_phase experiment/probed Stopped 30
finish
