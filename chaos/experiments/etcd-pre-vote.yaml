# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-pre-vote
  description: >-
    Three etcd servers with --pre-vote (the default since 3.5); the leader is isolated for 12 seconds. As without
    it, a new leader is elected within two seconds and no acknowledged write is lost. But the isolated leader does
    not increase its term, so it follows immediately after the heal: there is no second election and no write stall.
    Compare etcd-leader-isolated.
spec:
  duration: 40s
  lab:
    nodes:
      n1: &etcd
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
      - {resource: etcd, system: etcd, endpoints: [n1, n2, n3], every: 100ms}
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [n1, n2, n3], rate: 100/s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
