# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: kafka-consumers-stall
  annotations:
    risk: Stale reads
    system: Kafka {kafka} ×3
    expected: While the ISR is below its minimum, writes with acks=1 succeed, but consumers receive none of them.
    source: KIP-966
    setup: kafka
    fails: consumers[billing].stall
    shows: consumers[billing].stall consumers[billing].lag
  description: >-
    Three Kafka nodes, a topic with three replicas and min.insync.replicas=2, and producers with acks=1. For 20 seconds
    the followers cannot reach the leader of the partition. The producers see no error, but the high watermark does not
    advance while the ISR is below its minimum, so the consumer receives nothing. KAFKA_HOME is the directory of a Kafka
    release, 3.9 or later.
  cure: >-
    acks=all: a write that consumers cannot read is not acknowledged, so the producers see the outage.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 60s
  lab:
    # A new cluster opens its ports long before it can serve.
    warm_up: 120s
    nodes:
      n1: &node
        files:
          node.sh: {file: kafka/node.sh}
          kafka.properties: |
            default.replication.factor=3
            min.insync.replicas=2
            # The default is 30 s. A shorter time only shortens the experiment.
            replica.lag.time.max.ms=3000
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
        needs: {java: default-jre-headless}
      n2: *node
      n3: *node
  faults:
    # The leader still reaches the controller, on port 9093, so it stays the leader.
    - name: replication
      after: {writes: 50}
      for: 20s
      partition: {halves: [{role: leader}, {role: follower}]}
      match: {ports: [9092]}
  observe:
    roles:
      - {resource: partition, system: kafka, topic: orders, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: orders, system: kafka, check: log, target: n1, topic: orders, acks: {if: cure, then: all, else: 1},
         clients: 6, rate: 10/s, timeout: 4s}
      - {name: billing, consumes: orders}
  expect:
    - consumers[billing].stall <= 10s
    # The followers must reconnect and catch up before the ISR grows.
    - availability.outage <= 20s
    - consumers[billing].outage <= 20s
  # On a busy host, the first requests to a new JVM time out.
  allow: [requests.failed_excess]
