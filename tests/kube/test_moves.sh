#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# test_moves.sh: a fault also affects pods that appear during it, when a Deployment is scaled up, restarted or moved to the
# other node. The run does not wait for a deleted pod.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

{ pod b n2; } | kn apply -f - >/dev/null
kn apply -f - >/dev/null <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {kubernetes.io/hostname: n1}
      terminationGracePeriodSeconds: 0
      containers:
        - {name: c, image: "$base_image", imagePullPolicy: Never, command: [/bin/sleep, "100000"]}
END
# web_pods: the names of the running web pods.
web_pods()
{
	kn get pods -l app=web -o json |
		jq -r '.items[] | select(.metadata.deletionTimestamp == null and .status.podIP and .status.phase == "Running") | .metadata.name'
}
web_count_is()
{
	[ "$(web_pods | wc -l)" = "$1" ]
}
all_cut()
{
	local pods p

	pods=$(web_pods) && [ -n "$pods" ] || return
	for p in $pods; do
		cache_pod_info "$p" && path_is_blocked "$p" b && path_is_blocked b "$p" || return
	done
}
pods_run b
check "the web pod is running" wait_until 60 web_count_is 1
first=$(web_pods)
{
	experiment moving 120s
	cat <<-END
	  endpoints:
	    web: {pods: {labels: {app: web}}}
	    b: {pods: {name: b}}
	  faults:
	    - {name: cut, at: 1s, for: 110s, partition: {halves: [web, b]}}
	END
} | kn apply -f - >/dev/null
check "web is partitioned from b" wait_until 30 all_cut
kn scale deployment web --replicas=3 >/dev/null
check "the Deployment scales to three pods" wait_until 60 web_count_is 3
check "all three are partitioned" wait_until 20 all_cut
kn delete pod "$first" --wait=false >/dev/null
check "a deleted pod is recreated" wait_until 60 eval 'web_count_is 3 && ! web_pods | grep -qx "$first"'
check "the new pod is partitioned too" wait_until 20 all_cut
kn patch deployment web -p '{"spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": "n2"}}}}}' >/dev/null
on_n2()
{
	web_count_is 3 && [ "$(kn get pods -l app=web --field-selector spec.nodeName=n2 -o name | wc -l)" = 3 ]
}
check "all move to the other node" wait_until 90 on_n2
check "they are partitioned there too" wait_until 20 all_cut
kn annotate experiment moving netchaos.dev/stop=true >/dev/null
all_open()
{
	local pods p

	pods=$(web_pods) && [ -n "$pods" ] || return
	for p in $pods; do
		cache_pod_info "$p" && path_is_open "$p" b || return
	done
}
check "the stop annotation heals the partition" wait_until 20 all_open
check "the phase is Stopped" wait_phase experiment/moving Stopped
finish
