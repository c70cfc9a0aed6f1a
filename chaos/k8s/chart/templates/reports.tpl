{{- /* SPDX-License-Identifier: GPL-2.0-only */ -}}
{{- if (.Values.reports).enabled }}
{{- $values := .Values.reports }}
{{- range include "chaos.read" (list . "reports") | fromJsonArray }}
{{- if eq .kind "PersistentVolumeClaim" }}
{{- include "chaos.keep" . }}
{{- $_ := set .spec.resources.requests "storage" $values.storage }}
{{- if $values.storageClassName }}{{ $_ := set .spec "storageClassName" $values.storageClassName }}{{ end }}
{{- else if eq .kind "Deployment" }}
{{- include "chaos.image" (list $ .spec.template.spec) }}
{{- $container := first .spec.template.spec.containers }}
{{- if $values.resources }}{{ $_ := set $container "resources" $values.resources }}{{ end }}
{{- if $values.tolerations }}{{ $_ := set .spec.template.spec "tolerations" $values.tolerations }}{{ end }}
{{- if $values.nodeSelector }}{{ $_ := set .spec.template.spec "nodeSelector" $values.nodeSelector }}{{ end }}
{{- /* The last of two options counts. */}}
{{- $_ := set $container "args" (concat $container.args
  (list "--keep-runs" (int $values.keepRuns | toString) "--keep-age" $values.keepAge "--keep-size" $values.keepSize)) }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
