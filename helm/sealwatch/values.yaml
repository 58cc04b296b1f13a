# README.md begins with ten lines of values that install the exporter alone. The chart refuses names that are not here.

global:
  # -- The image is pulled from this registry, whatever `image.registry` or `image.repository` names.
  imageRegistry: ""
  # -- These Secrets are added to `imagePullSecrets`. Write each as a name, or as `{ name: NAME }`.
  imagePullSecrets: []

image:
  # -- The image is pulled from this registry, instead of the one that `image.repository` may begin with.
  registry: ""
  # -- A published chart names the published image here. With the chart of a checkout, name the repository to which you
  # pushed your own build.
  repository: sealwatch
  # -- The tag defaults to the chart's appVersion.
  tag: ""
  # -- A digest such as `sha256:…` overrides the tag. A published chart already pins the published image.
  digest: ""
  # -- The kubelet pulls the image by this policy: `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
# -- The kubelet pulls the image with these existing Secrets. Write each as `{ name: NAME }`.
imagePullSecrets: []

# -- This name replaces the chart's name in the names of the objects.
nameOverride: ""
# -- This name replaces the full name of the objects.
fullnameOverride: ""
# -- Every object and pod that the chart creates gets these labels.
commonLabels: {}
# -- Every object that the chart creates gets these annotations.
commonAnnotations: {}

# -- This is sealwatch's configuration file. Leave out `listen`, `runbooks` and `store.path`, because the chart sets them.
# The chart refuses a secret here, so list its Secret under `secrets`, and name the file.
config:
  clusters:
    # These are the three nodes of HashiCorp's chart in the namespace `vault`. Give each node its own address, and never
    # that of a Service in front of all nodes.
    - name: vault
      nodes:
        - name: vault-0
          address: https://vault-0.vault-internal.vault.svc:8200
        - name: vault-1
          address: https://vault-1.vault-internal.vault.svc:8200
        - name: vault-2
          address: https://vault-2.vault-internal.vault.svc:8200

# -- The pod mounts these existing Secrets. Write each as `{ secretName, optional }`. Each key of a Secret becomes the
# file `/etc/sealwatch/secrets/<secretName>/<key>`.
secrets: []

runbooks:
  # -- sealwatch offers the runbooks that come with the image. Your own runbooks can include them even if this is `false`.
  builtin: true
  # -- This map gives the text of your runbooks, parts and sections by file name. A file with the name of a built-in
  # runbook replaces or extends that runbook.
  extra: {}
  # -- These directories on `extraVolumes` have more of your runbooks. The chart cannot read them, so list their
  # Kubernetes steps in `rbac.extraSteps`.
  directories: []

# -- This many pods run. More than one needs `config.store.postgres`, unless sealwatch has nothing to keep. Each pod
# opens `config.slack.connections` connections to Slack, and Slack allows ten in all.
replicas: 1

podDisruptionBudget:
  # -- With several replicas, Kubernetes may evict only one at a time.
  enabled: true

persistence:
  # -- With `true`, a volume claim holds the SQLite file. With `false`, open runs are lost when the pod is deleted. If you
  # set neither, there is a claim if sealwatch has runs, alerts, audit events or snapshots to keep.
  enabled:
  # -- `helm uninstall` keeps the claim, with the timelines of past runs. With `false`, it deletes the claim.
  keep: true
  # -- The pod uses this existing claim, and the chart creates none.
  existingClaim: ""
  # -- The claim's storage class defaults to that of the cluster.
  storageClass: ""
  # -- The claim asks for these access modes.
  accessModes: [ReadWriteOnce]
  # -- The claim asks for this size.
  size: 1Gi
  # -- The claim gets these annotations.
  annotations: {}

serviceAccount:
  # -- The chart creates the service account. The pod gets its token only if `config` needs it.
  create: true
  # -- The service account's name defaults to the release's full name.
  name: ""
  # -- The service account gets these annotations, such as the workload identity for a backup bucket.
  annotations: {}
  # -- Set this to the `audience` of Vault's role. Logins with `method: kubernetes` then present a token issued for it.
  tokenAudience: ""

