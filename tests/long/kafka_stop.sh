#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 700
# cpus: 2
#
# An action stops one of three Kafka brokers for good, and does not wait for its shutdown. That is no crash. One topic then has
# fewer in-sync replicas than its minimum, and hides the writes with acks=1, which are not lost. The other is read to its end.
. "$(dirname "$0")/../experiments/lib.sh"
KAFKA_HOME=$("$tap_root/tests/tools/kafka" 3.9.1) || skip_all "no Kafka"
export KAFKA_HOME
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cp "$tap_root/chaos/experiments/kafka/node.sh" "$tmp"
cat >"$tmp/stop.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: kafka-stop}
spec:
  duration: 30s
  settle: 5s
  lab:
    warm_up: 120s
    nodes:
      n1: &node
        files:
          node.sh: {file: node.sh}
          kafka.properties: |
            default.replication.factor=3
            min.insync.replicas=2
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
      n2: *node
      n3: *node
  faults:
    - {name: stop, at: 5s, to: n3, command: {run: "pkill --ns $$$$ --nslist net java", sh: true}}
  observe:
    workloads:
      - {name: strict, system: kafka, check: set, target: n1, acks: 1, topic_config: {min.insync.replicas: 3}, rate: 5/s, timeout: 4s}
      - {name: usual, system: kafka, check: set, target: n1, acks: 1, rate: 5/s, timeout: 4s}
END

run=$O/test-runs/kafka-stop
rm -rf "$run"
mkdir -p "$O/test-runs"
"$CHAOS" run --out "$run" "$tmp/stop.yaml" 2>&1 | sed 's/^/# /'
check "the broker has exited" grep -q '"type":"server_exit"' "$run/events.jsonl"
holds "it has not crashed" '.servers.crashed == 0' .servers
is "only the topic below its minimum hides its end" strict \
	"$(jq -r -s 'map(select(.type == "final" and .hidden).workload) | unique | join(" ")' "$run/events.jsonl")"
holds "its missing writes prove no loss" '.writes.lost > 0 and .bounds["writes.lost"] == "at most"' '[.writes, .bounds]'
holds "the reason is given" 'any(.findings[]; test("the ISR is below min.insync.replicas"))' .findings

# The same broker dies 2 s before the end. It stays in the ISR of all partitions, and the leader of one, until its session expires.
sed -e '/settle:/d; /name: strict/d; s/duration: 30s/duration: 12s/; s/at: 5s/at: 10s/; s/pkill/pkill -KILL/' \
	-e 's/acks: 1, rate/acks: 1, partitions: 3, rate/' "$tmp/stop.yaml" >"$tmp/late.yaml"
rm -rf "$run"
timeout 300 "$CHAOS" run --out "$run" "$tmp/late.yaml" 2>&1 | sed 's/^/# /'
is "the final read ends, although the leader of a partition is dead" true \
	"$(jq -s 'map(select(.type == "final")) | last.ok' "$run/events.jsonl")"
is "and it waits for the writes that the dead follower has held back" 0 "$(jq -s '
	(map(select(.type == "final")) | last.values) as $read | map(select(.type == "op" and .outcome == "ok" and .invoke_ns > 11e9).value |
	select(. as $v | any($read[]; .[0] <= $v and $v <= .[1]) | not)) | length' "$run/events.jsonl")"
finish
