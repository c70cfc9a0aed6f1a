# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-slow-disk
  annotations:
    risk: Slow responses
    system: etcd {etcd-server} ×3
    expected: A slow disk increases the latency of requests.
    source: etcd's documentation, Hardware recommendations
    fails: latency.intended.p50
  description: >-
    Three etcd servers; for 20 seconds, each fsync() of the leader takes a second. It still sends heartbeats within
    the election timeout, so unlike a paused leader it is not replaced. Every write waits for its disk, although the
    two healthy servers are a majority.
  cure: >-
    Alert on the duration of fsync(), and move the leadership to a healthy server. With `--set cure=true` an operator
    does so after two seconds.
spec:
  vars:
    cure: false
  duration: 32s
  lab:
    nodes:
      n1:
        run: &run >-
          etcd --name ${node} --data-dir ${dir}/data --pre-vote --heartbeat-interval 500 --election-timeout 5000
          --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
          --listen-client-urls http://${ip}:2379,http://127.0.0.1:2379 --advertise-client-urls http://${ip}:2379
          --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
        # The fault targets the leader, so n1 is made the leader before it counts as ready.
        ready:
          command: >-
            sh -c 'etcdctl --endpoints ${n1.ip}:2379,${n2.ip}:2379,${n3.ip}:2379 move-leader
            $$(etcdctl --endpoints ${ip}:2379 endpoint status | cut -d " " -f 2 | tr -d ,)'
          within: 60s
        needs: &needs {etcd: etcd-server, etcdctl: etcd-client}
      n2: &follower
        run: *run
        ready: {tcp: 2379, within: 60s}
        needs: *needs
      n3: *follower
  faults:
    - {name: slow, at: 5s, for: 20s, to: n1, disk: {latency: 1s}}
    - if: cure
      then:
        name: move-leader
        after: {fault: slow, begins: 2s}
        to: n2
        command:
          run: >-
            etcdctl --command-timeout 20s --endpoints ${n1.ip}:2379 move-leader
            $$(etcdctl endpoint status | cut -d " " -f 2 | tr -d ,)
          sh: true
  observe:
    roles:
      - {resource: etcd, system: etcd, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [n2, n3], rate: 10/s, reads: 0, timeout: 5s}
  expect:
    - writes.lost == 0
    - latency.intended.p50 in fault <= 500ms
