# SPDX-License-Identifier: GPL-2.0-only
#
#   chaos explore chaos/explore/etcd-delay.yaml --vary delay=1ms..1s
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-delay
  description: >-
    Three etcd servers with the default timeouts. For 8 seconds, each packet between them is delayed.
    How much delay can they tolerate before the writes of clients time out after a second?
spec:
  vars:
    delay: 50ms # one way
  duration: 15s
  lab:
    nodes:
      n1: &etcd
        run: >-
          etcd --name ${node} --data-dir ${dir}/data
          --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
          --listen-client-urls http://${ip}:2379,http://127.0.0.1:2379 --advertise-client-urls http://${ip}:2379
          --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
        ready: {http: "http://${ip}:2379/health", within: 60s}
        needs: {etcd: etcd-server}
      n2: *etcd
      n3: *etcd
  faults:
    - {name: wan, at: 3s, for: 8s, from: [n1, n2, n3], to: [n1, n2, n3], delay: "${delay}"}
  observe:
    roles:
      - {resource: etcd, system: etcd, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [n1, n2, n3], rate: 15/s, timeout: 1s}
  expect:
    - writes.lost == 0
    - latency.intended.p90 in fault < 1s
