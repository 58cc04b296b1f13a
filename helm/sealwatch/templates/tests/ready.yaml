{{- $tls := default dict .Values.serviceMonitor.tlsConfig }}
{{- $schemes := list (include "sealwatch.scheme" .) }}
{{- if and (include "sealwatch.hasWebConfig" .) (not (or $tls .Values.serviceMonitor.scheme)) }}
  {{- /* No value says whether the port speaks TLS. */}}
  {{- $schemes = list "https" "http" }}
{{- end }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "sealwatch.metadata" (dict "root" $ "suffix" "test" "labels" (include "sealwatch.testLabels" . | fromYaml) "annotations" $hook) | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "sealwatch.serviceAccountName" . }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {{- include "sealwatch.podSecurityContext" . | nindent 4 }}
  {{- $pullSecrets := include "sealwatch.imagePullSecrets" . | fromJsonArray }}
  {{- range $key, $value := set (pick .Values "nodeSelector" "tolerations") "imagePullSecrets" $pullSecrets }}
  {{- with $value }}
  {{ $key }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  containers:
    - name: ready
      image: {{ include "sealwatch.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      securityContext:
        {{- include "sealwatch.containerSecurityContext" . | nindent 8 }}
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 128Mi }
      env:
        - { name: SERVER_NAME, value: {{ default (include "sealwatch.serviceHost" .) $tls.serverName | quote }} }
        {{- range $name, $source := dict "CA" (ternary nil $tls.ca (default false $tls.insecureSkipVerify)) "CERT" $tls.cert "KEY" (dict "secret" $tls.keySecret) }}
        {{- with ($source).secret }}
        - { name: {{ $name }}, valueFrom: { secretKeyRef: {{ toJson . }} } }
        {{- end }}
        {{- with ($source).configMap }}
        - { name: {{ $name }}, valueFrom: { configMapKeyRef: {{ toJson . }} } }
        {{- end }}
        {{- end }}
      command:
        - node
        - --input-type=module
        - --eval
        - |
          // Readiness needs no password. Without a CA the certificate is not verified, as in a kubelet's probe.
          const { SERVER_NAME: servername, CA: ca, CERT: cert, KEY: key } = process.env;
          const options = { servername, ca, cert, key, rejectUnauthorized: ca !== undefined };
          const failures = [];
          for (const url of process.argv.slice(1)) {
            const { get } = await import(url.startsWith("https:") ? "node:https" : "node:http");
            const status = await new Promise((resolve) => {
              get(url, { ...options, signal: AbortSignal.timeout(10_000) }, ({ statusCode }) => resolve(statusCode))
                .on("error", ({ message, code }) => resolve(message || code));
            });
            if (status === 200) {
              console.log(`sealwatch is ready at ${url}`);
              process.exit(0);
            }
            failures.push(`${url}: ${status}`);
          }
          console.error(`sealwatch is not ready at ${failures.join(", nor at ")}`);
          console.error("Read its log. If its port asks for a client certificate, name one in serviceMonitor.tlsConfig.");
          process.exit(1);
      args:
        {{- range $schemes }}
        - {{ . }}://{{ include "sealwatch.serviceHost" $ }}:{{ $.Values.service.port }}/-/ready
        {{- end }}
