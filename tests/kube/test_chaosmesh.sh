#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_chaosmesh.sh: a table of Chaos Mesh manifests and their effect on packets between pods. Deleting each object removes its
# fault.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

{
	pod w1 n1 app=web
	pod w2 n2 app=web
	pod w3 n1 app=web
	pod db n2 app=db
} | kn apply -f - >/dev/null
pods_run w1 w2 w3 db

web='selector: {labelSelectors: {app: web}}'
db='selector: {labelSelectors: {app: db}}'

# cuts N: exactly N paths between the web pods are blocked, and none to or from the database.
cuts()
{
	[ "$(count_blocked_paths w1 w2 w3)" = "$1" ] && path_is_open w1 db && path_is_open db w2
}
# arrives FROM TO LOW HIGH: between LOW and HIGH of 100 datagrams arrive.
arrives()
{
	local n

	n=$(count_received "$1" "$2" 100)
	[ "$n" -ge "$3" ] && [ "$n" -le "$4" ]
}

# apply KIND SPEC: create an object named `row`.
apply()
{
	kn apply -f - >/dev/null <<-END
	apiVersion: chaos-mesh.org/v1alpha1
	kind: $1
	metadata: {name: row}
	spec: {$2}
	END
}

# is_healthy: none of the faults below is active.
is_healthy()
{
	cuts 0 && path_is_open db w1 && arrives w1 db 100 100 &&
		[ "$(rtt w1 w2)" -lt 50 ] && [ "$(rtt w1 db)" -lt 50 ] && [ "$(http_status /api/x)" = 404 ] &&
		[ "$(dns_rcode kubernetes.default.svc.cluster.local)" != SERVFAIL ]
}

# row WHAT KIND SPEC SEEN: the command SEEN succeeds once this object is injected, and its deletion heals everything.
# SEEN has timeouts of a second, and bounds on round trips, which a stall of the host can exceed.
row()
{
	apply "$2" "$3"
	kn wait "${2,,}/row" --for=condition=AllInjected --timeout=60s >/dev/null
	check_twice "$1" eval "$4"
	kn delete "${2,,}" row --timeout=60s >/dev/null
	check "$1: ends on deletion" wait_until 20 is_healthy
}

# http_status PATH: the HTTP status that w1 gets from the db pod's web server, or 000 if there is no response.
http_status()
{
	nsenter --net="/proc/${pid[w1]}/ns/net" curl -s -o /dev/null -m 1 -w '%{http_code}' "http://${ip[db]}:8080$1"
}
# dns_rcode NAME: the DNS response code that w1 gets for NAME.
dns_rcode()
{
	nsenter --net="/proc/${pid[w1]}/ns/net" dig +time=2 +tries=1 "@${dns:?}" "$1" | sed -n 's/.*status: \([A-Z]*\).*/\1/p'
}
dns=$(sed -n 's/^dns=//p' "$kube_here/cluster")

row "one to all, same labels: one pod is isolated from the other two" NetworkChaos \
	"action: partition, mode: one, $web, direction: both, target: {mode: all, $web}" 'cuts 4'
row "one to one, same labels: two different pods are selected" NetworkChaos \
	"action: partition, mode: one, $web, direction: both, target: {mode: one, $web}" 'cuts 2'
row "all to all: every pod is isolated from every other" NetworkChaos "action: partition, mode: all, $web, target: {mode: all, $web}" 'cuts 6'
row "a one-way partition" NetworkChaos "action: partition, mode: all, $web, direction: from, target: {mode: all, $db}" \
	'path_is_blocked db w1 && path_is_open w1 db'
row "a delay among the same pods" NetworkChaos "action: delay, mode: all, $web, target: {mode: all, $web}, delay: {latency: 100ms}" \
	'slow w1 w2 200 && ! slow w1 db 100'
row "netem: a delay and a loss" NetworkChaos \
	"action: netem, mode: all, $web, target: {mode: all, $db}, delay: {latency: 100ms}, loss: {loss: '50', correlation: '0'}" \
	'[ "$(rtt w2 db 20)" -ge 100 ] && arrives w1 db 25 75'
row "bandwidth, with a peak rate" NetworkChaos \
	"action: bandwidth, mode: all, $web, target: {mode: all, $db}, bandwidth: {rate: 1kbps, limit: 100, buffer: 1, peakrate: 8000, minburst: 1}" \
	'slow w1 db 50 && ! slow w1 w2 50'
