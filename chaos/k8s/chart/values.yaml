# SPDX-License-Identifier: GPL-2.0-only

# The image in your registry: that of a release, or one built by chaos/k8s/Dockerfile.
image: chaos:0.1.0
imagePullPolicy: IfNotPresent
# For example: [{name: registry}]
imagePullSecrets: []

# For the agents. The default resources are those of chaos/k8s/daemonset.yaml.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 2048Mi}
# Faults cannot act on pods of a node without an agent. For none, use []; null keeps the default.
tolerations: [{operator: Exists}]
nodeSelector: {}
affinity: {}
priorityClassName: system-node-critical
podLabels: {}
podAnnotations: {}

# Also render the release's namespace, with the label that Pod Security needs. This is for `helm template`; `helm install` has
# --create-namespace.
createNamespace: false

# The kinds of Chaos Mesh that the agents run, and whose CRDs are installed: true for all, false for none, or a list such as
# [NetworkChaos, DNSChaos]. See "Migrating from Chaos Mesh" in chaos/docs/kubernetes.md.
chaosmesh: true

# Install the admission policies, which need Kubernetes 1.30. Without them, `allow-from=@rights` allows nothing, and the agents
# refuse Tasks and probes with `exec` or `state`.
admissionPolicies: true

# Select only pods in namespaces with the annotation netchaos.dev/inject=enabled.
optIn: false

rbac:
  # Add the ClusterRoles chaos-view and chaos-edit to view, edit and admin. Whoever may edit a namespace can then disrupt its pods.
  aggregate: false

monitoring:
  # A PrometheusRule, for the Prometheus Operator.
  alerts: false
  # A ConfigMap that Grafana's sidecar loads.
  dashboard: false
  # A PodMonitor, with the token of an account that may only read the metrics.
  podMonitor: false
  # The labels by which Prometheus selects rules and monitors.
  labels: {}

# Keep the reports of all runs in a PersistentVolume.
reports:
  enabled: false
  storage: 5Gi
  storageClassName: ""
  keepRuns: 1000
  keepAge: 2160h
  keepSize: 4GiB
  resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
  tolerations: []
  nodeSelector: {}

# Let the agents set the node-wide /sys/kernel/rcu_expedited while they attach to many pods. Runs start and end faster, but RCU
# interrupts all CPUs meanwhile. See "Resource usage on a node" in chaos/docs/kubernetes.md.
rcuExpedited: false

# Additional options for `chaos agent`.
args: []
