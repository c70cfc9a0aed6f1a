#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 150
#
# test_stacked.sh: two NetworkChaos objects on one pod add up, and are removed one by one. Without a duration they last until
# deleted.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2

# chaos NAME LATENCY
chaos()
{
	cat <<-END
	---
	apiVersion: chaos-mesh.org/v1alpha1
	kind: NetworkChaos
	metadata: {name: $1}
	spec:
	  action: delay
	  mode: all
	  selector: {namespaces: [$ns], labelSelectors: {name: a}}
	  delay: {latency: $2}
	END
}

chaos first 150ms | kn apply -f - >/dev/null
check "the first object adds 150 ms" wait_until 30 slow a b 150
check "its AllInjected condition is true" kn wait networkchaos/first --for=condition=AllInjected --timeout=30s
t=$(rtt a b)
check "the delay applies only once ($t ms)" test "${t:-999}" -lt 300
chaos second 300ms | kn apply -f - >/dev/null
check "both objects add up to 450 ms" wait_until 30 slow a b 450
t=$(rtt a b)
check "for every packet, and once ($t ms)" test "${t:-0}" -ge 450 -a "${t:-0}" -lt 600
kn delete networkchaos first --wait=false >/dev/null
check "deleting the first reduces the delay below 450 ms" wait_until 20 eval '[ "$(rtt a b 1)" -lt 450 ]'
check "the second is still active" slow a b 300
kn delete networkchaos second --wait=false >/dev/null
check "deleting the second removes the delay" wait_until 20 eval '[ "$(rtt a b 1)" -lt 150 ]'
check "no finalizer keeps them" wait_until 20 eval 'names=$(kn get networkchaos -o name) && [ -z "$names" ]'
finish
