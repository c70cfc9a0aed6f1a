# SPDX-License-Identifier: GPL-2.0-only
#
# A PodChaos with the action pod-kill deletes pods. Without this permission, the agents report an error in its status. With
# it, anyone who may create a PodChaos or an Experiment in a namespace can delete the pods of that namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: chaos-agent-pods
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: chaos-agent-pods
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: chaos-agent-pods
subjects:
  - kind: ServiceAccount
    name: chaos-agent
    namespace: netchaos
---
# A Task of a Workflow needs a pod. This role is unbound until an administrator binds it to the agents in one namespace:
#
#   kubectl -n shop create rolebinding chaos-tasks --clusterrole=chaos-agent-tasks --serviceaccount=netchaos:chaos-agent
#
# With a ClusterRoleBinding, an attacker who compromises one agent could start any pod in the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: chaos-agent-tasks
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, deletecollection]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
