# SPDX-License-Identifier: GPL-2.0-only
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: chaos-agent
  namespace: netchaos
  labels:
    app.kubernetes.io/name: chaos-agent
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: chaos-agent
  # One node at a time. Runs survive the update: the new agent takes over the pinned faults and keeps the end time.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: chaos-agent
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9797"
        # The default AppArmor profile hides the processes of pods that have another profile or none. Kubernetes 1.30 has the
        # field securityContext.appArmorProfile for this, but older versions reject it; the API server derives it from the
        # annotation, with a warning.
        container.apparmor.security.beta.kubernetes.io/agent: unconfined
    spec:
      serviceAccountName: chaos-agent
      priorityClassName: system-node-critical
      # Faults can select pods on any node, so the agents tolerate all taints.
      tolerations:
        - operator: Exists
      # hostNetwork keeps the agent from being cut off by its own faults, and gives it no address that a fault could select.
      # hostPID is needed because a pod's network namespace is found through its processes.
      hostNetwork: true
      hostPID: true
      dnsPolicy: ClusterFirstWithHostNet
      # When the DaemonSet is deleted, the agents remove all faults within this period.
      terminationGracePeriodSeconds: 20
      containers:
        - name: agent
          image: chaos:0.1.0
          imagePullPolicy: IfNotPresent
          args: [agent, --node, $(NODE_NAME), --dir, /var/lib/chaos, --pins, /sys/fs/bpf/chaos]
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MEMORY_LIMIT
              valueFrom: {resourceFieldRef: {resource: limits.memory}}
          ports:
            - {name: http, containerPort: 9797}
          # Liveness: the event loop is running. Readiness: the Experiments have been listed, and the BPF programs can be
          # loaded.
          livenessProbe:
            httpGet: {path: /healthz, port: http, host: 127.0.0.1}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, host: 127.0.0.1}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            # This is the default quota of eight namespaces, and 448 MiB for the agent;
            # see "Resource usage on a node" in chaos/docs/kubernetes.md.
            limits: {memory: 2048Mi}
          securityContext:
            privileged: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            # RuntimeDefault allows bpf(), setns() and mount() to processes with the respective capability. It is the default
            # on most nodes, and is set explicitly for policies that require it.
            seccompProfile: {type: RuntimeDefault}
            capabilities:
              drop: [ALL]
              # Only the launcher and the runs keep these. The process that talks to the API server and serves HTTP drops them
              # all; see "In a cluster" in chaos/docs/security.md.
              add:
                # To load and attach BPF programs, and to create qdiscs, veth pairs and routes in the pods' namespaces.
                - NET_ADMIN
                # For setns() into a pod's network namespace. It also covers CAP_BPF and CAP_PERFMON. On Linux 5.10 add
                # SYS_RESOURCE, because BPF maps count against RLIMIT_MEMLOCK there.
                - SYS_ADMIN
                # To read /proc/PID/ns of pods' processes, which may have capabilities that this list lacks.
                - SYS_PTRACE
                # `kill` of processes in pods, which may run as any user.
                - KILL
                # Probes and clients run as "nobody", so that a server that compromises one cannot access files of root. The
                # agent runs as 65529, so that it cannot signal or trace the processes of the node.
                - SETUID
                - SETGID
          volumeMounts:
            - {name: runs, mountPath: /var/lib/chaos}
            - {name: run, mountPath: /run}
            - {name: tmp, mountPath: /tmp}
            - {name: cgroup, mountPath: /sys/fs/cgroup, readOnly: true}
            - {name: tun, mountPath: /dev/net}
            - {name: bpf, mountPath: /sys/fs/bpf}
      volumes:
        # The records of runs until they are collected, and the state from which a restarted agent continues.
        - name: runs
          hostPath: {path: /var/lib/chaos, type: DirectoryOrCreate}
        # Control sockets of the children.
        - name: run
          emptyDir: {medium: Memory}
        - name: tmp
          emptyDir: {}
        # Pods are found by the UID in the names of their cgroups.
        - name: cgroup
          hostPath: {path: /sys/fs/cgroup}
        # Without the fq qdisc, a process queues delayed packets behind a TAP device (/dev/net/tun).
        - name: tun
          hostPath: {path: /dev/net, type: DirectoryOrCreate}
        # Faults are pinned here while the agent is replaced. If the host has no bpffs mounted, they end with the agent.
        - name: bpf
          hostPath: {path: /sys/fs/bpf}
