# SPDX-License-Identifier: GPL-2.0-only
#
# The agents' permissions. They read no Secrets, and write no objects outside the two API groups except Events.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: chaos-agent
  namespace: netchaos
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: chaos-agent
rules:
  # The objects that specify runs.
  - apiGroups: [netchaos.dev]
    resources: [experiments, experimentschedules]
    verbs: [list, watch]
  - apiGroups: [chaos-mesh.org]
    resources: [networkchaos, podchaos, dnschaos, httpchaos, schedules, workflows]
    verbs: [list, watch]
  # The status has the start time, each node's state, and the verdict.
  - apiGroups: [netchaos.dev]
    resources: [experiments/status, experimentschedules/status]
    verbs: [patch]
  - apiGroups: [chaos-mesh.org]
    resources:
      [networkchaos/status, podchaos/status, dnschaos/status, httpchaos/status, schedules/status, workflows/status]
    verbs: [patch]
  # To remove the finalizer that Chaos Mesh has left on an object that is being deleted.
  - apiGroups: [chaos-mesh.org]
    resources: [networkchaos, podchaos, dnschaos, httpchaos, workflows]
    verbs: [patch]
  # A schedule creates an object when it is due, and deletes the oldest beyond its historyLimit.
  - apiGroups: [chaos-mesh.org]
    resources: [networkchaos, podchaos, dnschaos, httpchaos, workflows]
    verbs: [create, delete]
  - apiGroups: [netchaos.dev]
    resources: [experiments]
    verbs: [create, delete]
  # Permissions and quotas are annotations on namespaces, which tenants cannot write.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  # `allow-from: @rights`, Tasks, `exec` and `state` are honored only if the admission policy that checks them is installed.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [list, watch]
  # To resolve selectors to pods, with their nodes and addresses.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # Chaos Mesh's nodeSelectors match the labels of nodes.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  # Events on objects and pods, for `kubectl describe`. A repeated Event is patched with a higher count.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # The nodes' records in chunks, and the report. They are garbage-collected with the object.
  - apiGroups: [netchaos.dev]
    resources: [results]
    verbs: [create, get, patch]
  # A terminating agent checks whether it will be replaced. If not, it removes its faults.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [chaos-agent]
    verbs: [get]
  # Objects that are older than the agents' account are left alone.
  - apiGroups: [""]
    resources: [serviceaccounts]
    resourceNames: [chaos-agent]
    verbs: [list, watch]
  # To authenticate and authorize requests for metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
# For probes with `exec`. This role is unbound until an administrator binds it to the agents in one namespace:
#
#   kubectl -n shop create rolebinding chaos-exec --clusterrole=chaos-agent-exec --serviceaccount=netchaos:chaos-agent
#
# With a ClusterRoleBinding, an attacker who compromises one agent could run commands in any pod of the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: chaos-agent-exec
rules:
  - apiGroups: [""]
    resources: [pods/exec]
    verbs: [get, create]
---
# For the service account whose token Prometheus sends. The agents have no TLS, so give it no other permission.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: chaos-metrics
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: chaos-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: chaos-agent
subjects:
  - kind: ServiceAccount
    name: chaos-agent
    namespace: netchaos
