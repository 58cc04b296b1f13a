{{/* The values at a key such as clusters.*.kmsKeys, as a JSON list. Takes a dict of config and key. */}}
{{- define "sealwatch.valuesAt" -}}
{{- $values := list .config -}}
{{- range $name := splitList "." .key -}}
  {{- $next := list -}}
  {{- range $value := $values -}}
    {{- if kindIs "slice" $value -}}
      {{- range $index, $item := $value }}{{ if has $name (list "*" (toString $index)) }}{{ $next = append $next $item }}{{ end }}{{ end -}}
    {{- else if and (kindIs "map" $value) (hasKey $value $name) -}}
      {{- $next = append $next (get $value $name) -}}
    {{- end -}}
  {{- end -}}
  {{- $values = $next -}}
{{- end -}}
{{- toJson $values -}}
{{- end -}}

{{/* The alerts that can fire with the configuration, and their recording rules, as a JSON list. `sealwatch alerts` chooses the same. */}}
{{- define "sealwatch.neededRules" -}}
{{- $data := .Files.Get "files/rule-needs.json" | fromJson -}}
{{- $config := include "sealwatch.config" . | fromYaml -}}
{{- $collectors := include "sealwatch.collectors" . | fromJsonArray -}}
{{- $needed := list -}}
{{- range $alert, $entry := $data.alerts -}}
  {{- range $need := $entry.needs -}}
    {{- $isMet := not $need.keys -}}
    {{- range $key := $need.keys -}}
      {{- range include "sealwatch.valuesAt" (dict "config" $config "key" $key) | fromJsonArray -}}
        {{- if or . (kindIs "map" .) }}{{ $isMet = true }}{{ end -}}
      {{- end -}}
    {{- end -}}
    {{- range $need.collectors }}{{ if not (has . $collectors) }}{{ $isMet = false }}{{ end }}{{ end -}}
    {{- with $need.unlessOff -}}
      {{- if eq (include "sealwatch.valuesAt" (dict "config" $config "key" .)) "[false]" }}{{ $isMet = false }}{{ end -}}
    {{- end -}}
    {{- if $isMet }}{{ $needed = concat $needed (list $alert) $entry.records }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- toJson (uniq $needed) -}}
{{- end -}}
