# SPDX-License-Identifier: GPL-2.0-only
apiVersion: v1
kind: ServiceAccount
metadata: {name: chaos-reports, namespace: netchaos}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: chaos-reports}
rules:
  - {apiGroups: [netchaos.dev], resources: [results], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: chaos-reports}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: chaos-reports}
subjects: [{kind: ServiceAccount, name: chaos-reports, namespace: netchaos}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: chaos-reports, namespace: netchaos}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: chaos-reports, namespace: netchaos}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: chaos-reports}}
  template:
    metadata: {labels: {app.kubernetes.io/name: chaos-reports}}
    spec:
      serviceAccountName: chaos-reports
      securityContext: {runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: reports
          image: chaos:0.1.0
          imagePullPolicy: IfNotPresent
          # Listen on loopback only. Anyone who may port-forward in this namespace can read all reports.
          args: [agent, --archive, /reports, --listen, "127.0.0.1:9797", --keep-runs, "1000", --keep-age, 2160h, --keep-size, 4GiB]
          # With this Secret, each report is also uploaded to an S3 bucket: CHAOS_BUCKET, AWS_ACCESS_KEY_ID,
          # AWS_SECRET_ACCESS_KEY, AWS_REGION.
          envFrom: [{secretRef: {name: chaos-bucket, optional: true}}]
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: reports, mountPath: /reports}]
      volumes:
        - {name: reports, persistentVolumeClaim: {claimName: chaos-reports}}
