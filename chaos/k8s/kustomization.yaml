# SPDX-License-Identifier: GPL-2.0-only
#
# kubectl apply -k chaos/k8s
#
# Build the image with chaos/k8s/Dockerfile and push it to a registry. For a name other than chaos:0.1.0, write your own
# kustomization with this directory as a resource:
#
#   resources: [chaos/k8s]
#   images: [{name: chaos, newName: registry.example.org/chaos, newTag: "0.1.0"}]
#
# If Chaos Mesh is installed, the agents must ignore its kinds, or each fault is injected twice:
#
#   patches:
#     - target: {kind: DaemonSet}
#       patch: '[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--no-chaosmesh"}]'
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - crd-experiment.yaml
  - crd-experimentschedule.yaml
  - crd-result.yaml
  - rbac.yaml
  - daemonset.yaml
  - policy.yaml
