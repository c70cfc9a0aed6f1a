# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: redis-cluster-minority
  annotations:
    risk: Lost writes
    system: Redis Cluster {redis-server}, 3 + 3
    expected: Writes to a minority are lost if the partition outlasts the node timeout.
    source: Redis Cluster specification, Write safety
    fails: writes.lost
    shows: writes.lost writes.vanished
  description: >-
    Redis Cluster with three masters, one replica each, and cluster-node-timeout 4 s; one master is isolated together
    with a client, first for 2 and then for 12 seconds. The short partition loses nothing. In the long one, the
    master keeps acknowledging its client's writes until it has been without a majority for the timeout, and then
    returns CLUSTERDOWN. Its replica is promoted, and those writes are discarded.
  cure: >-
    Clients count a write as acknowledged only after WAIT has confirmed that the replica has it. `--set cure=true`
    applies it. That prevents the loss in this partition, but not in one that isolates a master with its replica.
spec:
  vars:
    cure: false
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
            cluster-enabled yes
            cluster-node-timeout 4000
        run: &run redis-server ${dir}/redis.conf
        ready: &ready
          command: >-
            sh -c 'redis-cli -h ${ip} cluster info | grep -q cluster_state:ok &&
            [ $$(redis-cli -h ${ip} info replication | grep -c "connected_slaves:1\|master_link_status:up") = 1 ]'
          within: 40s
        needs: &needs {redis-server: redis-server, redis-cli: redis-tools}
      n2: &node
        files: *files
        run: *run
        ready: *ready
        needs: *needs
      n3: *node
      n4: *node
      n5: *node
      # The last node creates the cluster: three masters, with n4, n5 and n6 as replicas of n1, n2 and n3.
      n6:
        files: *files
        run:
          - *run
          - >-
            sh -c 'for h in ${n1.ip} ${n2.ip} ${n3.ip} ${n4.ip} ${n5.ip} ${n6.ip}; do
            until redis-cli -h $$h ping; do sleep 0.1; done; done;
            redis-cli --cluster create ${n1.ip}:6379 ${n2.ip}:6379 ${n3.ip}:6379 --cluster-yes &&
            sleep 1;
            for p in ${n4.ip}=${n1.ip} ${n5.ip}=${n2.ip} ${n6.ip}=${n3.ip}; do redis-cli --cluster add-node
            $${p%=*}:6379 $${p#*=}:6379 --cluster-slave --cluster-master-id
            $$(redis-cli -h $${p#*=} cluster myid) || exit; done'
        ready: *ready
        needs: *needs
  faults:
    - {name: short, at: 5s, for: 2s, partition: {isolate: n1}}
    - {name: long, at: 15s, for: 12s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: slot, system: redis-cluster, endpoints: [n1, n4], every: 50ms}
    workloads:
      - {name: keys, system: redis-cluster, check: set, endpoints: [n1, n2, n3], clients: 3, rate: 100/s,
         wait_replicas: {if: cure, then: 1}}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
  # WAIT protects writers, not readers: the old master still shows writes that it will discard.
  allow: {if: cure, then: [writes.vanished]}
