{{/*
What the runbooks and the restore drill need from Kubernetes. files/kubernetes-needs.json has the facts, and a test holds
the result equal to that of `sealwatch policy kubernetes`.
*/}}

{{/* Adds what `steps` name to the lists `uses` and `includes` of the dict `found`. */}}
{{- define "sealwatch.readSteps" -}}
{{- $found := .found -}}
{{- range .steps -}}
  {{- $_ := set $found "uses" (list .check .wait .do (.watch).check | compact | concat $found.uses) -}}
  {{- $_ := set $found "includes" (list .include (.onFault).include (and .use (printf "%v.part" .use)) | compact | concat $found.includes) -}}
  {{- with .stop }}{{ include "sealwatch.readSteps" (dict "steps" (kindIs "slice" . | ternary . (list .)) "found" $found) }}{{ end -}}
  {{- include "sealwatch.readSteps" (dict "steps" .steps "found" $found) -}}
{{- end -}}
{{- end -}}

{{/* Sets the runbook `id` of `runbooks`, and all that it includes, in the dict `reached`. */}}
{{- define "sealwatch.reachRunbook" -}}
{{- if and (hasKey .runbooks .id) (not (hasKey .reached .id)) -}}
  {{- $runbook := get .runbooks .id -}}
  {{- $_ := set .reached .id $runbook -}}
  {{- range $runbook.includes -}}
    {{- include "sealwatch.reachRunbook" (dict "id" . "runbooks" $.runbooks "reached" $.reached) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The checks and actions of the runbooks that are on, as a JSON list of names. */}}
{{- define "sealwatch.usedSteps" -}}
{{- $facts := .Files.Get "files/kubernetes-needs.json" | fromJson -}}
{{- $runbooks := $facts.runbooks -}}
{{- $on := ternary (keys $runbooks) list .Values.runbooks.builtin -}}
{{- range $file, $text := .Values.runbooks.extra -}}
  {{- $runbook := fromYaml $text -}}
  {{- with $runbook.Error -}}
    {{- fail (printf "cannot tell what runbooks.extra.%s needs from Kubernetes: %s; check it with `sealwatch runbook lint`. Helm also needs quotes around a text with a question mark inside { } or [ ]" $file .) -}}
  {{- end -}}
  {{- $found := dict "uses" list "includes" list -}}
  {{- include "sealwatch.readSteps" (dict "steps" $runbook.steps "found" $found) -}}
  {{- include "sealwatch.readSteps" (dict "steps" $runbook.goal "found" $found) -}}
  {{- include "sealwatch.readSteps" (dict "steps" ($runbook.onCancel).steps "found" $found) -}}
  {{- range $runbook.add }}{{ include "sealwatch.readSteps" (dict "steps" . "found" $found) }}{{ end -}}
  {{- with get $runbooks (toString $runbook.extends) -}}
    {{- $found = dict "uses" (concat .uses $found.uses) "includes" (concat .includes $found.includes) -}}
  {{- end -}}
  {{- $_ := set $runbooks (trimSuffix ".yaml" $file) $found -}}
  {{- if not (hasSuffix ".part.yaml" $file) }}{{ $on = append $on (trimSuffix ".yaml" $file) }}{{ end -}}
{{- end -}}
{{- $reached := dict -}}
{{- range $on -}}
  {{- include "sealwatch.reachRunbook" (dict "id" . "runbooks" $runbooks "reached" $reached) -}}
{{- end -}}
{{- $used := default list .Values.rbac.extraSteps -}}
{{- range $used -}}
  {{- if not (hasKey $facts.steps .) -}}
    {{- fail (printf "rbac.extraSteps: no check or action %q uses Kubernetes; known: %s" . (keys $facts.steps | sortAlpha | join ", ")) -}}
  {{- end -}}
{{- end -}}
{{- range $reached }}{{ $used = concat $used .uses }}{{ end -}}
{{- uniq $used | toJson -}}
{{- end -}}

