# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-linearizable
  annotations: {risk: Stale reads}
  description: >-
    Three etcd servers; the leader is isolated for 12 seconds while clients on both sides read and write registers,
    update keys in transactions, increment a counter, and acquire a lock with a lease and a fencing token. The
    history is linearizable, the lock has one holder at a time, and tokens only increase. The price is that the
    minority is unavailable.
spec:
  duration: 40s
  lab:
    nodes:
      n1: &etcd
        run: &run
          - >-
            etcd --name ${node} --data-dir ${dir}/data
            --heartbeat-interval 100 --election-timeout 1000
            --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
            --listen-client-urls http://${ip}:2379,http://127.0.0.1:2379 --advertise-client-urls http://${ip}:2379
            --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
        # The fault targets the leader, so n1 is made the leader before it counts as ready.
        ready:
          command: >-
            sh -c 'etcdctl --endpoints ${n1.ip}:2379,${n2.ip}:2379,${n3.ip}:2379 move-leader
            $$(etcdctl --endpoints ${ip}:2379 endpoint status | cut -d " " -f 2 | tr -d ,)'
          within: 30s
        needs: &needs {etcd: etcd-server, etcdctl: etcd-client}
      n2: &follower
        run: *run
        ready: {tcp: 2379, within: 30s}
        needs: *needs
      n3: *follower
  faults:
    - {name: cut, at: 10s, for: 12s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: etcd, system: etcd, endpoints: [n1, n2, n3], every: 20ms}
    workloads:
      - {name: register, system: etcd, check: register, endpoints: [n1, n2, n3], clients: 6, max_clients: 12, rate: 60/s}
      - {name: cas, system: etcd, check: cas, endpoints: [n1, n2, n3], clients: 6, max_clients: 12, rate: 60/s}
      - {name: counter, system: etcd, check: counter, endpoints: [n1, n2, n3], clients: 3, max_clients: 12, rate: 30/s}
      - {name: lock, system: etcd, check: lock, endpoints: [n1, n2, n3], clients: 6, max_clients: 12, rate: 20/s}
  expect:
    - checks[register].verdict == pass
    - checks[cas].verdict == pass
    - checks[counter].verdict == pass
    - checks[lock].verdict == pass
    - checks[lock-tokens].verdict == pass
