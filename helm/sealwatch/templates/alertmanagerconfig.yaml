{{- if (.Values.alertmanagerConfig).enabled }}
{{- $webhook := required "alertmanagerConfig needs sealwatch's webhook: set config.alertmanager.token" .Values.config.alertmanager }}
{{- $http := deepCopy (default dict .Values.alertmanagerConfig.httpConfig) }}
{{- if and (eq (include "sealwatch.scheme" .) "https") (not $http.tlsConfig) }}
  {{- $_ := set $http "tlsConfig" (pick (default dict .Values.serviceMonitor.tlsConfig) "ca" "cert" "keySecret" "serverName" "insecureSkipVerify") }}
{{- end }}
{{- if and (or $webhook.token $webhook.basicAuth) (not (or $http.authorization $http.basicAuth $http.bearerTokenSecret)) }}
  {{- $file := default "" ($webhook.token).file }}
  {{- if not (regexMatch "^/etc/sealwatch/secrets/[^/]+/[^/]+$" $file) }}
    {{- fail "cannot tell which Secret Alertmanager logs in with: make config.alertmanager.token a file of `secrets`, or set authorization or basicAuth in alertmanagerConfig.httpConfig" }}
  {{- end }}
  {{- $_ := set $http "authorization" (dict "type" "Bearer" "credentials" (dict "name" (base (dir $file)) "key" (base $file))) }}
{{- end }}
{{- $shipped := .Files.Get "files/alertmanager.json" | fromJson }}
{{- with .Values.alertmanagerConfig.matchers }}
  {{- $_ := set $shipped.route "matchers" . }}
{{- end }}
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "labels" .Values.alertmanagerConfig.labels) | nindent 2 }}
spec:
  route:
    {{- toYaml $shipped.route | nindent 4 }}
  receivers:
    - name: {{ $shipped.route.receiver }}
      webhookConfigs:
        - url: {{ hasKey $http "tlsConfig" | ternary "https" "http" }}://{{ include "sealwatch.serviceHost" . }}:{{ .Values.service.port }}/alertmanager
          sendResolved: true
          httpConfig:
            {{- set $http "followRedirects" false | toYaml | nindent 12 }}
  inhibitRules:
    {{- toYaml $shipped.inhibitRules | nindent 4 }}
{{- end }}
