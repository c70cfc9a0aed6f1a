# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: kafka-unclean-election
  annotations:
    risk: Lost writes
    system: Kafka {kafka} ×3
    expected: Writes that were acknowledged with acks=all are lost.
    source: Jepsen, Kafka, 2013; Kafka's documentation, "Unclean leader election"
    setup: kafka
    fails: writes.lost
  description: >-
    Three Kafka nodes, a topic with three replicas, min.insync.replicas=1 and unclean leader election. The followers
    cannot reach the leader of the partition, so its ISR shrinks to the leader, which then acknowledges writes with
    acks=all that only it has. Then the leader is isolated, and a follower without these writes is elected. When the old
    leader returns, it truncates its log. KAFKA_HOME is the directory of a Kafka release, 3.9 or later.
  cure: >-
    min.insync.replicas=2 and no unclean election: the partition rejects writes until its replicas are back.
    `--set cure=true` applies both.
spec:
  vars:
    cure: false
    min_isr: {if: cure, then: 2, else: 1}
    unclean: {if: cure, then: false, else: true}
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
            min.insync.replicas=${min_isr}
            unclean.leader.election.enable=${unclean}
            # The defaults are 30 s, 9 s and 2 s. Shorter times only shorten the experiment.
            replica.lag.time.max.ms=3000
            broker.session.timeout.ms=5000
            broker.heartbeat.interval.ms=1000
        run: sh node.sh ${node} ${ip}
        ready: {tcp: 9092, within: 180s}
        needs: {java: default-jre-headless}
      n2: *node
      n3: *node
  faults:
    # The leader still reaches the controller, on port 9093, which must approve the smaller ISR.
    - name: replication
      after: {writes: 50}
      for: 26s
      partition: {halves: [{role: leader}, {role: follower}]}
      match: {ports: [9092]}
    - {name: cut, after: {fault: replication, begins: 10s}, for: 16s, partition: {isolate: {role: leader}}}
  observe:
    roles:
      - {resource: orders, system: kafka, topic: orders, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: producer, system: kafka, check: set, target: n1, topic: orders, clients: 6, rate: 10/s, timeout: 4s}
  expect:
    - writes.lost == 0
    # The old leader must reconnect and register again before it can serve.
    - availability.outage <= 20s
  # On a busy host, the first requests to a new JVM time out.
  allow: [requests.failed_excess]
