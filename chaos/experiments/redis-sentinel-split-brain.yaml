# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: redis-sentinel-split-brain
  annotations:
    risk: Lost writes
    system: Redis {redis-server} and Sentinel ×3
    expected: The writes that the old master acknowledged are lost.
    source: Jepsen, Redis, 2013
    fails: writes.lost
    shows: writes.lost writes.vanished
  description: >-
    Three Redis servers, each with a Sentinel; the master is isolated for 15 seconds. The Sentinels of the majority
    promote a new master while the old one keeps accepting writes from the clients on its side. When it is demoted,
    about ten seconds after the heal, it discards them. With `--set min_replicas=1` it rejects writes after 10
    seconds without a replica, which limits the loss but does not prevent it.
  cure: >-
    Clients count a write as acknowledged only after WAIT has confirmed that a replica has it. `--set cure=true`
    applies it. That prevents the loss in this partition, but not stale reads, and not the loss in every partition;
    for that, use a store that needs a majority for each write.
spec:
  vars:
    cure: false
    min_replicas: 0
    outage: 15s
    duration: 45s
  duration: ${duration}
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
            min-replicas-to-write ${min_replicas}
            min-replicas-max-lag 10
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
  systems:
    if: cure
    then:
      - name: redis-wait
        workload:
          tcp: 6379
          set:
            # Only WAIT responds: with the number of replicas that have the write, or with an error on a replica.
            add: {send: 'client reply skip\r\nsadd set ${value}\r\nwait 1 0\r\n', ok: '^:[12]', fail: '^-ERR WAIT'}
            read: {send: 'sismember set ${value}\r\n', ok: '^:1', none: '^:0'}
            list: {send: 'smembers set\r\necho end-${id}\r\n', value: '^([0-9]+)$', ok: '^end-${id}$'}
  faults:
    - {name: cut, at: 10s, for: "${outage}", partition: {isolate: n1}}
  observe:
    roles:
      - {resource: redis, system: redis, endpoints: [n1, n2, n3], every: 20ms}
      - {resource: sentinel, system: sentinel, endpoints: [n1, n2, n3], every: 100ms}
    workloads:
      # A client in each node, talking to the server of its own node: one of them is on the old master's side.
      - {name: set, system: {if: cure, then: redis-wait, else: redis}, check: set,
         endpoints: [n1, n2, n3], clients: 3, rate: 100/s}
  expect:
    - writes.lost == 0
    - {if: cure, then: split_brain.level <= L2, else: split_brain.level <= L1}
  # WAIT protects writers, not readers: the old master still serves stale values, and writes that it will discard.
  allow: {if: cure, then: [writes.vanished]}
