{{- $product := .Values.nameOverride }}
{{- $isVault := eq $product "vault" }}
{{- $binary := ternary "vault" "bao" $isVault }}
{{- $name := printf "%s-%s" .Release.Name $product }}
{{- $scheme := ternary "http" "https" .Values.global.tlsDisable }}
{{- $server := .Values.server }}
{{- $labels := dict "app.kubernetes.io/name" $product "app.kubernetes.io/instance" .Release.Name }}
{{- $pods := merge (dict "component" "server") $labels }}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $name }}-reviews-tokens }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator" }
subjects: [{ kind: ServiceAccount, namespace: {{ .Release.Namespace }}, name: {{ $name }} }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}-labels-pods }
rules: [{ apiGroups: [""], resources: [pods], verbs: [get, list, watch, patch, update] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}-labels-pods }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-labels-pods }
subjects: [{ kind: ServiceAccount, namespace: {{ .Release.Namespace }}, name: {{ $name }} }]
{{- $active := print $product "-active" }}
{{- range $suffix, $only := dict "" dict "-internal" dict "-active" (dict $active "true") "-standby" (dict $active "false") }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}{{ $suffix }}, labels: {{ toJson $labels }} }
spec:
  {{- if eq $suffix "-internal" }}
  clusterIP: None
  {{- end }}
  publishNotReadyAddresses: true
  selector: {{ merge $only $pods | toJson }}
  ports: [{ name: {{ $scheme }}, port: 8200 }, { name: https-internal, port: 8201 }]
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ $name }} }
spec: { maxUnavailable: 1, selector: { matchLabels: {{ toJson $pods }} } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}-config }
data: { server.hcl: {{ toJson $server.ha.raft.config }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, labels: {{ toJson $labels }} }
spec:
  serviceName: {{ $name }}-internal
  replicas: 3
  podManagementPolicy: {{ ternary "Parallel" "OrderedReady" $isVault }}
  updateStrategy: { type: {{ $server.updateStrategyType | default "OnDelete" }} }
  selector: { matchLabels: {{ toJson $pods }} }
  template:
    metadata: { labels: {{ toJson $pods }} }
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 10
      securityContext: { runAsNonRoot: true, runAsUser: 100, runAsGroup: 1000, fsGroup: 1000 }
      volumes:
        - { name: config, configMap: { name: {{ $name }}-config } }
        - { name: home, emptyDir: {} }
        {{- range $server.volumes }}
        - {{ toJson . }}
        {{- end }}
      containers:
        - name: {{ $product }}
          image: {{ with $server.image.registry }}{{ . }}/{{ end }}{{ $server.image.repository }}:{{ $server.image.tag }}
          command: [/bin/sh, -ec, "docker-entrypoint.sh {{ $binary }} server -config=/{{ $product }}/config/server.hcl"]
          securityContext: { allowPrivilegeEscalation: false }
          resources: {{ toJson $server.resources }}
          # No variable sets the raft id, so each new volume gets a random one.
          env:
            - { name: HOME, value: /home/{{ $product }} }
            - { name: HOSTNAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: {{ upper $binary }}_K8S_POD_NAME, value: $(HOSTNAME) }
            - { name: {{ upper $binary }}_K8S_NAMESPACE, value: {{ .Release.Namespace }} }
            - { name: {{ upper $binary }}_ADDR, value: "{{ $scheme }}://127.0.0.1:8200" }
            - { name: {{ upper $binary }}_API_ADDR, value: "{{ $scheme }}://$(POD_IP):8200" }
            - { name: {{ upper $binary }}_CLUSTER_ADDR, value: "https://$(HOSTNAME).{{ $name }}-internal:8201" }
            {{- range $variable, $value := $server.extraEnvironmentVars }}
            - { name: {{ $variable }}, value: {{ toJson $value }} }
            {{- end }}
          ports: [{ name: {{ $scheme }}, containerPort: 8200 }, { name: https-internal, containerPort: 8201 }]
          readinessProbe:
            exec: { command: [{{ $binary }}, status, -tls-skip-verify] }
            initialDelaySeconds: 5
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # A deleted pod serves for five more seconds.
          lifecycle: { preStop: { exec: { command: [/bin/sh, -c, "sleep 5; kill $(pidof {{ $binary }})"] } } }
          volumeMounts:
            - { name: data, mountPath: /{{ $product }}/data }
            - { name: config, mountPath: /{{ $product }}/config }
            - { name: home, mountPath: /home/{{ $product }} }
            {{- range $server.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: {{ $server.dataStorage.size }} } } }
