# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: nats-stream-leader-isolated
  annotations:
    risk: No failover
    system: NATS {nats-server} ×3 with JetStream
    expected: A stream with one replica, the default, is unavailable while its server is. With three replicas it tolerates the loss of one.
    source: NATS documentation of JetStream, replication factor of a stream
    fails: availability.gap
  description: >-
    Three NATS servers with JetStream; the leader of a stream is isolated for the last 25 seconds. A stream has one replica unless
    its creator asks for more, also in a cluster. So nothing can take over, and no message is stored or delivered until
    the server is back. The clients use a fourth server without JetStream, which is never cut off.
  cure: >-
    Three replicas of the stream (`--set cure=true`). The other two elect new leaders for the stream and its consumer within
    seconds. `--set duration=55s` lets the old leader return under load, which causes a second election. In that, NATS 2.9
    sometimes delivers a message and then gives its sequence number to another one, which the consumers never get.
spec:
  vars:
    cure: false
    replicas: {if: cure, then: 3, else: 1}
    duration: 30s
  duration: ${duration}
  lab:
    nodes:
      n1: &jetstream
        run:
          - >-
            nats-server --name ${node} --http_port 8222 --jetstream --store_dir ${dir}
            --cluster_name lab --cluster nats://${ip}:6222
            --routes nats://${n1.ip}:6222,nats://${n2.ip}:6222,nats://${n3.ip}:6222
        ready: {command: "curl -sf http://${ip}:8222/healthz", within: 90s}
        needs: {nats-server: nats-server, curl: curl}
      n2: *jetstream
      n3: *jetstream
      edge:
        run:
          - >-
            nats-server --name ${node} --cluster_name lab --cluster nats://${ip}:6222
            --routes nats://${n1.ip}:6222,nats://${n2.ip}:6222,nats://${n3.ip}:6222
        depends_on: [n1, n2, n3]
        ready: {tcp: 4222, within: 30s}
      producer: {}
      c1: {}
      c2: {}
  faults:
    - {name: cut, at: 5s, for: 25s, partition: {isolate: {role: leader}}}
  observe:
    roles:
      - {resource: orders, system: nats, topic: orders, endpoints: [n1, n2, n3], every: 100ms}
    workloads:
      - name: orders
        system: nats
        check: log
        topic: orders
        replicas: ${replicas}
        endpoints: [producer]
        target: edge
        rate: 20/s
      - {name: billing, consumes: orders, endpoints: [c1, c2], group: true, session_timeout: 5s}
  expect:
    - availability.gap < 22s
  allow:
    # The old leader goes on claiming the stream for some seconds. NATS before 2.11 reports no terms that would show this
    # to be harmless; the check of the log does.
    - split_brain.level
    # A server that returns causes a second election when its routes recover. availability.gap limits it.
    - availability.outage
    - availability.leaderless
    - consumers.outage
    - requests.failed
