# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: kafka-consumer-group
  annotations:
    risk: Work done twice
    system: Kafka {kafka} ×3
    expected: The member's partition stalls until its session expires. The rebalance repeats what it had not committed.
    source: KIP-735; Kafka's documentation, "Message delivery semantics"
    setup: kafka
    fails: consumers[billing].stall
    shows: consumers[billing].stall consumers[billing].rebalances consumers[billing].duplicates
  description: >-
    Three Kafka nodes, a topic with two partitions, and a consumer group of two; one member is isolated for 55 seconds.
    Nobody consumes its partition until its session expires, by default after 45 seconds. The other member then starts
    at the last committed offset, and so receives some messages again. With `--set coordinator=true`, the broker that
    coordinates the group is isolated instead. KAFKA_HOME is the directory of a Kafka release, 3.9 or later.
  cure: >-
    A session timeout of 6 seconds shortens the stall. Frequent commits leave fewer duplicates, but only an idempotent
    consumer is safe from them. `--set cure=true` applies both settings.
spec:
  vars:
    cure: false
    coordinator: false
  duration: 90s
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
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
        needs: {java: default-jre-headless}
      n2: *node
      n3: *node
      c1: {}
      c2: {}
  faults:
    # By then the group has formed.
    - {name: cut, after: {writes: 90}, for: 55s, partition: {isolate: {if: coordinator, then: {role: leader}, else: c1}}}
  observe:
    # node.sh gives this topic one partition, whose leader coordinates all groups.
    roles:
      if: coordinator
      then: [{resource: coordinator, system: kafka, topic: __consumer_offsets, endpoints: [n1, n2, n3], every: 200ms}]
    workloads:
      - {name: orders, system: kafka, check: log, target: n1, partitions: 2, clients: 4, rate: 5/s, timeout: 4s}
      - name: billing
        consumes: orders
        endpoints: [c1, c2]
        group: true
        session_timeout: {if: cure, then: 6s}
        commit_interval: {if: cure, then: 200ms}
  expect:
    - consumers[billing].stall <= 20s
    # The group takes some seconds to form.
    - consumers[billing].outage <= 20s
  # On a busy host, the first requests to a new JVM time out.
  allow: [requests.failed_excess]
