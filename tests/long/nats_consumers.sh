#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# The durable consumers of a NATS queue and log exist before the run. Those of a log keep fetching
# from a server that never says that a fetch has expired.
. "$(dirname "$0")/../experiments/lib.sh"
command -v nats-server >/dev/null || skip_all "no nats-server"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cp "$(dirname "$0")/../tools/lossy_proxy.py" "$tmp"
cat >"$tmp/nats.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 12s
  lab:
    nodes:
      nats:
        run: ["nats-server --http_port 8222 --jetstream --store_dir ${dir}"]
        ready: {command: "curl -sf http://${ip}:8222/healthz", within: 60s}
      proxy:
        files: {proxy.py: {file: lossy_proxy.py}}
        run: ["python3 proxy.py nats ${nats.ip}"]
        depends_on: [nats]
        ready: {tcp: 4222}
  faults:
    - name: count
      at: 100ms
      to: nats
      command: sh -c "curl -sf http://127.0.0.1:8222/jsz | grep consumers"
  observe:
    workloads:
      - {name: jobs, system: nats, check: queue, target: nats, at: 4s, rate: 10/s}
      - {name: orders, system: nats, check: log, target: proxy, at: 9s, rate: 10/s}
      - {name: readers, consumes: orders, clients: 2, at: 4s, timeout: 3s}
END
run=$tmp/run
"$CHAOS" run --out "$run" "$tmp/nats.yaml" 2>&1 | sed 's/^/# /'
check "all consumers exist before their clients start" grep -q 'consumers[\\": ]*3,' "$run/events.jsonl"
is "no poll fails while the log is idle" 0 "$(grep -c '"event":"failed"' "$run/events.jsonl")"
holds "both consumers receive all messages" \
	'.writes.final > 0 and .consumers[0].received == 2 * .writes.final' '[.writes, .consumers]'
finish
