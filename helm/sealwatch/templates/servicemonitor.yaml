{{- if .Values.serviceMonitor.enabled }}
{{- $namespace := default .Release.Namespace .Values.serviceMonitor.namespace }}
{{- $isElsewhere := ne $namespace .Release.Namespace }}
{{- $tls := default dict .Values.serviceMonitor.tlsConfig }}
{{- if and $isElsewhere (or .Values.serviceMonitor.basicAuth $tls.ca $tls.cert $tls.keySecret) }}
  {{- fail (printf "cannot put the ServiceMonitor into %s: the operator would look there for the Secrets and ConfigMaps of serviceMonitor.tlsConfig and serviceMonitor.basicAuth, but the chart expects them in %s; unset serviceMonitor.namespace, or write your own ServiceMonitor in extraObjects" $namespace .Release.Namespace) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "sealwatch.monitoringMetadata" (dict "root" $ "values" .Values.serviceMonitor) | nindent 2 }}
spec:
  {{- if $isElsewhere }}
  namespaceSelector:
    matchNames: [{{ quote .Release.Namespace }}]
  {{- end }}
  selector:
    matchLabels:
      {{- include "sealwatch.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      {{- /* The operator drops a ServiceMonitor whose timeout is longer than its interval. */}}
      {{- $now := now }}
      {{- $isShorter := (dateModify .Values.serviceMonitor.interval $now).Before (dateModify .Values.serviceMonitor.scrapeTimeout $now) }}
      interval: {{ ternary .Values.serviceMonitor.scrapeTimeout .Values.serviceMonitor.interval $isShorter }}
      scrapeTimeout: {{ .Values.serviceMonitor.scrapeTimeout }}
      {{- if eq (include "sealwatch.scheme" .) "https" }}
      scheme: https
      {{- /* Prometheus connects to the pod's IP address, which is in no certificate. */}}
      tlsConfig:
        {{- merge (deepCopy $tls) (dict "serverName" (include "sealwatch.serviceHost" .)) | toYaml | nindent 8 }}
      {{- end }}
      {{- with .Values.serviceMonitor.basicAuth }}
      basicAuth:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.serviceMonitor.relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
