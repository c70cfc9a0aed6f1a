#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_workflow.sh: a serial Workflow; and a Schedule, which creates a NetworkChaos each time it is due and keeps historyLimit
# of them.
# shellcheck source=tests/kube/lib.sh disable=SC2016,SC2034
. "$(dirname "$0")/lib.sh"

start_pods a:n1 b:n2
kn apply -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata: {name: flow}
spec:
  entry: all
  templates:
    - {name: all, templateType: Serial, deadline: 60s, children: [slow, pause, cut]}
    - name: slow
      templateType: NetworkChaos
      deadline: 10s
      networkChaos:
        action: delay
        mode: all
        selector: {namespaces: [$ns], labelSelectors: {name: a}}
        delay: {latency: 200ms}
    - {name: pause, templateType: Suspend, deadline: 3s}
    - name: cut
      templateType: NetworkChaos
      deadline: 10s
      networkChaos:
        action: partition
        mode: all
        direction: both
        selector: {namespaces: [$ns], labelSelectors: {name: a}}
        target: {mode: all, selector: {namespaces: [$ns], labelSelectors: {name: b}}}
END
check "the delay comes first" wait_until 30 slow a b 200
check "then the partition" wait_until 30 path_is_blocked a b
check "then it heals" wait_until 30 path_is_open a b
check "the Workflow finishes" wait_phase workflow/flow Finished
check "a script can wait for its endTime" kn wait workflow/flow --for=jsonpath='{.status.endTime}' --timeout=120s
is "which follows its startTime" true "$(status workflow/flow '.startTime != null and .startTime < .endTime')"

# The first step deletes the only pod that the second could pick at the start.
pod old n1 app=victim | kn apply -f - >/dev/null
ready_pods old
kn apply -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata: {name: twice}
spec:
  entry: all
  templates:
    - {name: all, templateType: Serial, children: [first, wait, second, rest]}
    - {name: first, templateType: PodChaos, deadline: 20s, podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {name: old}}}}
    - {name: wait, templateType: Suspend, deadline: 1s}
    - {name: second, templateType: PodChaos, deadline: 5s, podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {app: victim}}}}
    - {name: rest, templateType: Suspend, deadline: 10m}
END
check "a step kills a pod" kn wait pod old --for=delete --timeout=60s
pod new n2 app=victim | kn apply -f - >/dev/null
check "a later step picks the pod that has replaced it" kn wait pod new --for=delete --timeout=60s
kn delete workflow twice --wait=false >/dev/null

kn apply -f - >/dev/null <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: Schedule
metadata: {name: often}
spec:
  schedule: "@every 12s"
  type: NetworkChaos
  historyLimit: 1
  concurrencyPolicy: Forbid
  networkChaos:
    action: partition
    mode: all
    direction: both
    duration: 6s
    selector: {namespaces: [$ns], labelSelectors: {name: a}}
    target: {mode: all, selector: {namespaces: [$ns], labelSelectors: {name: b}}}
END
names()
{
	kn get networkchaos -o name
}
check "the Schedule starts a partition" wait_until 40 path_is_blocked a b
first=$(names)
check "it heals between two runs" wait_until 30 path_is_open a b
check "the next partition starts" wait_until 40 path_is_blocked a b
check "it is a new object" eval '[ -n "$first" ] && [ "$(names)" != "$first" ]'
kn patch schedule often --type merge -p '{"spec": {"networkChaos": {"duration": "10m"}}}' >/dev/null
check "the next object has the new duration" wait_until 60 eval 'kn get networkchaos -o json | jq -e "any(.items[]; .spec.duration == \"10m\" and .status.phase == \"Running\")"'
kn annotate schedule often experiment.chaos-mesh.org/pause=true >/dev/null
check "pausing the Schedule heals its partition" wait_until 30 path_is_open a b
kn annotate schedule often experiment.chaos-mesh.org/pause- >/dev/null
check "resuming it partitions again" wait_until 30 path_is_blocked a b
kn delete schedule often --wait=false >/dev/null
check "deleting the Schedule deletes its objects and heals the partition" wait_until 60 eval '[ -z "$(names)" ] && path_is_open a b'
finish
