#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 500
#
# test_sidecar.sh: faults on pods whose TCP connections are redirected to a proxy in both directions, as in a service mesh.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

for p in a:n1 b:n2 c:n1; do
	pod "${p%:*}" "${p#*:}" app=web
	echo "    - {name: istio-proxy, image: '$base_image', imagePullPolicy: Never, command: [/bin/sleep, '1000']}"
done | kn apply -f - >/dev/null
pods_run a b c
kn expose pod b --port 80 --target-port 8080 >/dev/null
service=$(kn get service b -o jsonpath='{.spec.clusterIP}')
for p in a b c; do
	nsenter --net="/proc/${pid[$p]}/ns/net" python3 "$kube_here/sidecar.py" >"$work/$p.log" &
	watchers+=($!)
	wait_until 30 grep -q ready "$work/$p.log"
done
check "the Service responds" wait_until 30 http a "$service"
check "through the proxies of both pods" eval 'grep -qx "$service 80" "$work/a.log" && grep -qx "${ip[b]} 8080" "$work/b.log"'

# delays FROM ADDRESS: how many times 400 ms the fastest of three requests takes, or `none` without a response.
delays()
{
	for _ in 1 2 3; do
		nsenter --net="/proc/${pid[$1]}/ns/net" curl -s -o /dev/null -m 3 -w '%{http_code} %{time_starttransfer}\n' "http://$2/" &
	done | sort -k2n | awk '$1 == 404 && !n++ { print int($2 / 0.4) } END { if (!n) print "none" }'
}

# row WHAT KIND SPEC EXPECTED: EXPECTED has the delays from a to b, from a to the Service of b, from a to c, and from c to b.
row()
{
	kn apply -f - >/dev/null <<<"{apiVersion: chaos-mesh.org/v1alpha1, kind: $2, metadata: {name: row}, spec: {$3}}"
	kn wait "${2,,}/row" --for=condition=AllInjected --timeout=60s >/dev/null
	is "$1" "$4" "$(delays a "${ip[b]}:8080") $(delays a "$service") $(delays a "${ip[c]}:8080") $(delays c "${ip[b]}:8080")"
	kn delete "${2,,}" row --timeout=60s >/dev/null
	check "$1: ends on deletion" wait_until 30 eval '[ "$(delays a "$service")" = 0 ]'
}
a='mode: all, selector: {labelSelectors: {name: a}}'
b='mode: all, selector: {labelSelectors: {name: b}}'
delay='action: delay, delay: {latency: 400ms}'

row "a partition" NetworkChaos "action: partition, $a, target: {$b}" "none none 0 0"
row "a delay acts once on the SYN and once on the request" NetworkChaos "$delay, $a, target: {$b}" "2 2 0 0"
row "a delay of the responses" NetworkChaos "$delay, $b, target: {$a}" "2 2 0 0"
row "without a target, the way to the proxy is not delayed" NetworkChaos "$delay, $a" "2 2 2 0"
row "nor is the way from the proxy to the server" NetworkChaos "$delay, $b" "2 2 0 2"
row "an HTTP delay" HTTPChaos "target: Request, port: 8080, delay: 400ms, $b" "1 1 0 1"
row "an HTTP abort" HTTPChaos "target: Response, port: 8080, abort: true, $b" "none none 0 none"
row "pod-failure" PodChaos "action: pod-failure, $b" "none none 0 none"

# guarded NAME TARGET: a Workflow that cuts b off from TARGET, while a StatusCheck calls b.
guarded()
{
	kn apply -f - >/dev/null <<-END
		apiVersion: chaos-mesh.org/v1alpha1
		kind: Workflow
		metadata: {name: $1}
		spec:
		  entry: both
		  templates:
		    - {name: both, templateType: Parallel, children: [health, cut]}
		    - {name: cut, templateType: NetworkChaos, deadline: 8s, networkChaos: {action: partition, direction: both, $b, target: {$2}}}
		    - name: health
		      templateType: StatusCheck
		      deadline: 8s
		      abortWithStatusCheck: true
		      statusCheck: {mode: Continuous, type: HTTP, intervalSeconds: 1, http: {url: "http://b/", criteria: {statusCode: "404"}}}
	END
}
guarded spare "$a"
check "a StatusCheck from an unselected pod passes" kn wait workflow/spare --for=condition=Accomplished --timeout=60s
guarded all "mode: all, selector: {labelSelectors: {app: web}}"
check "a selected pod cannot send it, because the ports of its proxy are not exempt" wait_phase workflow/all Refused 30
finish
