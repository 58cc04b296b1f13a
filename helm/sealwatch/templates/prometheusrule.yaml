{{- if .Values.prometheusRule.enabled }}
{{- include "sealwatch.requireFiles" . }}
{{- /* The same changes as `sealwatch alerts --set` makes. */}}
{{- $thresholds := .Values.prometheusRule.thresholds | default dict }}
{{- $changes := .Values.prometheusRule.alerts | default dict }}
{{- $labels := deepCopy (default dict .Values.prometheusRule.alertLabels) }}
{{- if (.Values.alertmanagerConfig).enabled }}
  {{- /* The operator applies an AlertmanagerConfig only to alerts with its namespace, and the rules drop that label. */}}
  {{- $_ := set $labels "namespace" .Release.Namespace }}
{{- end }}
{{- $linkBase := include "sealwatch.linkBase" . }}
{{- $needed := include "sealwatch.neededRules" . | fromJsonArray }}
{{- $groups := list }}
{{- $knownAlerts := list }}
{{- $knownThresholds := list }}
{{- range $path, $_ := .Files.Glob "files/alerts/*.rules.yaml" }}
  {{- range $group := (fromYaml ($.Files.Get $path)).groups }}
    {{- $rules := list }}
    {{- range $rule := $group.rules }}
      {{- $knownAlerts = append $knownAlerts $rule.alert }}
      {{- $name := or $rule.alert $rule.record }}
      {{- if eq $name "cluster:sealwatch_threshold:last" }}
        {{- $name = printf "%s{name=%q}" $name $rule.labels.name }}
        {{- $knownThresholds = append $knownThresholds $rule.labels.name }}
        {{- if hasKey $thresholds $rule.labels.name }}
          {{- $number := get $thresholds $rule.labels.name | toJson | trimAll "\"" }}
          {{- $_ := set $rule "expr" (regexReplaceAllLiteral "^max.*\nor max.*\nor [0-9.]+" $rule.expr $number) }}
        {{- end }}
      {{- end }}
      {{- if $rule.alert }}
        {{- $_ := set $rule "labels" (merge $rule.labels $labels) }}
        {{- with $linkBase }}
          {{- $label := "$externalLabels.sealwatch_url" }}
          {{- $_ := set $rule.annotations "runbook_url" (replace $label (printf "or %s %q" $label .) $rule.annotations.runbook_url) }}
        {{- end }}
      {{- end }}
      {{- $change := get $changes $name | default dict }}
      {{- with $change.for }}{{ $_ := set $rule "for" . }}{{ end }}
      {{- with $change.severity }}{{ $_ := set $rule.labels "severity" . }}{{ end }}
      {{- if and (dig "enabled" true $change) (or $.Values.prometheusRule.allRules (has $name $needed)) }}{{ $rules = append $rules $rule }}{{ end }}
    {{- end }}
    {{- if $rules }}{{ $groups = append $groups (set $group "rules" $rules) }}{{ end }}
  {{- end }}
{{- end }}
{{- range $name := keys $thresholds }}
  {{- if not (has $name $knownThresholds) }}
    {{- fail (printf "prometheusRule.thresholds: there is no threshold %q; known: %s" $name (join ", " (sortAlpha (uniq $knownThresholds)))) }}
  {{- end }}
{{- end }}
{{- range $name := keys $changes }}
  {{- if not (has $name $knownAlerts) }}
    {{- fail (printf "prometheusRule.alerts: there is no alert %q; `sealwatch alerts --list --all` and docs/reference/alerts.md name them all" $name) }}
  {{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "sealwatch.monitoringMetadata" (dict "root" $ "values" .Values.prometheusRule) | nindent 2 }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
