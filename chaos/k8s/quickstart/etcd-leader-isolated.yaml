# SPDX-License-Identifier: GPL-2.0-only
#
# The leader of the three etcd servers in etcd.yaml is isolated for 12 seconds from everything but its kubelet. For a few
# seconds two servers claim leadership, in different terms, but the old leader cannot commit, so no acknowledged write is
# lost. The run starts when the three pods have addresses, so this whole directory can be applied at once.
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader-isolated
spec:
  duration: 70s
  endpoints:
    etcd-0: {pods: {name: etcd-0}}
    etcd-1: {pods: {name: etcd-1}}
    etcd-2: {pods: {name: etcd-2}}
  faults:
    - {name: cut, at: 40s, for: 12s, partition: {isolate: etcd-0}}
  observe:
    roles:
      - {resource: etcd, system: etcd, endpoints: [etcd-0, etcd-1, etcd-2], every: 20ms}
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [etcd-0, etcd-1, etcd-2], clients: 3, max_clients: 30, rate: 100/s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
