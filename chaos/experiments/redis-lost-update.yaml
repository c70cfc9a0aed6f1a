# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: redis-lost-update
  annotations: {risk: Lost writes}
  description: >-
    Three Redis servers, each with a Sentinel; the master is isolated for 15 seconds. Clients use the server on their
    own side for compare-and-set, a lock with a fencing token, and a queue. During the partition there are two
    masters: two compare-and-sets from the same value both succeed, two clients hold the lock at once, a fencing
    token is issued twice, and pushed values are lost.
  cure: >-
    Locks and compare-and-set in Redis are not safe under partitions. Use a store that acknowledges a write only
    after a majority has it, as in `chaos run --example etcd-linearizable`.
spec:
  duration: 45s
  lab:
    nodes:
      n1:
        files: &files
          redis.conf: |
            bind ${ip} 127.0.0.1
            port 6379
            protected-mode no
            dir "${dir}"
            save ""
            repl-diskless-sync-delay 0
          sentinel.conf: |
            bind ${ip} 127.0.0.1
            port 26379
            protected-mode no
            dir "${dir}"
            sentinel monitor mymaster ${n1.ip} 6379 2
            sentinel known-replica mymaster ${n2.ip} 6379
            sentinel known-replica mymaster ${n3.ip} 6379
            sentinel down-after-milliseconds mymaster 2000
            sentinel failover-timeout mymaster 6000
        run:
          - redis-server ${dir}/redis.conf
          - redis-sentinel ${dir}/sentinel.conf
        # Ready when the Sentinels have discovered each other and both replicas are connected.
        ready:
          command: >-
            sh -c 'redis-cli -h ${ip} -p 26379 sentinel ckquorum mymaster | grep -q "3 usable" &&
            redis-cli -h ${ip} info replication | grep -q connected_slaves:2'
          within: 30s
        needs: &needs {redis-server: redis-server, redis-sentinel: redis-sentinel, redis-cli: redis-tools}
      n2: &replica
        files: *files
        run:
          - redis-server ${dir}/redis.conf --replicaof ${n1.ip} 6379
          - redis-sentinel ${dir}/sentinel.conf
        ready:
          command: >-
            sh -c 'redis-cli -h ${ip} -p 26379 sentinel ckquorum mymaster | grep -q "3 usable" &&
            redis-cli -h ${ip} info replication | grep -q master_link_status:up'
          within: 30s
        needs: *needs
      n3: *replica
  faults:
    - {name: cut, at: 10s, for: 15s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: redis, system: redis, endpoints: [n1, n2, n3], every: 20ms}
      - {resource: sentinel, system: sentinel, endpoints: [n1, n2, n3], every: 100ms}
    workloads:
      # A client in each node, talking to the server of its own node: one of them is on the old master's side.
      - {name: cas, system: redis, check: cas, endpoints: [n1, n2, n3], clients: 3, rate: 60/s}
      - {name: lock, system: redis, check: lock, endpoints: [n1, n2, n3], clients: 6, rate: 30/s}
      - {name: queue, system: redis, check: queue, endpoints: [n1, n2, n3], clients: 3, rate: 30/s}
      - {name: counter, system: redis, check: counter, endpoints: [n1, n2, n3], clients: 3, rate: 30/s}
  expect:
    - checks[cas].violations == 0
    - checks[lock].violations == 0
    - checks[lock-tokens].violations == 0
    - checks[queue].violations == 0
    - checks[counter].violations == 0
