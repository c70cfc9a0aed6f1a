# SPDX-License-Identifier: GPL-2.0-only
#
#   KAFKA_HOME=/opt/kafka chaos explore chaos/explore/kafka.yaml
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: kafka
  description: >-
    Three Kafka nodes with min.insync.replicas=1 and unclean leader election, and a producer with acks=all.
    KAFKA_HOME is the directory of a Kafka release, 3.9 or later.
spec:
  duration: 15s
  lab:
    nodes:
      n1: &node
        files:
          node.sh: {file: ../experiments/kafka/node.sh}
          kafka.properties: |
            default.replication.factor=3
            min.insync.replicas=1
            unclean.leader.election.enable=true
            # The defaults are 30 s, 9 s and 2 s. Shorter times only shorten the trials.
            replica.lag.time.max.ms=3000
            broker.session.timeout.ms=5000
            broker.heartbeat.interval.ms=1000
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
        needs: {java: default-jre-headless}
      n2: *node
      n3: *node
  observe:
    roles:
      - {resource: orders, system: kafka, topic: orders, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: producer, system: kafka, check: set, target: n1, topic: orders, clients: 6, rate: 10/s, timeout: 4s}
  expect: [writes.lost == 0]
  # The search is for lost writes. On a busy host, a JVM is often slow or unavailable.
  allow: [availability, requests, recovery]
