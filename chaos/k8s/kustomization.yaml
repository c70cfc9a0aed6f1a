# SPDX-License-Identifier: GPL-2.0-only
#
# kubectl apply -k chaos/k8s
#
# The image is yours: built by chaos/k8s/Dockerfile, and put where the nodes find it. Another name than chaos:0.1.0
# is one entry of `images` in a kustomization of your own that has this directory as its resource:
#
#   resources: [chaos/k8s]
#   images: [{name: chaos, newName: registry.example.org/chaos, newTag: "0.1.0"}]
#
# Where Chaos Mesh runs, the agents must leave its kinds to it, or each fault is there twice:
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
