# `npm run generate` makes values.schema.json and the table in README.md of this file. `# --` describes a value, and
# `# @schema` restricts it beyond the type of its default. Names that are not here are refused.

image:
  # -- A published chart names the published image. With the chart of a checkout, name the repository to which you pushed your own build.
  # @schema { minLength: 1 }
  repository: sealwatch
  # -- Default: the chart's appVersion.
  tag: ""
  # -- A digest such as `sha256:…`, which overrides the tag. A published chart already pins the published image.
  # @schema { pattern: "^(sha256:[0-9a-f]{64})?$" }
  digest: ""
  # -- The pull policy of the image.
  # @schema { enum: [Always, IfNotPresent, Never] }
  pullPolicy: IfNotPresent
# -- Existing Secrets for pulling the image.
# @schema { items: { type: object, additionalProperties: false, properties: { name: { type: string } }, required: [name] } }
imagePullSecrets: []

# -- Replaces the chart's name in the names of the objects.
nameOverride: ""
# -- Replaces the full name of the objects.
fullnameOverride: ""
# -- Labels of every object and pod that the chart creates.
# @schema strings
commonLabels: {}
# -- Annotations of every object that the chart creates.
# @schema strings
commonAnnotations: {}

# -- sealwatch's configuration file, without `listen`, `runbooks` and `store.path`, which the chart sets. The chart refuses a secret here, so name the secret's file instead.
# @schema config
config:
  clusters:
    # The three nodes of HashiCorp's chart in the namespace `vault`: each by its own address, never by a Service in front of all.
    - name: vault
      nodes:
        - name: vault-0
          address: https://vault-0.vault-internal.vault.svc:8200
          # The node's id in raft. Set it only if neither the node's name nor its host matches a row of `vault operator raft list-peers`.
          # raftNodeId: 3f0e2a9c-…
        - name: vault-1
          address: https://vault-1.vault-internal.vault.svc:8200
        - name: vault-2
          address: https://vault-2.vault-internal.vault.svc:8200

# -- Secrets to mount, as `{ secretName, optional }`. Each key becomes the file
# `/etc/sealwatch/secrets/<secretName>/<key>`. The chart creates none.
# @schema { uniqueItems: true, items: { type: object, additionalProperties: false, required: [secretName], properties: {
#   secretName: { type: string, pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$", maxLength: 56 },
#   optional: { type: boolean } } } }
secrets: []

runbooks:
  # -- Offers the runbooks that come with the image. Your own runbooks can include them even if this is `false`.
  builtin: true
  # -- Your runbooks, parts and sections, as a map from file name to text. A file with the name of a built-in runbook replaces or extends that runbook.
  # @schema { propertyNames: { pattern: "^[a-z][a-z0-9-]*(([.][a-z0-9-]+)?[.]part)?[.]yaml$" }, additionalProperties: { type: string } }
  extra: {}
  # -- Directories on `extraVolumes` with more of your runbooks. The chart cannot read them, so list their Kubernetes steps in `rbac.extraSteps`.
  # @schema { items: { type: string, pattern: "^/" } }
  directories: []

# -- The number of pods. More than one needs `config.store.postgres`. Each pod opens `config.slack.connections` connections to Slack, and Slack allows ten in all.
# @schema { minimum: 1 }
replicas: 1

podDisruptionBudget:
  # -- With several replicas, lets Kubernetes evict only one at a time.
  enabled: true

persistence:
  # -- Keeps the SQLite file on a volume. Without it, open runs are lost when the pod is deleted.
  enabled: true
  # -- Keeps the claim, with the timelines of past runs, after `helm uninstall`. With `false` it is deleted.
  keep: true
  # -- An existing claim; the chart then creates none.
  existingClaim: ""
  # -- Default: the cluster's default class.
  storageClass: ""
  # -- The access modes of the claim.
  # @schema { minItems: 1, items: { enum: [ReadWriteOnce, ReadWriteOncePod, ReadWriteMany] } }
  accessModes: [ReadWriteOnce]
  # -- The size of the claim.
  # @schema { pattern: "^[0-9]+(Mi|Gi|Ti)$" }
  size: 1Gi
  # -- Annotations of the claim.
  # @schema strings
  annotations: {}

