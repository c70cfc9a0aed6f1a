# SPDX-License-Identifier: GPL-2.0-only
#
# kubectl apply -k chaos/k8s/monitoring
#
# Alerts for the Prometheus Operator, and a dashboard that Grafana's sidecar loads. Without it, import dashboard.json.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: netchaos
resources: [alerts.yaml]
configMapGenerator:
  - name: chaos-dashboard
    files: [dashboard.json]
    options: {disableNameSuffixHash: true, labels: {grafana_dashboard: "1"}}
