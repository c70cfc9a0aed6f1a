#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_status_check.sh: a Workflow checks a Service over HTTP during a fault. It ends after three consecutive failures, and
# continues while the Service responds. The step after a Synchronous check starts when the check has passed.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2 c:n1
kn apply -f - >/dev/null <<'END2'
apiVersion: v1
kind: Service
metadata: {name: b}
spec: {selector: {name: b}, ports: [{port: 80, targetPort: 8080}]}
END2
check "the Service responds" wait_until 30 http a "$(kn get service b -o jsonpath='{.spec.clusterIP}')"

# workflow NAME TARGET SECONDS [STATUS]: b loses all its packets, or only those to TARGET, while a third pod probes it.
workflow()
{
	cat <<-END2
	apiVersion: chaos-mesh.org/v1alpha1
	kind: Workflow
	metadata: {name: $1}
	spec:
	  entry: all
	  templates:
	    - {name: all, templateType: Serial, deadline: 150s, children: [before, both]}
	    - {name: both, templateType: Parallel, deadline: ${3}s, children: [health, cut]}
	    - name: before
	      templateType: StatusCheck
	      deadline: 80s
	      abortWithStatusCheck: true
	      statusCheck:
	        mode: Synchronous
	        type: HTTP
	        intervalSeconds: 1
	        successThreshold: 6
	        http: {url: "http://b/", criteria: {statusCode: "${4:-200-404}"}}
	    - name: health
	      templateType: StatusCheck
	      deadline: ${3}s
	      abortWithStatusCheck: true
	      statusCheck:
	        mode: Continuous
	        type: HTTP
	        intervalSeconds: 1
	        http: {url: "http://b.$ns.svc/", method: GET, criteria: {statusCode: "404"}}
	    - name: cut
	      templateType: NetworkChaos
	      deadline: ${3}s
	      networkChaos:
	        action: loss
	        mode: all
	        selector: {namespaces: [$ns], labelSelectors: {name: b}}
	        loss: {loss: "100"}
	        $2
	END2
}
workflow fails "" 60 | kn apply -f - >/dev/null
watch_steps fails
check "kubectl get workflow shows the first check" wait_until 90 did_step fails before
check "it then shows the check that runs during the fault" wait_until 90 did_step fails health
check "b cannot be reached" wait_until 20 path_is_blocked b a
check "the failing check aborts the Workflow" wait_until 40 eval '[ "$(status workflow/fails .phase)" != Running ]'
is "its status names the check" "node n1: guard: probes[health].verdict == fail" "$(status workflow/fails .message | head -n 1)"
check "b can be reached again" wait_until 10 path_is_open b a

workflow holds "target: {mode: all, selector: {namespaces: [$ns], labelSelectors: {name: a}}}" 8 | kn apply -f - >/dev/null
check "a fault between only b and a is active" wait_until 40 path_is_blocked b a
check "c, which no fault selects, gets responses, so the Workflow finishes" wait_phase workflow/holds Finished

workflow last "" 60 | sed 's/deadline: 60s/deadline: 2300ms/; s/statusCode: "404"/statusCode: "200"/; s/loss: "100"/loss: "0.001"/' | kn apply -f - >/dev/null
check "a check that fails just before the end still aborts" wait_phase workflow/last Stopped

workflow never "" 60 200 | kn apply -f - >/dev/null
check "a failing Synchronous check aborts the Workflow" wait_until 60 eval '[ -n "$(status workflow/never ".message // empty")" ]'
is "its status names the Synchronous check" "node n1: guard: probes[before].verdict == fail" "$(status workflow/never .message | head -n 1)"
is "no fault was injected" 0 "$(hits workflow/never)"
finish