{{/*
The names of a cluster's pods and data claims, as a JSON dict of the lists `pods` and `data-claims`. A Role cannot match
names by a pattern, so it names the first ten pods.
*/}}
{{- define "sealwatch.ownObjects" -}}
{{- $set := toString .kubernetes.statefulSet -}}
{{- $pods := list -}}
{{- range until (max 10 (default 0 .expectedNodes) | int) }}{{ $pods = append $pods (printf "%s-%d" $set .) }}{{ end -}}
{{- range .nodes -}}
  {{- $pod := default .name .pod | toString -}}
  {{- if eq (regexReplaceAll "-[0-9]+$" $pod "") $set }}{{ $pods = append $pods $pod }}{{ end -}}
{{- end -}}
{{- $configured := default "data" .kubernetes.dataVolume | toString -}}
{{- $claims := list -}}
{{- range $template := eq $configured "data" | ternary (list "data" "vault-raft") (list $configured) -}}
  {{- range $pods }}{{ $claims = append $claims (printf "%s-%s" $template .) }}{{ end -}}
{{- end -}}
{{- dict "pods" $pods "data-claims" $claims | toJson -}}
{{- end -}}

{{/*
What the service account needs for `kubernetes`, pod logs, `secretDelivery` and `restoreDrill.pod` of all clusters: a JSON list of `verb`,
`apiGroup`, `resource`, `namespace` (not for the whole cluster) and `name` (not for any object).
*/}}
{{- define "sealwatch.grants" -}}
{{- $facts := .Files.Get "files/kubernetes-needs.json" | fromJson -}}
{{- $grants := list -}}
{{- $hasRuns := not (include "sealwatch.exporterOnly" .) -}}
{{- range .Values.config.clusters -}}
  {{- $place := default dict .kubernetes -}}
  {{- $needs := list -}}
  {{- $own := dict -}}
  {{- if $place }}{{ $own = include "sealwatch.ownObjects" . | fromJson }}{{ end -}}
  {{- if and $hasRuns $place (not $place.kubeconfigFile) -}}
    {{- range include "sealwatch.usedSteps" $ | fromJsonArray -}}
      {{- with get $facts.steps . -}}
        {{- if not (and $place.readOnly (eq .kind "action")) }}{{ $needs = concat $needs .needs }}{{ end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $pods := $place | default (eq (toString (.discovery).type) "kubernetes" | ternary .discovery dict) -}}
  {{- if and $pods $pods.namespace (not $pods.kubeconfigFile) (include "sealwatch.readsPodLogs" $) -}}
    {{- $get := dict "verb" "get" "apiGroup" "" "namespace" $pods.namespace -}}
    {{- $grants = append $grants (merge (dict "resource" "pods") $get) -}}
    {{- /* Discovery alone does not tell the names of the pods. */ -}}
    {{- range default (list "") $own.pods -}}
      {{- $grants = append $grants (merge (dict "resource" "pods/log" "name" .) $get) -}}
    {{- end -}}
  {{- end -}}
  {{- if and .secretDelivery (not .secretDelivery.kubeconfigFile) -}}
    {{- range $key, $tool := pick .secretDelivery "injector" "externalSecrets" "secretsOperator" -}}
      {{- if not (and ($tool).namespace ($tool).deployment) }}{{ fail (printf "secretDelivery.%s needs `namespace` and `deployment`" $key) }}{{ end -}}
      {{- $grants = append $grants (dict "verb" "get" "apiGroup" "apps" "resource" "deployments" "namespace" $tool.namespace "name" $tool.deployment) -}}
      {{- if eq $key "injector" -}}
        {{- $name := $tool.webhook | default (printf "%s-cfg" $tool.deployment) -}}
        {{- $needs = append $needs (dict "on" "cluster" "verb" "get" "apiGroup" "admissionregistration.k8s.io" "resource" "mutatingwebhookconfigurations" "name" $name) -}}
      {{- else -}}
        {{- range get $facts.secretDelivery $key }}{{ $needs = append $needs (merge (dict "on" "cluster") .) }}{{ end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $placed := eq (toString (.discovery).type) "kubernetes" | ternary .discovery $place -}}
  {{- if and $placed (not $placed.kubeconfigFile) (eq (toString (($.Values.config.exporter).hardening).kubernetesNodes) "true") -}}
    {{- $needs = append $needs (dict "on" "cluster" "verb" "get" "apiGroup" "" "resource" "nodes") -}}
    {{- if not $placed.type }}{{ $needs = append $needs (dict "on" "namespace" "verb" "get" "apiGroup" "" "resource" "pods") }}{{ end -}}
  {{- end -}}
  {{- $pod := (.restoreDrill).pod -}}
  {{- if and $hasRuns $pod (not $place.readOnly) (not $place.kubeconfigFile) -}}
    {{- if not $pod.kubeconfigFile -}}
      {{- range $facts.scratchPod }}{{ $grants = append $grants (merge (dict "namespace" $pod.namespace) .) }}{{ end -}}
    {{- end -}}
    {{- if and $place (not $pod.image) -}}
      {{- $needs = append $needs (dict "on" "stateful-set" "verb" "get" "apiGroup" "apps" "resource" "statefulsets") -}}
    {{- end -}}
  {{- end -}}
  {{- range $need := uniq $needs -}}
    {{- $grant := omit $need "on" -}}
    {{- if eq $need.on "self-healers" -}}
      {{- range $place.selfHealing -}}
        {{- $resource := required (printf "kubernetes.selfHealing: there is no kind %q; known: %s" .kind (keys $facts.selfHealers | sortAlpha | join ", ")) (get $facts.selfHealers .kind) -}}
        {{- $grants = append $grants (merge (pick . "namespace" "name") $grant $resource) -}}
      {{- end -}}
    {{- else if eq $need.on "stateful-set" -}}
      {{- $grants = append $grants (merge $grant (dict "namespace" $place.namespace "name" $place.statefulSet)) -}}
    {{- else if hasKey $own $need.on -}}
      {{- range get $own $need.on -}}
        {{- $grants = append $grants (merge (dict "namespace" $place.namespace "name" .) $grant) -}}
      {{- end -}}
    {{- else if eq $need.on "namespace" -}}
      {{- $grants = append $grants (set $grant "namespace" $place.namespace) -}}
    {{- else if include "sealwatch.isOn" $.Values.rbac.clusterRole -}}
      {{- $grants = append $grants $grant -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $grants -}}
{{- end -}}

