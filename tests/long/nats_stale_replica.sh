#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
#
# A replica of a NATS stream that is cut off from the others still replies to the final reads, with its old state.
. "$(dirname "$0")/../experiments/lib.sh"
command -v nats-server >/dev/null || skip_all "no nats-server"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# The server of the clients reaches all three.
cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  vars: {cut: n3}
  duration: 42s
  lab:
    nodes:
      n1: &jetstream
        run: >-
          nats-server --name ${node} --http_port 8222 --jetstream --store_dir ${dir} --cluster_name lab --cluster nats://${ip}:6222
          --routes nats://${n1.ip}:6222,nats://${n2.ip}:6222,nats://${n3.ip}:6222
        ready: {command: "curl -sf http://${ip}:8222/healthz", within: 90s}
      n2: *jetstream
      n3: *jetstream
      edge:
        run: >-
          nats-server --name ${node} --cluster_name lab --cluster nats://${ip}:6222
          --routes nats://${n1.ip}:6222,nats://${n2.ip}:6222,nats://${n3.ip}:6222
        depends_on: [n1, n2, n3]
        ready: {tcp: 4222, within: 30s}
  faults:
    - {at: 2s, partition: {isolate: "${cut}"}, except: [edge]}
  observe:
    workloads:
      - {name: orders, system: nats, check: set, replicas: 3, target: edge, rate: 30/s, reads: 0}
END
for node in n1 n2 n3; do
	"$CHAOS" run --out "$tmp/$node" --set cut=$node "$tmp/e.yaml" >"$tmp/$node.out" 2>&1 &
done
wait
for node in n1 n2 n3; do
	run=$tmp/$node
	sed 's/^/# /' "$run.out"
	holds "no write counts as lost with $node cut off" '.writes.acked > 0 and (.writes.lost // 0) == 0' .writes
done
finish
