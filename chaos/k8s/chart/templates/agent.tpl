{{- /* SPDX-License-Identifier: GPL-2.0-only */ -}}
{{- $ns := include "chaos.namespace" . }}
{{- $base := include "chaos.read" (list . "namespace") | fromJsonArray }}
{{- if or .Values.createNamespace (include "chaos.owns" (list . (lookup "v1" "Namespace" "" $ns))) }}
{{- $_ := set (first $base).metadata "name" $ns }}
{{- include "chaos.keep" (first $base) }}
---
{{ toYaml (first $base) }}
{{- end }}
{{- $class := dig "priorityClassName" "system-node-critical" (merge dict .Values) }}
{{- if hasPrefix "system-" $class }}
{{- $_ := set (first (last $base).spec.scopeSelector.matchExpressions) "values" (list $class) }}
---
{{ toYaml (last $base) }}
{{- end }}

{{- $agent := include "chaos.read" (list . "daemonset") | fromJsonArray | first }}
{{- $template := $agent.spec.template }}
{{- $container := first $template.spec.containers }}
{{- $kinds := include "chaos.kinds" . }}
{{- $args := concat $container.args (.Values.args | default list) }}
{{- if not $kinds }}
{{- $args = append $args "--no-chaosmesh" }}
{{- else if kindIs "slice" .Values.chaosmesh }}
{{- $args = append $args (printf "--chaosmesh=%s" $kinds) }}
{{- end }}
{{- if .Values.optIn }}{{ $args = append $args "--opt-in" }}{{ end }}
{{- if .Values.rcuExpedited }}{{ $args = append $args "--rcu-expedited=on" }}{{ end }}
{{- $_ := set $container "args" $args }}
{{- include "chaos.image" (list . $template.spec) }}
{{- /* `helm upgrade --reuse-values` from the first chart has none of the following values. */}}
{{- if hasKey .Values "resources" }}{{ $_ := set $container "resources" .Values.resources }}{{ end }}
{{- range $key := list "tolerations" "nodeSelector" "affinity" "priorityClassName" }}
{{- if get $.Values $key }}
{{- $_ := set $template.spec $key (get $.Values $key) }}
{{- else if hasKey $.Values $key }}
{{- $_ := unset $template.spec $key }}
{{- end }}
{{- end }}
{{- $_ := merge $template.metadata.labels (default dict .Values.podLabels) }}
{{- $_ := mergeOverwrite $template.metadata.annotations (default dict .Values.podAnnotations) }}
---
{{ toYaml $agent }}
