{{- include "sealwatch.requireWritableBackups" . -}}
{{- $probePort := include "sealwatch.hasWebConfig" . | empty | ternary "http" "health" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "annotations" .Values.deploymentAnnotations) | nindent 2 }}
spec:
  {{- if include "sealwatch.podsMayOverlap" . }}
  replicas: {{ .Values.replicas }}
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  {{- else }}
  {{- if gt (int .Values.replicas) 1 }}
  {{- fail "several replicas need a database that they share: set config.store.postgres, or replicas: 1" }}
  {{- end }}
  # One at a time: the store is a SQLite file, and two would write it at once. So the old pod goes before the new one comes.
  replicas: 1
  strategy:
    type: Recreate
  {{- end }}
  {{- if hasKey .Values "revisionHistoryLimit" }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "sealwatch.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "sealwatch.selectorLabels" . | fromYaml) (default dict .Values.podLabels) (default dict .Values.commonLabels) | toYaml | nindent 8 }}
      annotations:
        checksum/config: {{ include "sealwatch.config" . | sha256sum }}
        checksum/runbooks: {{ toYaml .Values.runbooks.extra | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "sealwatch.serviceAccountName" . }}
      automountServiceAccountToken: {{ include "sealwatch.needsApiToken" . }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with include "sealwatch.imagePullSecrets" . | fromJsonArray }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      securityContext:
        {{- include "sealwatch.podSecurityContext" . | nindent 8 }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: sealwatch
          image: {{ include "sealwatch.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: {{ include "sealwatch.args" . }}
          env:
            # For `sealwatch` subcommands in a terminal in the pod.
            - { name: SEALWATCH_CONFIG, value: /etc/sealwatch/config/config.yaml }
            - { name: SEALWATCH_ALLOWED_HOSTS, value: {{ include "sealwatch.allowedHosts" . | quote }} }
            {{- if eq $probePort "health" }}
            # The kubelet has no client certificate, and the chart cannot see whether the port speaks TLS: the probes get a port of their own.
            - { name: SEALWATCH_HEALTH_LISTEN, value: ":9411" }
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: http
              containerPort: 9410
              protocol: TCP
            {{- if eq $probePort "health" }}
            - name: health
              containerPort: 9411
              protocol: TCP
            {{- end }}
          {{- include "sealwatch.probes" (dict "root" $ "port" $probePort) | nindent 10 }}
          securityContext:
            {{- include "sealwatch.containerSecurityContext" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/sealwatch/config, readOnly: true }
            - { name: runbooks, mountPath: /etc/sealwatch/runbooks, readOnly: true }
            {{- if not (include "sealwatch.sharedStore" .) }}
            - { name: store, mountPath: /var/lib/sealwatch }
            {{- end }}
            - { name: tmp, mountPath: /tmp }
            {{- if include "sealwatch.needsAudienceToken" . }}
            - { name: login-token, mountPath: /var/run/secrets/sealwatch, readOnly: true }
            {{- end }}
            {{- range .Values.secrets }}
            - { name: {{ printf "secret-%s" (.secretName | replace "." "-") | trunc 63 | trimSuffix "-" }}, mountPath: {{ printf "/etc/sealwatch/secrets/%s" .secretName }}, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "sealwatch.fullname" . }}
        - name: runbooks
          configMap:
            name: {{ include "sealwatch.fullname" . }}-runbooks
        {{- if not (include "sealwatch.sharedStore" .) }}
        - name: store
          {{- if include "sealwatch.usesClaim" . }}
          persistentVolumeClaim:
            claimName: {{ include "sealwatch.claimName" . }}
          {{- else }}
          emptyDir: {}
          {{- end }}
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- if include "sealwatch.needsAudienceToken" . }}
        - name: login-token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  audience: {{ .Values.serviceAccount.tokenAudience | quote }}
                  expirationSeconds: 3600
        {{- end }}
        {{- range .Values.secrets }}
        - name: {{ printf "secret-%s" (.secretName | replace "." "-") | trunc 63 | trimSuffix "-" }}
          secret:
            secretName: {{ .secretName }}
            {{- if .optional }}
            optional: true
            {{- end }}
            # 0440 in octal, which YAML 1.1 and 1.2 write differently.
            defaultMode: 288
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.hostAliases }}
      hostAliases:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.dnsConfig }}
      dnsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
