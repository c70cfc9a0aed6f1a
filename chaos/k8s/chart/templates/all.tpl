{{- /* SPDX-License-Identifier: GPL-2.0-only */ -}}
{{- /* The same files that `kubectl apply -k chaos/k8s` takes; `files` has links to them. */ -}}
{{- $parts := list "namespace" "crd-experiment" "crd-experimentschedule" "crd-result" "rbac" }}
{{- if .Values.chaosmesh }}{{ $parts = concat $parts (list "chaosmesh" "chaosmesh-faults" "chaosmesh-rbac") }}{{ end }}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}{{ $parts = append $parts "policy" }}{{ end }}
{{- range $parts }}
---
{{ $.Files.Get (printf "files/%s.yaml" .) }}
{{- end }}
---
{{- $agent := .Files.Get "files/daemonset.yaml" | fromYaml }}
{{- $container := index $agent.spec.template.spec.containers 0 }}
{{- $args := concat $container.args .Values.args }}
{{- if not .Values.chaosmesh }}{{ $args = append $args "--no-chaosmesh" }}{{ end }}
{{- if .Values.rcuExpedited }}{{ $args = append $args "--rcu-expedited=on" }}{{ end }}
{{- $_ := set $container "image" .Values.image }}
{{- $_ := set $container "args" $args }}
{{ toYaml $agent }}
