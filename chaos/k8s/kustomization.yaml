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
# Where Chaos Mesh is installed, use the chart, which can ignore its custom resources. Otherwise each fault is injected twice.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - crd-experiment.yaml
  - crd-experimentschedule.yaml
  - crd-result.yaml
  - rbac.yaml
  - user-roles.yaml
  - daemonset.yaml
  - policy.yaml
# An ExperimentSchedule embeds the spec of an Experiment, and gets its schema.
replacements:
  - source:
      name: experiments.netchaos.dev
      fieldPath: spec.versions.0.schema.openAPIV3Schema.properties.spec
    targets:
      - select: {name: experimentschedules.netchaos.dev}
        fieldPaths: [spec.versions.0.schema.openAPIV3Schema.properties.spec.properties.experiment]
