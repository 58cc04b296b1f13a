{{- if (.Values.dashboards).enabled }}
{{- include "sealwatch.requireFiles" . }}
{{- $dashboards := .Values.dashboards }}
{{- $metadata := dict
  "root" $
  "namespace" (default .Release.Namespace $dashboards.namespace)
  "labels" (default (dict "grafana_dashboard" "1") $dashboards.labels)
  "annotations" $dashboards.annotations }}
{{- $example := "https://sealwatch.example.org" }}
{{- $linkBase := include "sealwatch.linkBase" . | default $example }}
{{- range $path, $_ := .Files.Glob "files/alerts/dashboards/*.json" }}
{{- $name := base $path | trimSuffix ".json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sealwatch.metadata" (set $metadata "suffix" (print "dashboard-" $name)) | nindent 2 }}
data:
  {{- /* The sidecar writes the keys of all ConfigMaps into one folder. */}}
  sealwatch-{{ $name }}.json: |
    {{- $.Files.Get $path | replace (toJson $example) (toJson $linkBase) | trim | nindent 4 }}
{{- end }}
{{- end }}