serviceAccount:
  # -- Creates the service account. The pod gets its token only if `config` needs it.
  create: true
  # -- Default: the release's full name.
  name: ""
  # -- Annotations of the service account, such as the workload identity for a backup bucket.
  # @schema strings
  annotations: {}
  # -- The `audience` of Vault's role. Logins with `method: kubernetes` then present a token issued for it.
  tokenAudience: ""

rbac:
  # -- Creates the Roles and bindings that `config` and the runbooks need.
  create: true
  # -- Creates the ClusterRole that reads Kubernetes nodes and the objects of `secretDelivery`. Without it, they are not checked.
  clusterRole: true
  # -- Checks and actions, such as `kubernetes.pod`, whose permissions are granted although the chart sees no runbook that uses them.
  # @schema { items: { type: string } }
  extraSteps: []

admissionPolicy:
  # -- From Kubernetes 1.30, limits what the service account may change in an object that it may patch.
  enabled: true

service:
  # -- The Service serves metrics, the web UI and the webhook on one port.
  # @schema { enum: [ClusterIP, NodePort, LoadBalancer] }
  type: ClusterIP
  # -- The port of the Service.
  # @schema { minimum: 1, maximum: 65535 }
  port: 9410
  # -- Labels of the Service.
  # @schema strings
  labels: {}
  # -- Annotations of the Service.
  # @schema strings
  annotations: {}

ingress:
  # -- Creates an Ingress.
  enabled: false
  # -- What the Ingress exposes: `pages` (the web UI), `slack`, `webhook`, `metrics`, `api`, `logs`.
  # @schema published
  publish: [pages]
  # -- Default: the host of `config.externalUrl`.
  # @schema { items: { type: string } }
  hosts: []
  # -- Default: the cluster's default class.
  className: ""
  # -- The Ingress's `spec.tls`.
  tls: []
  # -- Annotations of the Ingress, such as those that make your controller ask for a login.
  # @schema strings
  annotations: {}

httpRoute:
  # -- Creates an HTTPRoute of the Gateway API.
  enabled: false
  # -- What the route exposes, as `ingress.publish`.
  # @schema published
  publish: [pages]
  # -- Default: the host of `config.externalUrl`.
  # @schema { items: { type: string } }
  hostnames: []
  # -- The Gateways to which the HTTPRoute attaches.
  parentRefs: []
  # -- Filters of the HTTPRoute's rule, such as your gateway's login.
  filters: []
  # -- Annotations of the HTTPRoute.
  # @schema strings
  annotations: {}

serviceMonitor:
  # -- Creates a ServiceMonitor for the Prometheus operator.
  enabled: false
  # -- The scrape interval; at least `scrapeTimeout`. Keep it below the `for` of `VaultClusterSealed` (20s).
  # @schema duration
  interval: 15s
  # -- The scrape timeout. sealwatch answers within this time, even if Vault does not.
  # @schema duration
  scrapeTimeout: 10s
  # -- Labels by which your Prometheus selects ServiceMonitors.
  # @schema strings
  labels: {}
  # -- Default: `https` with `tlsConfig`, else `http`.
  # @schema { enum: ["", http, https] }
  scheme: ""
  # -- The `tlsConfig` of the ServiceMonitor's endpoint. Its `serverName` defaults to `<Service>.<namespace>.svc`.
  tlsConfig: {}
  # -- The `basicAuth` of the ServiceMonitor's endpoint.
  # @schema { additionalProperties: false, dependencies: { username: [password], password: [username] }, properties: {
  #   username: { $ref: "#/definitions/secretKey" }, password: { $ref: "#/definitions/secretKey" } } }
  basicAuth: {}
  # -- The `relabelings` of the ServiceMonitor's endpoint.
  relabelings: []
  # -- The `metricRelabelings` of the ServiceMonitor's endpoint.
  metricRelabelings: []

