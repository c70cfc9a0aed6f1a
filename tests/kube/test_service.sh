#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_service.sh: clients reach the pods behind a Service through its ClusterIP, which kube-proxy translates, or through the
# addresses of a headless Service. kube-proxy runs in iptables mode on one client's node and in nftables mode on the other's.
# Faults on these pods, or on the Service by name or address, affect the clients, and also cover pods that are created later.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

start_pods a:n1 z:n2
{ pod b n1 app=web; pod c n2 app=web; } | kn apply -f - >/dev/null
pods_run b c
kn apply -f - >/dev/null <<'END2'
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: web, port: 80, targetPort: 8080}, {name: grpc, port: 50051}]}
---
apiVersion: v1
kind: Service
metadata: {name: direct}
spec: {clusterIP: None, selector: {app: web}, ports: [{port: 8080}]}
END2
vip=$(kn get service web -o jsonpath='{.spec.clusterIP}')
k annotate namespace "$ns" netchaos.dev/allow-networks="web.$ns.svc,direct.$ns.svc,0.0.0.0/0" >/dev/null

# count_responses ADDRESS[:PORT]: how many of 12 concurrent requests, 6 per client, get a response. Each uses a new connection, so that
# both pods receive some.
count_responses()
{
	local client pids=() n=0

	for client in {a,z}{1..6}; do
		http "${client%?}" "$1" &
		pids+=($!)
	done
	for i in "${pids[@]}"; do
		! wait "$i" || n=$((n + 1))
	done
	echo "$n"
}
all_respond()
{
	[ "$(count_responses "$1")" = 12 ]
}
none_responds()
{
	[ "$(count_responses "$1")" = 0 ]
}
check "the Service responds" wait_until 60 all_respond "$vip"

# delayed_once ADDRESS[:PORT] [TENTHS]: whether each of 12 handshakes, 6 per client, takes one delay of 500 ms.
delayed_once()
{
	local client times

	times=$(for client in {a,z}{1..6}; do
		nsenter --net="/proc/${pid[${client%?}]}/ns/net" curl -s -o /dev/null -m 9 -w '%{time_connect}\n' "http://$1/" &
	done)
	echo "$times"
	[ "$(grep -c "^0\.[${2:-5-9}]" <<<"$times")" = 12 ]
}
# In IPVS mode, which this kernel may lack, the ClusterIP is an address of each node.
cleanup()
{
	"$cluster" on "$KUBE_DIR" n1 ip link del kube-ipvs0
}
"$cluster" on "$KUBE_DIR" n1 sh -c "ip link add kube-ipvs0 type bridge && ip addr add $vip/32 dev kube-ipvs0" || fail kube-ipvs0
# A port among those of the clients.
for p in b c; do
	nsenter --net="/proc/${pid[$p]}/ns/net" busybox httpd -f -p 50051 -h "$work" &
	watchers+=($!)
done
clients='[{pods: {name: a}}, {pods: {name: z}}]'
for edge in 'from: s, to: a' 'from: a, to: s' 'from: s' 'from: a' 'to: a'; do
	{
		experiment slow 300s
		echo "  endpoints: {a: $clients, s: {pods: {labels: {app: web}}}}"
		echo "  faults: [{name: slow, at: 1s, for: 290s, $edge, delay: 500ms}]"
	} | kn apply -f - >/dev/null
	check "$edge: the delay applies once through the ClusterIP" wait_until 40 delayed_once "$vip"
	check_twice "$edge: also on port 50051" delayed_once "$vip:50051"
	check_twice "$edge: and to the address of a pod" delayed_once "${ip[b]}:8080"
	kn delete experiment slow >/dev/null
done

# A later step gives the servers hooks too, which must not change what the first step does.
for spec in 'delay: {latency: 250ms}, direction: both' 'delay: {latency: 500ms}, externalTargets: [0.0.0.0/0]'{,', target: {mode: all, selector: {labelSelectors: {name: z}}}'}; do
	kn apply -f - >/dev/null <<-END
	apiVersion: chaos-mesh.org/v1alpha1
	kind: Workflow
	metadata: {name: slow}
	spec:
	  entry: all
	  templates:
	    - {name: all, templateType: Serial, children: [first, later]}
	    - {name: first, templateType: NetworkChaos, deadline: 290s, networkChaos: {action: delay, mode: all, selector: {pods: {$ns: [a, z]}}, $spec}}
	    - {name: later, templateType: NetworkChaos, deadline: 1s, networkChaos: {action: partition, mode: all, selector: {labelSelectors: {app: web}}}}
	END
	wait_phase workflow/slow Running
	check "$spec: it applies once although a later step selects the servers" wait_until 40 delayed_once "$vip" '5-6'
	kn delete workflow slow >/dev/null
done

kn apply -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: HTTPChaos
metadata: {name: abort}
spec: {mode: all, selector: {labelSelectors: {app: web}}, target: Request, port: 8080, abort: true, duration: 10s}
END
check "an HTTPChaos aborts the requests to the ClusterIP" wait_until 60 none_responds "$vip"
check "it passes although its pods send no requests" wait_until 60 verdict_is httpchaos/abort pass

# cut NAME ENDPOINT: partition the clients from ENDPOINT.
cut()
{
	{
		experiment "$1" 300s
		echo "  endpoints: {a: $clients, s: $2}"
		echo "  faults: [{name: cut, at: 1s, for: 290s, partition: {halves: [a, s]}}]"
	} | kn apply -f - >/dev/null
}
cut pods "{pods: {labels: {app: web}}}"
check "a partition from the pods blocks the ClusterIP" wait_until 60 none_responds "$vip"
pod d n2 app=web | kn apply -f - >/dev/null
ready_pods d && cache_pod_info d
check "a pod created later is blocked too" wait_until 60 none_responds "${ip[d]}:8080"
kn delete experiment pods >/dev/null
check "traffic recovers after the deletion" wait_until 60 all_respond "$vip"
check "also to the later pod" wait_until 60 all_respond "${ip[d]}:8080"

cut name "{host: web}"
check "a partition from the Service's name blocks the ClusterIP" wait_until 60 none_responds "$vip"
kn delete experiment name >/dev/null
check "traffic recovers after the deletion" wait_until 60 all_respond "$vip"

cut headless "{host: direct}"
check "a partition from a headless Service blocks its pods' addresses" wait_until 60 none_responds "${ip[c]}:8080"
kn delete pod b --wait=false >/dev/null
pod e n1 app=web | kn apply -f - >/dev/null
ready_pods e && cache_pod_info e
check "a replacement pod is blocked too" wait_until 60 none_responds "${ip[e]}:8080"
kn delete experiment headless >/dev/null
check "traffic recovers after the deletion" wait_until 60 all_respond "${ip[e]}:8080"

kn apply -f - >/dev/null <<END2
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: external}
spec: {action: loss, mode: all, selector: {expressionSelectors: [{key: name, operator: In, values: [a, z]}]}, loss: {loss: "100"}, externalTargets: ["$vip"]}
END2
check "a ClusterIP in externalTargets is blocked" wait_until 60 none_responds "$vip"
finish