rbac:
  # -- The chart creates the Roles and bindings that `config` and the runbooks need.
  create: true
  # -- A ClusterRole lets sealwatch read Kubernetes nodes and the objects of `secretDelivery`. With `false`, sealwatch
  # cannot check them.
  clusterRole: true
  # -- The Roles also permit these checks and actions, such as `kubernetes.pod`, although the chart sees no runbook that
  # uses them.
  extraSteps: []

admissionPolicy:
  # -- From Kubernetes 1.30, a policy limits what the service account may change in an object that it may patch.
  enabled: true

service:
  # -- The Service has this type. It serves the metrics, the web UI and the webhook on one port.
  type: ClusterIP
  # -- The Service listens on this port.
  port: 9410
  # -- The Service gets these labels.
  labels: {}
  # -- The Service gets these annotations.
  annotations: {}

ingress:
  # -- With `true`, the chart creates an Ingress.
  enabled: false
  # -- The Ingress exposes these parts. Choose from `pages` (the web UI), `slack`, `webhook`, `metrics`, `api` and `logs`.
  publish: [pages]
  # -- The hosts default to that of `config.externalUrl`.
  hosts: []
  # -- The Ingress's class defaults to that of the cluster.
  className: ""
  # -- This list becomes the Ingress's `spec.tls`.
  tls: []
  # -- The Ingress gets these annotations, such as those that make your controller ask for a login.
  annotations: {}

httpRoute:
  # -- With `true`, the chart creates an HTTPRoute of the Gateway API.
  enabled: false
  # -- The HTTPRoute exposes these parts. The choices are those of `ingress.publish`.
  publish: [pages]
  # -- The host names default to that of `config.externalUrl`.
  hostnames: []
  # -- The HTTPRoute attaches to these Gateways.
  parentRefs: []
  # -- The HTTPRoute's rules get these filters, such as your gateway's login.
  filters: []
  # -- The HTTPRoute gets these annotations.
  annotations: {}

serviceMonitor:
  # -- With `true`, the chart creates a ServiceMonitor for the Prometheus operator.
  enabled: false
  # -- The ServiceMonitor's namespace defaults to that of the release. In another namespace, `tlsConfig` and `basicAuth`
  # cannot name a Secret or a ConfigMap.
  namespace: ""
  # -- Prometheus scrapes at this interval, or at `scrapeTimeout` if that is longer. Keep it below the `for` of
  # `VaultClusterSealed` (20s).
  interval: 15s
  # -- A scrape may take this long. sealwatch responds within this time, even if Vault does not.
  scrapeTimeout: 10s
  # -- Set the labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # -- The scheme defaults to `https` with `tlsConfig`, and to `http` without it.
  scheme: ""
  # -- Prometheus scrapes with these TLS settings. Their `serverName` defaults to `<Service>.<namespace>.svc`.
  tlsConfig: {}
  # -- Prometheus logs in with this `username` and `password`. Write each as the `name` and `key` of a Secret.
  basicAuth: {}
  # -- Prometheus applies these relabelings to the target before it scrapes.
  relabelings: []
  # -- Prometheus applies these relabelings to the scraped samples.
  metricRelabelings: []

prometheusRule:
  # -- With `true`, the chart creates a PrometheusRule with the alerts.
  enabled: false
  # -- The PrometheusRule's namespace defaults to that of the release.
  namespace: ""
  # -- Set the labels by which your Prometheus selects rules.
  labels: {}
  # -- Every alert also gets these labels, such as `{ team: platform }`.
  alertLabels: {}
  # -- With `true`, it also has the rules of features that `config` does not use.
  allRules: false
  # -- These numbers fix thresholds in the alerts alone. Prefer `config.thresholds`, which everything follows.
  thresholds: {}
  # -- This map changes an alert's `for`, `severity` or `enabled`, as in `{ VaultNodeSealed: { for: 5m } }`.
  alerts: {}