row "pod-failure: connections are refused" PodChaos "action: pod-failure, mode: all, $db" '[ "$(http_status /)" = 000 ]'
row "some HTTP requests are aborted" HTTPChaos "target: Request, port: 8080, path: /api/*, abort: true, mode: all, $db" \
	'[ "$(http_status /api/x)" = 000 ] && [ "$(http_status /x)" = 404 ]'
row "DNS lookups of matching names fail" DNSChaos "action: error, patterns: ['kubernetes.*'], mode: all, $web" \
	'[ "$(dns_rcode kubernetes.default.svc.cluster.local)" = SERVFAIL ] && [ "$(dns_rcode db.example.org)" != SERVFAIL ]'
row "a pattern for the search domains matches the name itself too" DNSChaos "action: error, patterns: ['db.example.org.*'], mode: all, $web" \
	'[ "$(dns_rcode db.example.org)" = SERVFAIL ] && [ "$(dns_rcode db.example.or)" != SERVFAIL ] && [ "$(dns_rcode db.example.orgs)" != SERVFAIL ]'

apply NetworkChaos "action: partition, duration: 5s, mode: all, selector: {labelSelectors: {app: future}}"
check "a fault that finds no pod for its whole duration will never start" wait_phase networkchaos/row Refused
kn delete networkchaos row >/dev/null

pod live n1 app=live | sed '$a\      livenessProbe: {httpGet: {port: 8080, path: /bin/sh}, periodSeconds: 1, failureThreshold: 2}\
      readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, failureThreshold: 1}' | kn apply -f - >/dev/null
pods_run live
live_status()
{
	kn get pod live -o jsonpath="{.status.containerStatuses[0].$1}"
}
is_paused_again()
{
	local p

	[ "$(live_status restartCount)" -gt 0 ] && [ "$(live_status started)" = true ] || return
	for p in $(procs_of "$(kn get pod live -o jsonpath='{.metadata.uid}')"); do
		! grep -q '(httpd) t' "/proc/$p/stat" || return 0
	done
	return 1
}
is "a pod with a liveness probe is stable" 0 "$(sleep 4; live_status restartCount)"
apply PodChaos "action: pod-failure, mode: all, selector: {labelSelectors: {app: live}}"
check "pod-failure: a container that the kubelet has restarted is paused again" wait_until 60 is_paused_again
is "and is not Ready" false "$(live_status ready)"
{ pod late1 n1 app=live && pod late2 n2 app=live; } | kn apply -f - >/dev/null
check "pod-failure: pods that start later are reported as injected" wait_until 60 \
	eval '[ "$(status podchaos/row "[.nodes[].pods[] | select(.phase == \"Injected\")] | length")" = 3 ]'
kn delete podchaos row >/dev/null
kn delete pod live --wait=false >/dev/null

# One-shot actions.
restarts()
{
	kn get pod w3 -o jsonpath='{.status.containerStatuses[0].restartCount}'
}
apply PodChaos "action: container-kill, containerNames: [c], mode: all, selector: {labelSelectors: {name: w3}}"
check "container-kill: the container restarts" wait_until 40 eval '[ "$(restarts)" = 1 ]'
kn delete podchaos row --wait=false >/dev/null
apply Workflow "entry: e, templates: [{name: e, templateType: Schedule, deadline: 12s, schedule: {schedule: '@every 2s', type: PodChaos,
  podChaos: {action: container-kill, containerNames: [c], mode: all, selector: {labelSelectors: {name: w1}}}}}]"
check "a kill of a container that is in its backoff has not taken place" kn wait workflow row --for=condition=Stalled --timeout=60s
like "the message names the pod" "reached no process of w1" "$(kn get workflow row -o jsonpath='{.status.message}')"
apply PodChaos "action: pod-kill, duration: 1h, mode: all, selector: {labelSelectors: {name: w2}}"
check "pod-kill: the pod is deleted" wait_until 40 eval '! kn get pod w2 2>/dev/null'
check "a kill finishes, whatever its duration" wait_phase podchaos/row Finished
sleep 5
check "a kill stays injected" kn wait podchaos row --for=condition=AllInjected --timeout=0
check "the other pods remain" kn get pod w1 w3 db
finish
