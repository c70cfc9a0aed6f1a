# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: kafka-controller-returns
  annotations:
    risk: Two leaders
    system: Kafka {kafka} ×3, cured {kafka4}
    expected: The returning controller deposes the leader, unless it has pre-vote.
    source: KIP-996
    setup: kafka
    fails: availability.leaderless
  description: >-
    Three KRaft controllers of Kafka 3.9; a follower is isolated for 10 seconds, in which it starts one election after
    another. When it returns, its higher epoch deposes the healthy leader, and the cluster has no controller until the
    next election. KAFKA3_HOME or KAFKA_HOME is the directory of a release of Kafka 3.
  cure: >-
    Kafka 4, in which a controller raises its epoch only after a pre-vote (KIP-996). `--set cure=true` runs the release
    in KAFKA4_HOME or KAFKA_HOME.
spec:
  vars:
    cure: false
    major: {if: cure, then: 4, else: 3}
  duration: 28s
  lab:
    # A new cluster opens its ports long before it can serve.
    warm_up: 120s
    nodes:
      n1: &node
        files:
          node.sh: {file: kafka/node.sh}
          kafka.properties: process.roles=controller
        run: sh node.sh ${node} ${ip} ${major}
        ready: {tcp: 9093, within: 180s}
        needs: {java: default-jre-headless}
      n2: *node
      n3: *node
  faults:
    - {name: cut, at: 8s, for: 10s, partition: {isolate: {role: follower, random: 1}}}
  observe:
    roles:
      - {resource: controller, system: kafka, endpoints: [n1, n2, n3], every: 50ms}
  expect:
    - availability.leaderless == 0s
