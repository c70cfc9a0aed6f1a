# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader-isolated
  annotations:
    risk: Two leaders
    system: etcd {etcd-server} ×3
    expected: No write is lost. The returning server causes an election, unless it has pre-vote.
    source: "Jepsen, etcd 3.4.3; Ongaro, Consensus: Bridging Theory and Practice, section 9.6"
    fails: availability.leaderless
    shows: writes.lost split_brain.level availability.leaderless
  description: >-
    Three etcd servers; the leader is isolated for 12 seconds. For up to a second, two of them may claim leadership
    in different terms, but the old leader cannot commit, so no acknowledged write is lost. After the heal, the
    returning server's higher term deposes the new leader, and there is no leader for some seconds.
  cure: >-
    Raft's pre-vote, with which a server raises its term only if a quorum would vote for it: start etcd with
    --pre-vote, which is the default since 3.5.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
    flags: {if: cure, then: "--pre-vote "}
  duration: 40s
  lab:
    nodes:
      n1: &etcd
        run: &run
          - >-
            etcd --name ${node} --data-dir ${dir}/data
            ${flags}--heartbeat-interval 100 --election-timeout 1000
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
      - {resource: etcd, system: etcd, endpoints: [n1, n2, n3], every: 50ms}
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [n1, n2, n3], rate: 20/s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
    # This counts only the time without a fault.
    - availability.leaderless <= 500ms
