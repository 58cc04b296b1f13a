# `npm run generate` makes values.schema.json and the table in README.md of this file. `# --` describes a value, and
# `# @schema` restricts it beyond the type of its default. Names that are not here are refused.

image:
  # -- Build the image from the repository's Dockerfile, and name your own registry here.
  # @schema { minLength: 1 }
  repository: sealwatch
  # -- Default: the chart's appVersion.
  tag: ""
  # -- `sha256:…`; wins over the tag.
  # @schema { pattern: "^(sha256:[0-9a-f]{64})?$" }
  digest: ""
  # -- As in every container.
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

# -- sealwatch's configuration file, without `listen`, `runbooks` and `store.path`, which the chart sets. A secret in it
# is refused: name its file.
# @schema config
config:
  clusters:
    # The three nodes of HashiCorp's chart in the namespace `vault`: each by its own address, never by a Service in front of all.
    - name: vault
      nodes:
        - name: vault-0
          address: https://vault-0.vault-internal.vault.svc:8200
          # The node's id in raft; default: its name. That is right when Vault's chart has server.ha.raft.setNodeId: true. Its default
          # is a random id: read it with `vault operator raft list-peers` and write it here, for every node. Otherwise a lost voter is
          # noticed later and without its name, and sealwatch cannot remove it.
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
  # -- Offers the runbooks in the image. Yours can include them either way.
  builtin: true
  # -- Your runbooks and parts, from file name to text. The name of a built-in one replaces or extends it.
  # @schema { propertyNames: { pattern: "^[a-z][a-z0-9-]*([.]part)?[.]yaml$" }, additionalProperties: { type: string } }
  extra: {}
  # -- Directories with more of your runbooks, on `extraVolumes`. The chart cannot read them: see `rbac.extraSteps`.
  # @schema { items: { type: string, pattern: "^/" } }
  directories: []

# -- More than one pod needs `config.store.postgres`. Each holds `config.slack.connections` connections to Slack, which
# allows ten.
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
  # -- Of the claim.
  # @schema { minItems: 1, items: { enum: [ReadWriteOnce, ReadWriteOncePod, ReadWriteMany] } }
  accessModes: [ReadWriteOnce]
  # -- Of the claim.
  # @schema { pattern: "^[0-9]+(Mi|Gi|Ti)$" }
  size: 1Gi
  # -- Of the claim.
  # @schema strings
  annotations: {}

serviceAccount:
  # -- Creates the service account. The pod gets its token only if `config` needs it.
  create: true
  # -- Default: the release's full name.
  name: ""
  # -- For instance the workload identity with which sealwatch accesses a backup bucket.
  # @schema strings
  annotations: {}
  # -- The `audience` of Vault's role. Logins with `method: kubernetes` then present a token issued for it.
  tokenAudience: ""

rbac:
  # -- Creates the Roles and bindings that `config` and the runbooks need.
  create: true
  # -- Creates the ClusterRole that reads Kubernetes nodes and the objects of `secretDelivery`. Without it, they are not checked.
  clusterRole: true
  # -- Checks and actions to grant although the chart sees no runbook use them, such as `kubernetes.pod`.
  # @schema { items: { type: string } }
  extraSteps: []

admissionPolicy:
  # -- From Kubernetes 1.30, limits what the service account may change in an object that it may patch.
  enabled: true

service:
  # -- The Service serves metrics, the web UI and the webhook on one port.
  # @schema { enum: [ClusterIP, NodePort, LoadBalancer] }
  type: ClusterIP
  # -- Of the Service.
  # @schema { minimum: 1, maximum: 65535 }
  port: 9410
  # -- Of the Service.
  # @schema strings
  labels: {}
  # -- Of the Service.
  # @schema strings
  annotations: {}

ingress:
  # -- Creates an Ingress. Without `config.signIn`, put a login in front.
  enabled: false
  # -- What the Ingress exposes: `pages` (the web UI), `slack`, `webhook`, `metrics`, `api`.
  # @schema published
  publish: [pages]
  # -- Default: the host of `config.externalUrl`.
  # @schema { items: { type: string } }
  hosts: []
  # -- Default: the cluster's default class.
  className: ""
  # -- As in an Ingress.
  tls: []
  # -- For instance those that make your controller ask for a login.
  # @schema strings
  annotations: {}

