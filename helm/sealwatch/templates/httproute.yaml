{{- if (.Values.httpRoute).enabled }}
{{- if not .Values.httpRoute.parentRefs }}
{{- fail "set httpRoute.parentRefs to the Gateway that serves the route" }}
{{- end }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "annotations" .Values.httpRoute.annotations) | nindent 2 }}
spec:
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  hostnames:
    {{- or .Values.httpRoute.hostnames (list (include "sealwatch.externalHost" .)) | toYaml | nindent 4 }}
  rules:
    {{- /* Before version 1.2, the Gateway API allows eight matches in a rule. */}}
    {{- range include "sealwatch.publishedPaths" (dict "root" $ "publish" .Values.httpRoute.publish) | fromJsonArray | chunk 8 }}
    - matches:
        {{- range . }}
        - path: { type: {{ ternary "PathPrefix" "Exact" .isPrefix }}, value: {{ quote .path }} }
        {{- end }}
      {{- with $.Values.httpRoute.filters }}
      filters:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      backendRefs:
        - name: {{ include "sealwatch.fullname" $ }}
          port: {{ $.Values.service.port }}
    {{- end }}
{{- end }}
