{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "labels" .Values.serviceMonitor.labels) | nindent 2 }}
spec:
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
        {{- merge (deepCopy (default dict .Values.serviceMonitor.tlsConfig)) (dict "serverName" (include "sealwatch.serviceHost" .)) | toYaml | nindent 8 }}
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
