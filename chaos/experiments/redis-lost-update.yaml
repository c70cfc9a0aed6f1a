# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: redis-lost-update
  annotations:
    risk: Lost writes
    system: Redis {redis-server} and Sentinel ×3; as the cure, etcd {etcd-server} ×3
    expected: Two Redis masters both acknowledge writes, and those of one are lost. The key-value operations of etcd are linearizable.
    source: Jepsen, Redis, 2013; Jepsen, etcd 3.4.3
    fails: checks[cas].violations checks[lock].violations
  description: >-
    Three Redis servers, each with a Sentinel; the master is isolated for 15 seconds. Clients use the server on their
    own side for compare-and-set, a lock with a fencing token, and a queue. During the partition there are two
    masters: two compare-and-sets from the same value both succeed, two clients hold the lock at once, a fencing
    token is issued twice, and pushed values are lost.
  cure: >-
    Locks and compare-and-set in Redis are not safe under partitions. Use a store that acknowledges a write only
    after a majority has it: `--set cure=true` runs the clients against etcd. Its history is linearizable, and the
    price is that the minority is unavailable.
spec:
  vars:
    cure: false
    store: {if: cure, then: etcd, else: redis}
  duration: 45s
  lab:
    nodes:
      if: cure
      else:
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
      then:
        n1:
          run: &run
            - >-
              etcd --name ${node} --data-dir ${dir}/data
              --pre-vote --heartbeat-interval 100 --election-timeout 1000
              --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
              --listen-client-urls http://${ip}:2379,http://127.0.0.1:2379 --advertise-client-urls http://${ip}:2379
              --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
          # The fault targets the leader, so n1 is made the leader before it counts as ready.
          ready:
            command: >-
              sh -c 'etcdctl --endpoints ${n1.ip}:2379,${n2.ip}:2379,${n3.ip}:2379 move-leader
              $$(etcdctl --endpoints ${ip}:2379 endpoint status | cut -d " " -f 2 | tr -d ,)'
            within: 30s
          needs: &etcd {etcd: etcd-server, etcdctl: etcd-client}
        n2: &follower
          run: *run
          ready: {tcp: 2379, within: 30s}
          needs: *etcd
        n3: *follower
  faults:
    - {name: cut, at: 10s, for: 15s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: "${store}", system: "${store}", endpoints: &all [n1, n2, n3], every: 50ms}
      - {if: cure, else: {resource: sentinel, system: sentinel, endpoints: *all, every: 100ms}}
    workloads:
      # Clients in each node, talking to the server of their own node: some are on the old master's side.
      if: cure
      else:
        - {name: cas, system: redis, check: cas, endpoints: *all, clients: 3, rate: 60/s}
        - {name: lock, system: redis, check: lock, endpoints: *all, clients: 6, rate: 30/s}
        - {name: queue, system: redis, check: queue, endpoints: *all, clients: 3, rate: 30/s}
        - {name: counter, system: redis, check: counter, endpoints: *all, clients: 3, rate: 30/s}
      # The clients of the minority now wait for their timeout, so there are more of them.
      then:
        - {name: cas, system: etcd, check: cas, endpoints: *all, clients: 6, max_clients: 12, rate: 10/s}
        - {name: lock, system: etcd, check: lock, endpoints: *all, clients: 6, max_clients: 12, rate: 5/s}
        - {name: register, system: etcd, check: register, endpoints: *all, clients: 6, max_clients: 12, rate: 10/s}
        - {name: counter, system: etcd, check: counter, endpoints: *all, clients: 3, max_clients: 12, rate: 5/s}
  expect:
    - checks[cas].violations == 0
    - checks[lock].violations == 0
    - checks[lock-tokens].violations == 0
    - {if: cure, then: "checks[register].violations == 0", else: "checks[queue].violations == 0"}
    - checks[counter].violations == 0
