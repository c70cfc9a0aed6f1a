# SPDX-License-Identifier: GPL-2.0-only
#
# Three etcd servers without persistent volumes, to demonstrate a partition. Do not store data in them.
apiVersion: v1
kind: Service
metadata:
  name: etcd
spec:
  clusterIP: None
  # They must resolve each other before they are ready, because readiness requires a leader.
  publishNotReadyAddresses: true
  selector: {app: etcd}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: etcd
data:
  # etcd-0 has a different election timeout, as after a half-finished configuration change. It takes five to ten seconds to
  # notice that it has lost its followers, which elect a new leader after two. Probes and clients use the gRPC gateway, which
  # etcd enables by default, but not with a configuration file.
  etcd-0.yaml: |
    name: etcd-0
    data-dir: /data
    heartbeat-interval: 100
    election-timeout: 5000
    listen-peer-urls: http://0.0.0.0:2380
    listen-client-urls: http://0.0.0.0:2379
    initial-advertise-peer-urls: http://etcd-0.etcd:2380
    advertise-client-urls: http://etcd-0.etcd:2379
    enable-grpc-gateway: true
    initial-cluster: etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
  etcd-1.yaml: |
    name: etcd-1
    data-dir: /data
    heartbeat-interval: 100
    election-timeout: 1000
    listen-peer-urls: http://0.0.0.0:2380
    listen-client-urls: http://0.0.0.0:2379
    initial-advertise-peer-urls: http://etcd-1.etcd:2380
    advertise-client-urls: http://etcd-1.etcd:2379
    enable-grpc-gateway: true
    initial-cluster: etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
  etcd-2.yaml: |
    name: etcd-2
    data-dir: /data
    heartbeat-interval: 100
    election-timeout: 1000
    listen-peer-urls: http://0.0.0.0:2380
    listen-client-urls: http://0.0.0.0:2379
    initial-advertise-peer-urls: http://etcd-2.etcd:2380
    advertise-client-urls: http://etcd-2.etcd:2379
    enable-grpc-gateway: true
    initial-cluster: etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: etcd
spec:
  serviceName: etcd
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: etcd}
  template:
    metadata:
      labels: {app: etcd}
    spec:
      # Prefer different nodes, so that the partition also crosses nodes.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app: etcd}}
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.4.23
          # No shell: the images of newer versions have none.
          command: [etcd, --config-file=/etc/etcd/$(NAME).yaml]
          env:
            - name: NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          readinessProbe:
            httpGet: {path: /health, port: client}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/etcd}
      volumes:
        - name: config
          configMap: {name: etcd}
        - name: data
          emptyDir: {}
---
# The experiment isolates etcd-0, so etcd-0 is made the leader first, in the forty seconds before that. Its member ID is the
# hash of its peer URL and the cluster's token: the same each time.
apiVersion: batch/v1
kind: Job
metadata:
  name: etcd-0-leads
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: move-leader
          image: quay.io/coreos/etcd:v3.4.23
          env:
            - {name: ETCDCTL_API, value: "3"}
          command:
            - etcdctl
            - --endpoints=etcd-0.etcd:2379,etcd-1.etcd:2379,etcd-2.etcd:2379
            - --dial-timeout=60s
            - --command-timeout=60s
            - move-leader
            - 69691ed70da97612
