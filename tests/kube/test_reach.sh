#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# test_reach.sh: the probes and clients of a hostile user reach only what that user's pod can reach: not the node's loopback, a
# cloud metadata service, or the agent's files.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

metadata=169.254.169.254
on_node()
{
	"$cluster" on "$KUBE_DIR" n1 "$@"
}
cleanup()
{
	on_node iptables -D INPUT -i pods0 -d "$metadata" -j REJECT
	on_node ip addr del "$metadata"/32 dev lo
} 2>/dev/null
# As on cloud hosts, the node may query the metadata service, and its pods may not.
on_node ip addr add $metadata/32 dev lo
on_node iptables -I INPUT -i pods0 -d "$metadata" -j REJECT

start_pods a:n1
pod host n1 | sed 's/^spec:/&\n  hostNetwork: true/; s/"8080"/"18080"/' | kn apply -f - >/dev/null
check "a hostNetwork pod is ready" ready_pods host

urls="http://127.0.0.1:10249/healthz http://$metadata:9797/healthz http://127.0.0.1:18080/etc/passwd"
for url in $urls; do
	check "the node reaches $url" on_node curl -sf -m 5 -o /dev/null "$url"
done
{
	experiment reach 8s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  observe:"
	echo "    probes:"
	echo "      - {name: own, endpoints: [a], http: 'http://127.0.0.1:8080/etc/passwd', successes: 1}"
	i=0
	for url in $urls; do
		i=$((i + 1))
		echo "      - {name: node$i, endpoints: [a], http: '$url', successes: 1}"
	done
	echo "  expect: ['probes[own].verdict == pass', 'probes[node1].verdict == fail', 'probes[node2].verdict == fail', 'probes[node3].verdict == fail']"
} | kn apply -f - >/dev/null
check "a probe reaches the pod's loopback, but nothing that only the node can reach" \
	kn wait experiment/reach --for=condition=Passed --timeout=90s

# refused NAME PATTERN: the object on stdin is refused with a message that matches PATTERN, or the admission policy
# rejects it. admission_rows.sh gives such objects to an agent too.
refused()
{
	if ! kn apply -f - >"$work/$1" 2>&1; then
		like "$1 is rejected" "netchaos-experiment-fields' denied" "$(<"$work/$1")"
		return
	fi
	check "$1 is refused" wait_phase "experiment/$1" Refused 30
	like "$1: the status gives the reason" "$2" "$(status "experiment/$1" .message)"
}
{
	experiment host-network 8s
	echo "  endpoints: {host: {pods: {name: host}}}"
	echo "  observe: {probes: [{name: p, endpoints: [host], http: 'http://127.0.0.1:10249/healthz'}]}"
} | refused host-network hostNetwork
{
	experiment no-endpoint 8s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  observe: {probes: [{name: p, http: 'http://127.0.0.1:10249/healthz'}]}"
} | refused no-endpoint 'the probe would run in the node'
{
	experiment file 8s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  observe: {probes: [{name: p, endpoints: [a], http: 'file:///var/run/secrets/kubernetes.io/serviceaccount/token'}]}"
} | refused file 'is not a valid URL'
token=/var/run/secrets/kubernetes.io/serviceaccount/token
{
	experiment token 8s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  observe: {roles: [{resource: r, system: patroni, endpoints: [a], port: 8080, user: u, password: {file: $token}}]}"
} | refused token 'expected secretKeyRef'
{
	experiment command 8s
	echo "  endpoints: {a: {pods: {name: a}}}"
	echo "  systems: [{name: s, command: 'cat $token', leader: x}]"
	echo "  observe: {roles: [{resource: r, system: s, endpoints: [a]}]}"
} | refused command 'would run as root'

# The only pod that no fault selects uses hostNetwork, so it must not send the StatusCheck.
kn apply -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata: {name: check}
spec:
  entry: both
  templates:
    - {name: both, templateType: Parallel, deadline: 60s, children: [health, slow]}
    - name: health
      templateType: StatusCheck
      deadline: 60s
      abortWithStatusCheck: true
      statusCheck: {mode: Continuous, type: HTTP, intervalSeconds: 1, http: {url: "http://127.0.0.1:18080/etc/passwd", criteria: {statusCode: "200"}}}
    - name: slow
      templateType: NetworkChaos
      deadline: 60s
      networkChaos: {action: delay, mode: all, selector: {labelSelectors: {name: a}}, delay: {latency: 1ms}}
END
check "a StatusCheck is not sent from the node" wait_phase workflow/check Refused 30
like "the status gives the reason" 'a StatusCheck needs a pod' "$(status workflow/check .message)"
finish