httpRoute:
  # -- Creates an HTTPRoute of the Gateway API. Without `config.signIn`, put a login in front.
  enabled: false
  # -- What the route exposes, as `ingress.publish`.
  # @schema published
  publish: [pages]
  # -- Default: the host of `config.externalUrl`.
  # @schema { items: { type: string } }
  hostnames: []
  # -- The Gateways, as in an HTTPRoute.
  parentRefs: []
  # -- As in a rule of an HTTPRoute; for instance your gateway's login.
  filters: []
  # -- Of the HTTPRoute.
  # @schema strings
  annotations: {}

serviceMonitor:
  # -- Creates a ServiceMonitor for the Prometheus operator.
  enabled: false
  # -- The scrape interval; at least `scrapeTimeout`. Keep it below the `for` of `VaultClusterSealed` (20s).
  # @schema duration
  interval: 15s
  # -- sealwatch answers within it, whatever Vault does.
  # @schema duration
  scrapeTimeout: 10s
  # -- Labels by which your Prometheus selects ServiceMonitors.
  # @schema strings
  labels: {}
  # -- Default: `https` with `tlsConfig`, else `http`.
  # @schema { enum: ["", http, https] }
  scheme: ""
  # -- As in an endpoint. Default of `serverName`: `<Service>.<namespace>.svc`.
  tlsConfig: {}
  # -- As in an endpoint.
  # @schema { additionalProperties: false, dependencies: { username: [password], password: [username] }, properties: {
  #   username: { $ref: "#/definitions/secretKey" }, password: { $ref: "#/definitions/secretKey" } } }
  basicAuth: {}
  # -- As in an endpoint.
  relabelings: []
  # -- As in an endpoint.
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
  # -- The route's matchers. `[]` takes those of the example, which also require the label `vault_cluster`.
  # @schema { items: { type: object, required: [name] } }
  matchers: [{ name: runbook, matchType: "!=", value: "" }]
  # -- As in a webhook. Default: the Secret of `config.alertmanager.token`, and the TLS of `serviceMonitor`.
  httpConfig: {}

dashboards:
  # -- Creates one ConfigMap for each dashboard, for Grafana's sidecar.
  enabled: false
  # -- The namespace that the sidecar watches; default: the release's namespace.
  namespace: ""
  # -- Labels by which the sidecar selects ConfigMaps.
  # @schema strings
  labels: { grafana_dashboard: "1" }
  # -- For instance `{ grafana_folder: Vault }`.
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

# -- Of sealwatch's container. Commands in `kubectl exec` count too: `doctor` takes 100 MB or more.
resources:
  requests: { cpu: 50m, memory: 256Mi }
  limits: { memory: 512Mi }

# -- Of the Deployment.
# @schema strings
deploymentAnnotations: {}
# -- As in every Deployment.
# @schema { minimum: 0 }
revisionHistoryLimit: 10
# -- Of the pods.
# @schema strings
podAnnotations: {}
# -- Of the pods.
# @schema strings
podLabels: {}
# -- As in every pod.
# @schema strings
nodeSelector: {}
# -- As in every pod.
tolerations: []
# -- As in every pod.
affinity: {}
# -- As in every pod.
topologySpreadConstraints: []
# -- As in every pod.
priorityClassName: ""
# -- As in every pod.
runtimeClassName: ""
# -- As in every pod.
hostAliases: []
# -- As in every pod.
dnsConfig: {}
# -- As in every pod.
# @schema { minimum: 1 }
terminationGracePeriodSeconds: 30

# -- Environment variables, such as `HTTPS_PROXY`.
# @schema { items: { type: object, required: [name] } }
extraEnv: []
# -- Secrets and ConfigMaps whose keys become environment variables.
envFrom: []
# -- For instance the backup directory, or a CA certificate from a ConfigMap.
extraVolumes: []
# -- Where sealwatch's container mounts them.
extraVolumeMounts: []
# -- As in every pod.
initContainers: []
# -- Sidecar containers, such as a proxy.
extraContainers: []
# -- More objects of the release, such as an ExternalSecret. A map is used as is; a string is rendered as a Helm template.
# @schema { items: { type: [object, string] } }
extraObjects: []
