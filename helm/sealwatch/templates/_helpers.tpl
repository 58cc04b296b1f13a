{{- define "sealwatch.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "sealwatch.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 63 | trimSuffix "-" -}}
{{- else if contains (include "sealwatch.name" .) .Release.Name -}}
{{- .Release.Name | trunc 63 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "sealwatch.name" .) | trunc 63 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "sealwatch.selectorLabels" -}}
app.kubernetes.io/name: {{ include "sealwatch.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "sealwatch.labels" -}}
{{ include "sealwatch.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end -}}

{{/* The pod of `helm test` has another name than sealwatch's, or the Service would lead to it. */}}
{{- define "sealwatch.testLabels" -}}
app.kubernetes.io/name: {{ include "sealwatch.name" . | trunc 58 }}-test
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/*
The metadata of an object. Takes a dict of `root` and, if they differ from the release's, `name` or its `suffix`,
`namespace` (empty for an object of the whole cluster), `labels` and `annotations`.
*/}}
{{- define "sealwatch.metadata" -}}
{{- $root := .root -}}
name: {{ .name | default (list (include "sealwatch.fullname" $root) .suffix | compact | join "-") | quote }}
{{- with hasKey . "namespace" | ternary .namespace $root.Release.Namespace }}
namespace: {{ quote . }}
{{- end }}
labels:
  {{- merge dict (default dict .labels) (include "sealwatch.labels" $root | fromYaml) (default dict $root.Values.commonLabels) | toYaml | nindent 2 }}
{{- with merge dict (default dict .annotations) (default dict $root.Values.commonAnnotations) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Of a switch that is on by default: "true", else empty. `helm upgrade --reuse-values` leaves newer values unset. */}}
{{- define "sealwatch.isOn" -}}
{{- if ne (toString .) "false" -}}true{{- end -}}
{{- end -}}

{{- define "sealwatch.serviceHost" -}}
{{- printf "%s.%s.svc" (include "sealwatch.fullname" .) .Release.Namespace -}}
{{- end -}}

{{- define "sealwatch.podSecurityContext" -}}
{{- $context := dict "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if include "sealwatch.isOn" .Values.fixedUser -}}
{{- $context = merge $context (dict "runAsUser" 1000 "runAsGroup" 1000 "fsGroup" 1000) -}}
{{- end -}}
{{- mergeOverwrite $context (default dict .Values.podSecurityContext) (dict "runAsNonRoot" true) | toYaml -}}
{{- end -}}

{{- define "sealwatch.containerSecurityContext" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- mergeOverwrite $context (default dict .Values.containerSecurityContext) | toYaml -}}
{{- end -}}

{{/* The container's three probes. The defaults are here, because the port depends on `config`. */}}
{{- define "sealwatch.probes" -}}
{{- $defaults := dict
  "startupProbe" (dict "httpGet" (dict "path" "/-/healthy" "port" .port) "periodSeconds" 2 "failureThreshold" 30)
  "livenessProbe" (dict "httpGet" (dict "path" "/-/healthy" "port" .port) "periodSeconds" 10 "timeoutSeconds" 5)
  "readinessProbe" (dict "httpGet" (dict "path" "/-/ready" "port" .port) "periodSeconds" 10 "timeoutSeconds" 5) -}}
{{- $probes := dict -}}
{{- range $name, $probe := $defaults -}}
  {{- $given := get $.root.Values $name | default dict -}}
  {{- /* Kubernetes refuses a probe with two handlers, and a scheme in lower case, as other charts take it. */ -}}
  {{- if or $given.exec $given.tcpSocket }}{{ $_ := unset $probe "httpGet" }}{{ end -}}
  {{- $probe = mergeOverwrite $probe (omit $given "enabled" | deepCopy) -}}
  {{- with ($probe.httpGet).scheme }}{{ $_ := set $probe.httpGet "scheme" (upper .) }}{{ end -}}
  {{- if include "sealwatch.isOn" $given.enabled }}{{ $_ := set $probes $name $probe }}{{ end -}}
{{- end -}}
{{- with $probes }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The container's arguments. A flag whose value the rest of the chart must know cannot come from extraArgs. */}}
{{- define "sealwatch.args" -}}
{{- $instead := dict
  "-c" "write the configuration under `config`"
  "--config" "write the configuration under `config`"
  "--web-config-file" "set config.exporter.webConfigFile"
  "--health-listen" "set config.exporter.webConfigFile, and the probes get a port of their own" -}}
{{- range $argument := .Values.extraArgs -}}
  {{- $flag := regexFind "^[^= ]*" $argument -}}
  {{- with get $instead $flag }}{{ fail (printf "extraArgs cannot have %s, because the Roles and probes would not follow it; %s" $flag .) }}{{ end -}}
{{- end -}}
{{- concat (list "serve" "--config" "/etc/sealwatch/config/config.yaml") (default list .Values.extraArgs) | toJson -}}
{{- end -}}

{{/*
The metadata of an object for the Prometheus operator. Takes a dict of `root` and `values`, which has `namespace` and
`labels`.
*/}}
{{- define "sealwatch.monitoringMetadata" -}}
{{- $metadata := dict "root" .root "labels" .values.labels -}}
{{- if ne (default .root.Release.Namespace .values.namespace) .root.Release.Namespace -}}
{{- $metadata = merge (dict "namespace" .values.namespace "name" (include "sealwatch.qualifiedName" .root)) $metadata -}}
{{- end -}}
{{- include "sealwatch.metadata" $metadata -}}
{{- end -}}

{{- define "sealwatch.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "sealwatch.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "set serviceAccount.name, or let the chart create one (serviceAccount.create: true)" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* The namespaces in which sealwatch looks for pods as its own service account: a JSON list, empty when nothing is looked for. */}}
{{- define "sealwatch.podNamespaces" -}}
{{- $namespaces := list -}}
{{- range .Values.config.clusters -}}
{{- $discovery := default dict .discovery -}}
{{- if and (eq (toString $discovery.type) "kubernetes") (not $discovery.kubeconfigFile) -}}
{{- $namespaces = append $namespaces (required "set config.clusters[].discovery.namespace, where the pods of Vault are" $discovery.namespace) -}}
{{- end -}}
{{- end -}}
{{- uniq $namespaces | toJson -}}
{{- end -}}

{{/* The collectors that /metrics or any module runs, as a JSON list. A map in `exporter.collectors` changes the defaults. */}}
{{- define "sealwatch.collectors" -}}
{{- $exporter := default dict .Values.config.exporter -}}
{{- $collectors := (.Files.Get "files/rule-needs.json" | fromJson).defaultCollectors -}}
{{- if kindIs "slice" $exporter.collectors -}}
{{- $collectors = $exporter.collectors -}}
{{- else -}}
{{- range $name, $isOn := $exporter.collectors -}}
{{- $collectors = ternary (append $collectors $name) (without $collectors $name) $isOn -}}
{{- end -}}
{{- end -}}
{{- range $exporter.modules -}}
{{- $collectors = concat $collectors (default list .collectors) -}}
{{- end -}}
{{- toJson $collectors -}}
{{- end -}}

{{/* "true" if /metrics or any module runs the collector hardening. */}}
{{- define "sealwatch.checksHardening" -}}
{{- if has "hardening" (include "sealwatch.collectors" . | fromJsonArray) -}}true{{- end -}}
{{- end -}}

{{/* The CronJobs that sealwatch reads as its own service account: a JSON object of their names by namespace. */}}
{{- define "sealwatch.cronJobs" -}}
{{- $names := dict -}}
{{- range .Values.config.clusters -}}
{{- range .backups -}}
{{- if and .cronJob (not .cronJob.kubeconfigFile) -}}
{{- $known := get $names .cronJob.namespace | default list -}}
{{- $_ := set $names .cronJob.namespace (append $known .cronJob.name | uniq) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* The root file system is read-only, so a directory that snapshots are taken into must be on a volume that is not. */}}
{{- define "sealwatch.requireWritableBackups" -}}
{{- $mounts := default list .Values.extraVolumeMounts -}}
{{- if include "sealwatch.usesClaim" . -}}
{{- $mounts = append $mounts (dict "mountPath" "/var/lib/sealwatch") -}}
{{- end -}}
{{- range .Values.config.clusters -}}
{{- range .backups -}}
{{- if and .take .directory -}}
{{- $directory := printf "%s/" (clean .directory) -}}
{{- $writable := false -}}
{{- range $mounts -}}
{{- $writable = or $writable (and (not .readOnly) (hasPrefix (printf "%s/" (clean .mountPath)) $directory)) -}}
{{- end -}}
{{- if not $writable -}}
{{- fail (printf "backup %s takes snapshots into %s: mount a volume there with extraVolumes and extraVolumeMounts, without readOnly" .name .directory) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A published chart has its image's digest in an annotation. That digest applies only to the same repository and tag. */}}
{{- define "sealwatch.image" -}}
{{- $image := printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- $published := default "" (index .Chart.Annotations "sealwatch/image") -}}
{{- if .Values.image.digest -}}
{{- $image = printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else if hasPrefix (print $image "@") $published -}}
{{- $image = $published -}}
{{- end -}}
{{- with (.Values.global).imageRegistry | default .Values.image.registry -}}
{{- $registry := printf "%s/" (trimSuffix "/" .) -}}
{{- /* As for Docker, the first part of a name is a registry if it has a dot or a port, or is `localhost`. */ -}}
{{- if not (hasPrefix $registry $image) }}{{ $image = print $registry (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $image "") }}{{ end -}}
{{- end -}}
{{- $image -}}
{{- end -}}

{{/* The pull secrets of `global` and of the chart, as a JSON list of objects with `name`. */}}
{{- define "sealwatch.imagePullSecrets" -}}
{{- $secrets := list -}}
{{- range concat (default list (.Values.global).imagePullSecrets) (default list .Values.imagePullSecrets) -}}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) -}}
{{- end -}}
{{- uniq $secrets | toJson -}}
{{- end -}}

{{/* "true" if nobody can start a run, so that sealwatch is only an exporter, else empty. */}}
{{- define "sealwatch.exporterOnly" -}}
{{- $config := .Values.config -}}
{{- if not (or ($config.access).people ($config.access).groups $config.slack $config.signIn $config.schedule) -}}true{{- end -}}
{{- end -}}

{{/* "true" if sealwatch stores runs, or something else that must outlive the pod, else empty. The program's `needsStore` has the same condition. */}}
{{- define "sealwatch.needsStore" -}}
{{- $config := .Values.config -}}
{{- $settings := list $config.alertmanager $config.auditLog ($config.serverLogs).push ($config.store).pruneAfter -}}
{{- range $config.clusters -}}
{{- $settings = append $settings .restoreDrill -}}
{{- range .nodes }}{{ $settings = append $settings .auditLog }}{{ end -}}
{{- range .backups }}{{ $settings = append $settings .take }}{{ end -}}
{{- end -}}
{{- if or (without $settings nil) (not (include "sealwatch.exporterOnly" .)) -}}true{{- end -}}
{{- end -}}

{{/* "true" if /var/lib/sealwatch is on a claim, else empty. If sealwatch needs no store, the chart uses a claim only if the values ask for a claim, or name a path on it. */}}
{{- define "sealwatch.usesClaim" -}}
{{- $isWanted := .Values.persistence.enabled -}}
{{- if not (kindIs "bool" $isWanted) -}}
{{- $isNamed := or .Values.persistence.existingClaim (contains "/var/lib/sealwatch" (toYaml .Values.config)) -}}
{{- $isWanted = or $isNamed (include "sealwatch.needsStore" .) -}}
{{- end -}}
{{- if and $isWanted (not (include "sealwatch.sharedStore" .)) -}}true{{- end -}}
{{- end -}}

{{/*
The `spec` of the claim that this release created earlier, as JSON; empty if there is none. That claim stays in the release
when the values no longer need it, because Helm deletes what an upgrade leaves out.
*/}}
{{- define "sealwatch.earlierClaim" -}}
{{- $claim := dict -}}
{{- if .Release.IsUpgrade }}{{ $claim = lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "sealwatch.fullname" .) }}{{ end -}}
{{- $isOwn := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $claim) .Release.Name -}}
{{- if and $isOwn (not $claim.metadata.deletionTimestamp) -}}
{{- pick $claim.spec "accessModes" "resources" "storageClassName" | toJson -}}
{{- else -}}
{}
{{- end -}}
{{- end -}}

{{/* "true" if sealwatch opens a store, else empty. A claim that the values ask for gets a store too. */}}
{{- define "sealwatch.hasStore" -}}
{{- or (include "sealwatch.usesClaim" .) (include "sealwatch.needsStore" .) -}}
{{- end -}}

{{/* "true" if two pods may run at once, else empty. Without a shared database, each pod would keep a store of its own. */}}
{{- define "sealwatch.podsMayOverlap" -}}
{{- if or (not (include "sealwatch.hasStore" .)) (include "sealwatch.sharedStore" .) -}}true{{- end -}}
{{- end -}}

{{/* "true" if sealwatch reads the logs of Vault's pods, else empty. The exporter alone does so only if `config` asks for it. */}}
{{- define "sealwatch.readsPodLogs" -}}
{{- $reads := (.Values.config.serverLogs).pods -}}
{{- if not (kindIs "bool" $reads) }}{{ $reads = or .Values.config.auditLog (not (include "sealwatch.exporterOnly" .)) }}{{ end -}}
{{- if $reads -}}true{{- end -}}
{{- end -}}

{{- define "sealwatch.claimName" -}}
{{- default (include "sealwatch.fullname" .) .Values.persistence.existingClaim -}}
{{- end -}}

{{/* Whether the runs are in a database that several pods share: "true", else empty. */}}
{{- define "sealwatch.sharedStore" -}}
{{- $store := default dict .Values.config.store -}}
{{- if $store.postgres -}}true{{- end -}}
{{- end -}}

{{/* The configuration file: the user's, with what only the chart can know: where it listens, keeps its runs and finds runbooks. */}}
{{- define "sealwatch.config" -}}
{{- $folders := append (default list .Values.runbooks.directories) "/etc/sealwatch/runbooks" -}}
{{- $runbooks := dict "directories" $folders -}}
{{- if not .Values.runbooks.builtin -}}
{{- $runbooks = dict "directory" (first $folders) -}}
{{- with rest $folders }}{{ $_ := set $runbooks "directories" . }}{{ end -}}
{{- end -}}
{{- $own := dict "listen" "0.0.0.0:9410" "runbooks" $runbooks -}}
{{- if and (include "sealwatch.hasStore" .) (not (include "sealwatch.sharedStore" .)) -}}
{{- $_ := set $own "store" (dict "path" "/var/lib/sealwatch/sealwatch.db") -}}
{{- end -}}
{{- if not (include "sealwatch.readsPodLogs" .) }}{{ $_ := set $own "serverLogs" (dict "pods" false) }}{{ end -}}
{{- $config := mergeOverwrite (deepCopy .Values.config) $own -}}
{{- if .Values.serviceAccount.tokenAudience -}}
{{- range $config.clusters -}}
{{- $logins := list .auth (default dict .operator).auth (default dict .restoreDrill).auth -}}
{{- range .backups -}}
{{- $logins = append $logins (default dict .take).auth -}}
{{- end -}}
{{- range $logins -}}
{{- if include "sealwatch.usesPodToken" . -}}
{{- $_ := set . "jwtFile" "/var/run/secrets/sealwatch/token" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $config -}}
{{- end -}}

{{/* Of any `auth` of a cluster: "true" for a Kubernetes login that names no file of its own, else empty. */}}
{{- define "sealwatch.usesPodToken" -}}
{{- $auth := default dict . -}}
{{- if and (eq (toString $auth.method) "kubernetes") (not $auth.jwtFile) -}}true{{- end -}}
{{- end -}}

{{/* Whether the pod needs the token for the Kubernetes API: for what its Roles grant, to log in, or because the configuration names one of its files. */}}
{{- define "sealwatch.needsApiToken" -}}
{{- $config := include "sealwatch.config" . -}}
{{- $needs := or (include "sealwatch.podNamespaces" . | fromJsonArray) (include "sealwatch.cronJobs" . | fromJson) (contains "/run/secrets/kubernetes.io/serviceaccount/" $config) -}}
{{- range (fromYaml $config).clusters -}}
{{- $pod := (.restoreDrill).pod -}}
{{- if not (.kubernetes).kubeconfigFile -}}
{{- $needs = or $needs .kubernetes (and $pod (not $pod.kubeconfigFile)) -}}
{{- end -}}
{{- $needs = or $needs (and .secretDelivery (not .secretDelivery.kubeconfigFile)) -}}
{{- $logins := list .auth (default dict .operator).auth (default dict .restoreDrill).auth -}}
{{- range .backups -}}
{{- $logins = append $logins (default dict .take).auth -}}
{{- end -}}
{{- range $logins -}}
{{- $needs = or $needs (include "sealwatch.usesPodToken" .) -}}
{{- end -}}
{{- end -}}
{{- not (empty $needs) -}}
{{- end -}}

{{/* Whether a login reads the token that is made out to serviceAccount.tokenAudience: "true", else empty. */}}
{{- define "sealwatch.needsAudienceToken" -}}
{{- if and .Values.serviceAccount.tokenAudience (contains "/var/run/secrets/sealwatch/token" (include "sealwatch.config" .)) -}}true{{- end -}}
{{- end -}}

{{/* Whether a web configuration file guards the port: "true", else empty. The file is in a Secret, so the chart cannot see what it asks for. */}}
{{- define "sealwatch.hasWebConfig" -}}
{{- if (default dict .Values.config.exporter).webConfigFile -}}true{{- end -}}
{{- end -}}

{{/* The scheme by which Prometheus scrapes. */}}
{{- define "sealwatch.scheme" -}}
{{- .Values.serviceMonitor.scheme | default (empty .Values.serviceMonitor.tlsConfig | ternary "http" "https") -}}
{{- end -}}

{{/*
The paths that an Ingress or an HTTPRoute leads to, as a JSON list of `path` and `isPrefix`. Takes a dict of `root` and
`publish`. sealwatch serves them below the path of config.externalUrl.
*/}}
{{- define "sealwatch.publishedPaths" -}}
{{- $base := (urlParse (default "" .root.Values.config.externalUrl)).path | trimSuffix "/" -}}
{{- $routes := .root.Files.Get "files/routes.json" | fromJson -}}
{{- $paths := list -}}
{{- range default (list "pages") .publish -}}
{{- range get $routes . -}}
{{- if and $base (eq .path "/") }}{{ $paths = append $paths (dict "path" $base "isPrefix" false) }}{{ end -}}
{{- $paths = append $paths (dict "path" (print $base .path) "isPrefix" .isPrefix) -}}
{{- end -}}
{{- end -}}
{{- toJson $paths -}}
{{- end -}}

{{/* The names under which sealwatch serves its pages, besides that of config.externalUrl. */}}
{{- define "sealwatch.allowedHosts" -}}
{{- $service := include "sealwatch.serviceHost" . -}}
{{- $names := list $service (print $service ".cluster.local") -}}
{{- concat $names ((.Values.ingress).hosts | default list) ((.Values.httpRoute).hostnames | default list) | uniq | join "," -}}
{{- end -}}

{{/* Without a host, an Ingress or an HTTPRoute would publish the pages under every name that its proxy has. */}}
{{- define "sealwatch.externalHost" -}}
{{- $url := required "set config.externalUrl to the address at which people reach sealwatch, or name the hosts in ingress.hosts or httpRoute.hostnames" .Values.config.externalUrl -}}
{{- (urlParse $url).hostname -}}
{{- end -}}

{{/* A checkout without symbolic links has a small text file in files/, and would install no alert. */}}
{{- define "sealwatch.requireFiles" -}}
{{- if not (.Files.Glob "files/alerts/*.rules.yaml") -}}
{{- fail "the chart finds no alerts: files/alerts must be a symbolic link; clone with `git clone -c core.symlinks=true`, or install what `helm package` made" -}}
{{- end -}}
{{- end -}}

{{/* config.externalUrl as the base of links: without a login or a slash at its end. Empty if it is not set. */}}
{{- define "sealwatch.linkBase" -}}
{{- regexReplaceAll "^(\\w+://)[^/]*@|/+$" (default "" .Values.config.externalUrl | trim) "${1}" -}}
{{- end -}}