{{/* The resources whose objects sealwatch may patch, as a JSON list. A subresource such as `scale` limits itself. */}}
{{- define "sealwatch.patchedResources" -}}
{{- $resources := dict -}}
{{- range include "sealwatch.grants" . | fromJsonArray -}}
  {{- if and (eq .verb "patch") (not (contains "/" .resource)) -}}
    {{- $_ := set $resources .resource (pick . "apiGroup" "resource") -}}
  {{- end -}}
{{- end -}}
{{- $sorted := list -}}
{{- range $resources }}{{ $sorted = append $sorted . }}{{ end -}}
{{- toJson $sorted -}}
{{- end -}}

{{/* "true" if the chart makes its ValidatingAdmissionPolicy, else empty. */}}
{{- define "sealwatch.hasAdmissionPolicy" -}}
{{- $isPossible := semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version -}}
{{- if and $isPossible (include "sealwatch.isOn" (.Values.admissionPolicy).enabled) (include "sealwatch.patchedResources" . | fromJsonArray) -}}true{{- end -}}
{{- end -}}

{{/* For objects outside the release's namespace, where another release of the same name may have its own. */}}
{{- define "sealwatch.qualifiedName" -}}
{{- printf "%s.%s" (include "sealwatch.fullname" .) .Release.Namespace -}}
{{- end -}}
