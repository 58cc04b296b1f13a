{{- $persistence := .Values.persistence }}
{{- $spec := dict }}
{{- if and (include "sealwatch.usesClaim" .) (not $persistence.existingClaim) }}
  {{- $spec = dict "accessModes" $persistence.accessModes "resources" (dict "requests" (dict "storage" $persistence.size)) }}
  {{- with $persistence.storageClass }}{{ $_ := set $spec "storageClassName" . }}{{ end }}
{{- else }}
  {{- $spec = include "sealwatch.earlierClaim" . | fromJson }}
{{- end }}
{{- if $spec }}
{{- $annotations := deepCopy (default dict $persistence.annotations) }}
{{- if include "sealwatch.isOn" $persistence.keep }}
  {{- /* Argo CD cannot look the claim up, and would prune it once the values no longer need it. */}}
  {{- $annotations = merge (dict "helm.sh/resource-policy" "keep") $annotations (dict "argocd.argoproj.io/sync-options" "Prune=false") }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "annotations" $annotations) | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
