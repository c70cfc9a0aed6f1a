#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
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

cat >"$tmp/deleted.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  settle: 8s
  lab:
    nodes:
      nats:
        files:
          delete.py: |
            import json, socket, urllib.request
            state = json.load(urllib.request.urlopen("http://127.0.0.1:8222/jsz?consumers=true"))
            consumer = state["account_details"][0]["stream_detail"][0]["consumer_detail"][0]
            server = socket.create_connection(("127.0.0.1", 4222)).makefile("rw")
            print("SUB r 1", "PUB $JS.API.CONSUMER.DELETE.%(stream_name)s.%(name)s r 0" % consumer, "",
                  sep="\r\n", end="\r\n", file=server, flush=True)
            next(line for line in server if "success" in line)
        run: ["nats-server --http_port 8222 --jetstream --store_dir ${dir}"]
        ready: {command: "curl -sf http://${ip}:8222/healthz", within: 60s}
  faults: [{name: delete, at: 3s, to: nats, command: "python3 ${dir}/delete.py"}]
  observe:
    workloads:
      - {name: orders, system: nats, check: log, target: nats, rate: 10/s}
      - {name: readers, consumes: orders, clients: 1}
END
out=$("$CHAOS" run --out "$tmp/deleted" "$tmp/deleted.yaml" 2>&1)
like "the duplicates of a consumer that the server has lost are explained" "duplicates.*chaos created it again" \
	"$(jq -r '.findings[]' "$tmp/deleted/summary.json")" || diag "$out"
check "a consumer finds the end of the log while the final reads use up the time to settle" \
	grep -q '"drained":true' "$tmp/deleted/events.jsonl"
finish
