{{- /* A Role and its binding; without a namespace, a ClusterRole. Takes a dict of `root`, `name` or `suffix`, `namespace` and `rules`. */}}
{{- define "sealwatch.role" }}
{{- $kind := empty .namespace | ternary "ClusterRole" "Role" }}
{{- $metadata := include "sealwatch.metadata" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- $metadata | nindent 2 }}
rules:
  {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ (fromYaml $metadata).name | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "sealwatch.serviceAccountName" .root }}
    namespace: {{ .root.Release.Namespace | quote }}
{{- end }}

{{- if .Values.rbac.create }}

{{- $rules := list (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "list" "watch")) }}
{{- if include "sealwatch.checksHardening" . }}
  {{- $rules = append $rules (dict "apiGroups" (list "networking.k8s.io") "resources" (list "networkpolicies") "verbs" (list "list")) }}
{{- end }}
{{- range include "sealwatch.podNamespaces" . | fromJsonArray }}
  {{- include "sealwatch.role" (dict "root" $ "suffix" "discovery" "namespace" . "rules" $rules) }}
{{- end }}

{{- range $namespace, $names := include "sealwatch.cronJobs" . | fromJson }}
  {{- /* By name, because a CronJob's template may hold credentials. */}}
  {{- $rule := dict "apiGroups" (list "batch") "resources" (list "cronjobs") "resourceNames" $names "verbs" (list "get") }}
  {{- include "sealwatch.role" (dict "root" $ "suffix" "backups" "namespace" $namespace "rules" (list $rule)) }}
{{- end }}

{{- /* The verbs of each resource and name, in the order of their keys. Names with the same verbs then share a rule. */}}
{{- $byNamespace := dict }}
{{- range include "sealwatch.grants" . | fromJsonArray }}
  {{- $namespace := default "" .namespace }}
  {{- $byKey := get $byNamespace $namespace | default dict }}
  {{- $key := list .apiGroup .resource (default "" .name) | join " " }}
  {{- $rule := get $byKey $key | default (dict "apiGroups" (list .apiGroup) "resources" (list .resource) "verbs" list) }}
  {{- with .name }}{{ $_ := set $rule "resourceNames" (list .) }}{{ end }}
  {{- $_ := set $byKey $key (set $rule "verbs" (append $rule.verbs .verb | uniq | sortAlpha)) }}
  {{- $_ := set $byNamespace $namespace $byKey }}
{{- end }}
{{- range $namespace, $byKey := $byNamespace }}
  {{- $rules := list }}
  {{- $shared := dict }}
  {{- range $byKey }}
    {{- $key := list .apiGroups .resources .verbs (empty .resourceNames) | toJson }}
    {{- if hasKey $shared $key }}
      {{- $rule := get $shared $key }}
      {{- $_ := set $rule "resourceNames" (concat $rule.resourceNames .resourceNames) }}
    {{- else }}
      {{- $_ := set $shared $key . }}
      {{- $rules = append $rules . }}
    {{- end }}
  {{- end }}
  {{- include "sealwatch.role" (dict "root" $ "name" (include "sealwatch.qualifiedName" $) "namespace" $namespace "rules" $rules) }}
{{- end }}

{{- end }}