prometheusRule:
  # -- Creates a PrometheusRule with the alerts.
  enabled: false
  # -- Labels by which your Prometheus selects rules.
  # @schema strings
  labels: {}
  # -- More labels for every alert, such as `{ team: platform }`.
  # @schema strings
  alertLabels: {}
  # -- Overrides of alert thresholds, such as `{ leases: 80000 }`; `sealwatch alerts --list` names them.
  # @schema { additionalProperties: { type: [number, string], minimum: 0, pattern: "^[0-9]+([.][0-9]+)?$" } }
  thresholds: {}
  # -- `for`, `severity` or `enabled` by alert, such as `{ VaultNodeSealed: { for: 5m } }`.
  # @schema { additionalProperties: { type: object, additionalProperties: false, properties: {
  #   for: { type: string, minLength: 2, pattern: "^([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?$" },
  #   severity: { enum: [critical, warning, info] }, enabled: { type: boolean } } } }
  alerts: {}

alertmanagerConfig:
  # -- Creates an AlertmanagerConfig with the route to sealwatch's webhook and the inhibition rules.
  enabled: false
  # -- Labels by which your Alertmanager selects configurations.
  # @schema strings
  labels: {}
  # -- The route's matchers. Default: those of the example, which require the labels `runbook` and `vault_cluster`.
  # @schema { items: { type: object, required: [name] } }
  matchers: []
  # -- The `httpConfig` of the webhook. Default: the Secret of `config.alertmanager.token`, and the TLS settings of `serviceMonitor`.
  httpConfig: {}

dashboards:
  # -- Creates one ConfigMap for each dashboard, for Grafana's sidecar.
  enabled: false
  # -- The namespace that the sidecar watches; default: the release's namespace.
  namespace: ""
  # -- Labels by which the sidecar selects ConfigMaps.
  # @schema strings
  labels: { grafana_dashboard: "1" }
  # -- Annotations of the dashboards' ConfigMaps, such as `{ grafana_folder: Vault }`.
  # @schema strings
  annotations: {}

networkPolicy:
  # -- Creates a NetworkPolicy for sealwatch's pods.
  enabled: false
  # -- Who may reach the port: Prometheus, Alertmanager, your proxy. Default: everyone.
  ingressFrom: []
  # -- Where sealwatch may connect to: DNS, every Vault node, Slack, and what else `config` names. Default: anywhere.
  egress: []

# -- Runs the pod as user and group 1000. Set it to `false` on OpenShift, which chooses them itself.
fixedUser: true
# -- Other ids for the pod, such as `fsGroup`. It never runs as root.
podSecurityContext: {}

# -- The resources of sealwatch's container. Commands in `kubectl exec` count against the limit, and `doctor` needs 100 MB or more.
resources:
  requests: { cpu: 50m, memory: 256Mi }
  limits: { memory: 512Mi }

# -- Annotations of the Deployment.
# @schema strings
deploymentAnnotations: {}
# -- How many old ReplicaSets the Deployment keeps.
# @schema { minimum: 0 }
revisionHistoryLimit: 10
# -- Annotations of the pods.
# @schema strings
podAnnotations: {}
# -- Labels of the pods.
# @schema strings
podLabels: {}
# -- The pods' `nodeSelector`.
# @schema strings
nodeSelector: {}
# -- The pods' `tolerations`.
tolerations: []
# -- The pods' `affinity`.
affinity: {}
# -- The pods' `topologySpreadConstraints`.
topologySpreadConstraints: []
# -- The pods' `priorityClassName`.
priorityClassName: ""
# -- The pods' `runtimeClassName`.
runtimeClassName: ""
# -- The pods' `hostAliases`.
hostAliases: []
# -- The pods' `dnsConfig`.
dnsConfig: {}
# -- The pods' `terminationGracePeriodSeconds`.
# @schema { minimum: 1 }
terminationGracePeriodSeconds: 30

# -- Environment variables, such as `HTTPS_PROXY`.
# @schema { items: { type: object, required: [name] } }
extraEnv: []
# -- Secrets and ConfigMaps whose keys become environment variables.
envFrom: []
# -- More volumes, such as the backup directory or a CA certificate from a ConfigMap.
extraVolumes: []
# -- Where sealwatch's container mounts the `extraVolumes`.
extraVolumeMounts: []
# -- The pods' `initContainers`.
initContainers: []
# -- Sidecar containers, such as a proxy.
extraContainers: []
# -- More objects of the release, such as an ExternalSecret. A map is used as is; a string is rendered as a Helm template.
# @schema { items: { type: [object, string] } }
extraObjects: []
