#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# A broker is cut off until the run ends, and then still serves its old log as the leader. The final reads do not believe it.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
cp "$tap_root/chaos/experiments/kafka/node.sh" "$tmp"

# Each broker leads one of the three partitions. Only n1 has the last writes to its own when another one takes over.
cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 43s
  lab:
    warm_up: 120s
    nodes:
      n1: &node
        files:
          node.sh: {file: node.sh}
          kafka.properties: |
            default.replication.factor=3
            min.insync.replicas=1
            unclean.leader.election.enable=true
            replica.lag.time.max.ms=3000
            broker.session.timeout.ms=5000
            broker.heartbeat.interval.ms=1000
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
      n2: *node
      n3: *node
  faults:
    - {name: replication, at: 3s, for: 13s, partition: {halves: [[n1], [n2, n3]]}, match: {ports: 9092}}
    - {name: cut, at: 15s, for: 28s, partition: {isolate: n1}}
  observe:
    workloads: [{name: w, system: kafka, check: set, target: n1, partitions: 3, rate: 10/s, timeout: 4s, for: 14s}]
END
"$tap_root/tests/experiments/setups/kafka" "$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1
check "a final read has met the old leader" grep -q 'the brokers disagree about the leader' "$tmp/run/events.jsonl"
check "its writes do not count as kept" jq -e '.writes.lost != 0' "$tmp/run/summary.json" || diag "$(cat "$tmp/out")"
finish
