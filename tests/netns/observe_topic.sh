#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# retry: a stall of the host may delay the election for longer than the workload waits
#
# observe_topic.sh: on the node of a cluster, a workload starts when the replicated stream that it creates has a leader.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
command -v nats-server >/dev/null || skip_all "no nats-server"

pod 1 n1 || fail "pod 1"
members n1 1 ""
for i in 2 3 4; do
	ip netns exec "chp1-$$" nats-server --name "s$i" -p "422$i" -m "822$i" -js -sd "$tmp/s$i" --cluster_name c \
		--cluster "nats://127.0.0.1:622$i" --routes nats://127.0.0.1:6222,nats://127.0.0.1:6223,nats://127.0.0.1:6224 >/dev/null 2>&1 &
	bg+=($!)
	disown
done
for i in 2 3 4; do
	check "server $i is ready" wait_until 60 in_pod 1 curl -sf "http://127.0.0.1:822$i/healthz"
done
cat >"$tmp/topic.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 6s
  endpoints: {web: {pods: {namespace: shop, labels: {app: web}}}, db: {pods: {namespace: shop, labels: {app: db}}}}
  observe: {workloads: [{name: w, system: nats, check: set, replicas: 3, endpoints: [web], clients: 8, rate: 100/s, timeout: 10s}]}
END
start_node_run n1 topic $(($(now_ns) + 3000000000))
# shellcheck disable=SC2154 # set by start_node_run
wait "$child_n1"
is "all requests succeed" ok "$(jq -r 'select(.type == "op") | .error // .outcome' "$tmp/topic-n1/events.jsonl" | sort -u)"
finish