alertmanagerConfig:
  # -- With `true`, the chart creates an AlertmanagerConfig with the route to sealwatch's webhook and the inhibition rules.
  enabled: false
  # -- Set the labels by which your Alertmanager selects configurations.
  labels: {}
  # -- The route has these matchers. By default, it takes the alerts with the labels `runbook` and `vault_cluster`.
  matchers: []
  # -- Alertmanager calls the webhook with these settings. By default, it uses the Secret of `config.alertmanager.token`,
  # and the TLS settings of `serviceMonitor`.
  httpConfig: {}

dashboards:
  # -- With `true`, the chart creates one ConfigMap for each dashboard, for Grafana's sidecar.
  enabled: false
  # -- Set the namespace that the sidecar watches. It defaults to that of the release.
  namespace: ""
  # -- Set the labels by which the sidecar selects ConfigMaps.
  labels: { grafana_dashboard: "1" }
  # -- The dashboards' ConfigMaps get these annotations, such as `{ grafana_folder: Vault }`.
  annotations: {}

networkPolicy:
  # -- With `true`, the chart creates a NetworkPolicy for sealwatch's pods.
  enabled: false
  # -- Only these peers may reach the port, so list Prometheus, Alertmanager and your proxy. An empty list admits everyone.
  ingressFrom: []
  # -- sealwatch may connect only where these rules allow, so list DNS, every Vault node, Slack, and what else `config`
  # names. An empty list allows every connection.
  egress: []

# -- The pod runs as user and group 1000. Set this to `false` on OpenShift, which chooses them itself.
fixedUser: true
# -- These fields, such as `fsGroup`, are merged into the pod's security context. The pod never runs as root.
podSecurityContext: {}
# -- These fields are merged into the container's security context. Unless you override that very field, the container
# has a read-only root file system, drops all capabilities, and cannot gain privileges.
containerSecurityContext: {}

# -- sealwatch's container gets these resources. Commands in `kubectl exec` count against the limit, and `doctor` needs
# 100 MB or more.
resources:
  requests: { cpu: 50m, memory: 256Mi }
  limits: { memory: 512Mi }

# -- These fields are merged into the startup probe, which gets `/-/healthy` every 2 seconds, up to 30 times.
# `enabled: false` removes a probe.
startupProbe: {}
# -- These fields are merged into the liveness probe, which gets `/-/healthy` every 10 seconds, and waits 5 seconds.
livenessProbe: {}
# -- These fields are merged into the readiness probe, which gets `/-/ready` every 10 seconds, and waits 5 seconds.
readinessProbe: {}

# -- The Deployment gets these annotations.
deploymentAnnotations: {}
# -- The Deployment keeps this many old ReplicaSets.
revisionHistoryLimit: 10
# -- The pods get these annotations.
podAnnotations: {}
# -- The pods get these labels.
podLabels: {}
# -- The pods run only on Kubernetes nodes with these labels.
nodeSelector: {}
# -- The pods tolerate these taints.
tolerations: []
# -- The scheduler places the pods by these affinity rules.
affinity: {}
# -- The scheduler spreads the pods by these constraints.
topologySpreadConstraints: []
# -- The pods have this PriorityClass.
priorityClassName: ""
# -- The pods run with this RuntimeClass.
runtimeClassName: ""
# -- The pods get these entries in `/etc/hosts`.
hostAliases: []
# -- The pods resolve names with these DNS settings.
dnsConfig: {}
# -- A pod has this many seconds to stop before the kubelet kills it.
terminationGracePeriodSeconds: 30

# -- `sealwatch serve` also gets these arguments, such as `--compat-metrics`.
extraArgs: []
# -- sealwatch also gets these environment variables, such as `HTTPS_PROXY`.
extraEnv: []
# -- The keys of these Secrets and ConfigMaps become environment variables.
envFrom: []
# -- The pods also get these volumes, such as the backup directory or a CA certificate from a ConfigMap.
extraVolumes: []
# -- sealwatch's container mounts the `extraVolumes` at these paths.
extraVolumeMounts: []
# -- These containers run before sealwatch starts.
initContainers: []
# -- These containers, such as a proxy, run beside sealwatch.
extraContainers: []
# -- The release also has these objects, such as an ExternalSecret. The chart uses a map as it is, and renders a string
# as a Helm template.
extraObjects: []
