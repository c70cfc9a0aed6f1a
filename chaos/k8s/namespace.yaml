# SPDX-License-Identifier: GPL-2.0-only
apiVersion: v1
kind: Namespace
metadata:
  name: netchaos
  labels:
    # The agents use hostNetwork and hostPID, which Pod Security allows only at this level.
    pod-security.kubernetes.io/enforce: privileged
---
# Where an admission configuration limits the critical priority classes (GKE's does), pods may have one only in namespaces
# with a quota for it.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: chaos-agent
  namespace: netchaos
spec:
  hard: {pods: 10k}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical]}
