{{- /* SPDX-License-Identifier: GPL-2.0-only */ -}}
{{- /* The chart modifies the same files that `kubectl apply -k chaos/k8s` takes; `files` has links to them. */ -}}

{{- /* "true" if the object . exists and this release owns it. The arguments are the context and the result of `lookup`. */ -}}
{{- define "chaos.owns" -}}
{{- $release := (index . 0).Release }}
{{- $annotations := dig "metadata" "annotations" dict (index . 1) }}
{{- if and (eq (get $annotations "meta.helm.sh/release-name") $release.Name)
  (eq (get $annotations "meta.helm.sh/release-namespace") $release.Namespace) }}true{{ end }}
{{- end }}

{{- /* The first chart ignored -n and created the namespace netchaos. Its releases stay there. */ -}}
{{- define "chaos.namespace" -}}
{{- if include "chaos.owns" (list . (lookup "v1" "Namespace" "" "netchaos")) }}netchaos{{ else }}{{ .Release.Namespace }}{{ end }}
{{- end }}

{{- /* The kinds of Chaos Mesh that the agents run, separated by commas. */ -}}
{{- define "chaos.kinds" -}}
{{- $kinds := .Values.chaosmesh }}
{{- if not (kindIs "slice" $kinds) }}
{{- $kinds = ternary (list "NetworkChaos" "PodChaos" "DNSChaos" "HTTPChaos" "Workflow" "Schedule") list (eq true $kinds) }}
{{- end }}
{{- if and (has "Schedule" $kinds) (lt (len $kinds) 6) }}
{{- fail "chaosmesh: Schedule needs all other kinds, because the agents reconcile the objects that it creates" }}
{{- end }}
{{- join "," $kinds }}
{{- end }}

{{- /* Their resources in the API, as a JSON list. */ -}}
{{- define "chaos.resources" -}}
{{- include "chaos.kinds" . | lower | replace "workflow" "workflows" | replace "schedule" "schedules" | splitList "," | compact | toJson }}
{{- end }}

{{- /* The objects of a file as a JSON list, moved to our namespace. The arguments are the context and the name. */ -}}
{{- define "chaos.read" -}}
{{- $root := index . 0 }}
{{- $ns := include "chaos.namespace" $root }}
{{- $text := $root.Files.Get (printf "files/%s.yaml" (index . 1))
  | replace "namespace: netchaos" (printf "namespace: %q" $ns)
  | replace "serviceaccount:netchaos:" (printf "serviceaccount:%s:" $ns) }}
{{- $objects := list }}
{{- range splitList "\n---\n" $text }}{{ $objects = append $objects (fromYaml .) }}{{ end }}
{{- toJson $objects }}
{{- end }}

{{- /* Rules of RBAC or of a policy as a JSON list, without the kinds that Chaos Mesh keeps. The arguments are the context and the rules. */ -}}
{{- define "chaos.rules" -}}
{{- $ours := include "chaos.resources" (index . 0) | fromJsonArray }}
{{- $rules := list }}
{{- range $rule := index . 1 }}
{{- if has "chaos-mesh.org" (default list $rule.apiGroups) }}
{{- $kept := list }}
{{- range $rule.resources }}{{ if has (trimSuffix "/status" .) $ours }}{{ $kept = append $kept . }}{{ end }}{{ end }}
{{- if $kept }}{{ $rules = append $rules (set $rule "resources" $kept) }}{{ end }}
{{- else }}
{{- $rules = append $rules $rule }}
{{- end }}
{{- end }}
{{- toJson $rules }}
{{- end }}

{{- /* Makes `helm uninstall` keep the object. */ -}}
{{- define "chaos.keep" -}}
{{- $_ := set .metadata "annotations" (merge (dict "helm.sh/resource-policy" "keep") (default dict .metadata.annotations)) }}
{{- end }}

{{- /* Sets the image of a pod. The arguments are the context and the pod's spec. */ -}}
{{- define "chaos.image" -}}
{{- $values := (index . 0).Values }}
{{- $pod := index . 1 }}
{{- $_ := set (first $pod.containers) "image" $values.image }}
{{- $_ := set (first $pod.containers) "imagePullPolicy" (default "IfNotPresent" $values.imagePullPolicy) }}
{{- with $values.imagePullSecrets }}{{ $_ := set $pod "imagePullSecrets" . }}{{ end }}
{{- end }}
