global:
  imagePullSecrets: [shared]
image:
  repository: registry.example.org/sealwatch
  tag: "1.2.3"
imagePullSecrets:
  - name: pull
nameOverride: sealwatch
replicas: 1
fixedUser: true
fullnameOverride: watch
config:
  externalUrl: https://sealwatch.example.org
  log: { level: debug }
  clusters:
    - name: prod
      clusterId: 8a1b2c3d-1111-2222-3333-444455556666
      nodes:
        - name: vault-0
          address: https://vault-0.vault-internal.vault.svc:8200
      tls: { caFile: /etc/sealwatch/ca/ca.crt }
      token: { file: /etc/sealwatch/secrets/sealwatch-vault/token }
      backups:
        - { name: nightly, directory: /backups, interval: 24h }
  alertmanager:
    token: { file: /etc/sealwatch/secrets/sealwatch-alertmanager/token }
  slack:
    appToken: { file: /etc/sealwatch/secrets/sealwatch.slack/app-token }
    botToken: { env: SLACK_BOT_TOKEN }
    channel: C012AB3CD
  access:
    people:
      - { name: alice, role: approver, slack: U012AB3CD }
secrets:
  - secretName: sealwatch-vault
  - secretName: sealwatch-alertmanager
  - secretName: sealwatch.slack
runbooks:
  extra:
    stale-backup.yaml: |
      id: stale-backup
      title: Ours replaces the one that sealwatch brings
    own.yaml: |
      id: own
      title: "It has {{ braces }} and ${expressions}"
persistence:
  storageClass: fast
  accessModes: [ReadWriteOncePod]
  size: 5Gi
  annotations: { team: platform }
serviceAccount:
  name: watcher
  annotations: { team: platform }
rbac:
  create: true
service:
  port: 80
  annotations: { team: platform }
serviceMonitor:
  enabled: true
  interval: 1m
  scrapeTimeout: 20s
  labels: { release: prometheus }
prometheusRule:
  enabled: true
  labels: { release: prometheus }
networkPolicy:
  enabled: true
  ingressFrom:
    - namespaceSelector: { matchLabels: { name: monitoring } }
  egress:
    - ports: [{ port: 8200 }]
podAnnotations: { team: platform }
podLabels: { team: platform }
nodeSelector: { kubernetes.io/os: linux }
tolerations:
  - { key: infra, operator: Exists }
affinity:
  nodeAffinity: {}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: { matchLabels: { team: platform } }
priorityClassName: high
terminationGracePeriodSeconds: 60
extraEnv:
  - name: SLACK_BOT_TOKEN
    valueFrom: { secretKeyRef: { name: slack, key: bot-token } }
extraVolumes:
  - name: backups
    persistentVolumeClaim: { claimName: vault-backups }
extraVolumeMounts:
  - { name: backups, mountPath: /backups, readOnly: true }
commonLabels: { owner: platform }
commonAnnotations: { contact: platform@example.org }
podDisruptionBudget: { enabled: true }
admissionPolicy: { enabled: true }
ingress:
  enabled: true
  className: nginx
  tls: [{ secretName: pages, hosts: [sealwatch.example.org] }]
  annotations: { team: platform }
httpRoute:
  enabled: true
  publish: [pages, slack, webhook, metrics]
  parentRefs: [{ name: internal, namespace: gateways }]
  filters: [{ type: ExtensionRef, extensionRef: { group: example.org, kind: Login, name: staff } }]
alertmanagerConfig:
  enabled: false
  labels: { release: prometheus }
dashboards:
  enabled: false
podSecurityContext: { supplementalGroups: [2000] }
containerSecurityContext: { readOnlyRootFilesystem: true }
startupProbe: { failureThreshold: 60 }
livenessProbe: { initialDelaySeconds: 5 }
readinessProbe: { periodSeconds: 5 }
extraArgs: []
deploymentAnnotations: { team: platform }
revisionHistoryLimit: 0
runtimeClassName: gvisor
hostAliases: [{ ip: 192.0.2.1, hostnames: [vault.example.org] }]
dnsConfig: { options: [{ name: ndots, value: "2" }] }
envFrom: [{ configMapRef: { name: proxy } }]
initContainers:
  - &beside
    name: fetch
    image: registry.example.org/fetch
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
extraContainers:
  - { <<: *beside, name: proxy }
extraObjects:
  - apiVersion: external-secrets.io/v1
    kind: ExternalSecret
    metadata: { name: sealwatch-vault }
    spec: { target: { template: { data: { token: "{{ .token }}" } } } }
  - |
    apiVersion: external-secrets.io/v1
    kind: ExternalSecret
    metadata:
      name: {{ .Release.Name }}-slack
