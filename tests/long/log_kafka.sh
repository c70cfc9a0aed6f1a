#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
#
# The check `log` on a real Kafka broker. A member of a consumer group is cut off: its partition stalls until the group
# rebalances, and the other member repeats the messages whose offsets were not committed. A consumer outside of the group
# is not affected. All begin after the messages that the topic already has.
. "$(dirname "$0")/../experiments/lib.sh"
home=$("$tap_root/tests/tools/kafka" 3.9.1) || skip_all "no Kafka"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/log.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: log-kafka}
spec:
  vars: {home: /opt/kafka}
  duration: 45s
  lab:
    nodes:
      broker:
        files:
          server.properties: |
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@${ip}:9093
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://${ip}:9092,CONTROLLER://${ip}:9093
            log.dirs=${dir}/data
            log.cleaner.enable=false
            num.partitions=2
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            group.initial.rebalance.delay.ms=0
          start: |
            java="java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp ${home}/libs/*"
            $$java kafka.tools.StorageTool format -t 4L6g3nShT-eMCtK--X86sw -c ${dir}/server.properties
            exec $$java kafka.Kafka ${dir}/server.properties
        run: ["sh -f ${dir}/start"]
        ready: {tcp: 9092, within: 240s}
      producer:                               # fills the topic, as another application may have
        depends_on: [broker]
        sh: true
        run: >-
          java -Xmx128m -XX:TieredStopAtLevel=1 -cp '${home}/libs/*' org.apache.kafka.tools.ProducerPerformance --topic orders
          --num-records 50000 --payload-monotonic --throughput -1 --producer-props bootstrap.servers=${broker.ip}:9092 &&
          touch done && exec sleep inf
        ready: {command: 'test -e ${dir}/done', within: 120s}
      c1: {}
      c2: {}
  faults:
    - {name: cut, at: 20s, for: 15s, partition: {isolate: c2}}
  observe:
    workloads:
      - {name: orders, system: kafka, check: log, topic: orders, partitions: 2, endpoints: [producer], target: broker, rate: 20/s, timeout: 10s}
      - {name: billing, consumes: orders, endpoints: [c1, c2], group: true, session_timeout: 6s, commit_interval: 1h}
      - {name: audit, consumes: orders, endpoints: [c1]}
END

run=$O/test-runs/log-kafka
rm -rf "$run"
mkdir -p "$O/test-runs"
"$CHAOS" run --out "$run" --set "home=$home" "$tmp/log.yaml" 2>&1 | sed 's/^/# /'
holds "the check passes" '.checks[0].verdict == "pass"' .checks
# shellcheck disable=SC2016
holds "all have received every message, in order" '.writes.final as $n | $n > 0 and (.consumers |
	all(.received == $n and .missed == 0 and .reordered == 0))' '[.writes, .consumers]'
is "the numbers that the topic already had were not even read" 0 \
	"$(jq -s 'map(select(.type == "op").value) | min' "$run/events.jsonl")"
holds "the group has stalled, and rebalanced" '.consumers[0] | .stall_s > 3 and .rebalances > 0' .consumers
is "the remaining member has repeated messages of the other" true "$(jq -s 'map(select(.consumers == "billing" and .event == "received"))
	| group_by(.value) | any(.[0].node == "c2" and .[1].node == "c1")' "$run/events.jsonl")"
holds "those count as duplicates" '.consumers[0].duplicates > 0' .consumers
holds "the other consumer has none" '.consumers[1] | .duplicates == 0 and .rebalances == 0' .consumers
holds "the settings are recorded" '.settings | any(.name == "billing: session.timeout.ms" and .value == "6000")' .settings

# While the group is empty, an operator moves its offsets to the end of 16 partitions. No message follows the skipped ones.
sed '/^      producer:/,$d; s/duration: 45s/duration: 50s\n  settle: 20s/' "$tmp/log.yaml" >"$tmp/skip.yaml"
cat >>"$tmp/skip.yaml" <<'END'
      c1: {}
      c2: {}
  faults:
    - {name: cut, at: 10s, for: 35s, partition: {isolate: c2}}
    - name: skip
      at: 20s
      to: c1
      command:
        sh: true
        run: >-
          java -Xmx128m -XX:TieredStopAtLevel=1 -cp '${home}/libs/*' org.apache.kafka.tools.consumer.group.ConsumerGroupCommand
          --bootstrap-server ${broker.ip}:9092 --all-groups --topic orders --reset-offsets --to-latest --execute
  observe:
    workloads:
      - {name: orders, system: kafka, check: log, topic: orders, partitions: 16, endpoints: [c1], target: broker, rate: 20/s, for: 15s}
      - {name: billing, consumes: orders, endpoints: [c2], group: true, session_timeout: 6s}
END
rm -rf "$run"
"$CHAOS" run --out "$run" --set "home=$home" "$tmp/skip.yaml" 2>&1 | sed 's/^/# /'
# shellcheck disable=SC2016
holds "skipped messages at the end are missed, and no stall" '.writes.final as $n | .verdict == "fail" and
	(.consumers[0] | .missed > 0 and .missed + .received == $n and .stall_s < 10)' '[.verdict, .writes, .consumers]'
finish
