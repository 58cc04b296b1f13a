import { ROUTE_GROUPS } from "../../src/web/server/routes.ts";

export type Schema = Readonly<Record<string, unknown>>;

const [STRING, BOOLEAN, OBJECT] = [{ type: "string" }, { type: "boolean" }, { type: "object" }];
const integerFrom = (minimum: number): Schema => ({ type: "integer", minimum });

const only = (properties: Schema, more: Schema = {}): Schema => ({
  type: "object",
  additionalProperties: false,
  ...more,
  properties,
});

const STRING_MAP = { additionalProperties: STRING };
const STRING_LIST = { items: STRING };
const NAMED_LIST = { items: { type: "object", required: ["name"] } };
const DURATION = { pattern: "^([0-9]+(ms|s|m|h|d))+$" };
const PUBLISHED = { minItems: 1, uniqueItems: true, items: { enum: ROUTE_GROUPS } };
const REGISTRY = { pattern: "^([^/\\s]+(/[^/\\s]+)*/?)?$" };
const NAMESPACE = { pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$", maxLength: 63 };
const PULL_SECRET = only({ name: STRING }, { required: ["name"] });
const SECRET_KEY = { type: "object", required: ["name", "key"] };

const PROBE = only({
  enabled: BOOLEAN,
  httpGet: OBJECT,
  tcpSocket: OBJECT,
  exec: OBJECT,
  initialDelaySeconds: integerFrom(0),
  periodSeconds: integerFrom(1),
  timeoutSeconds: integerFrom(1),
  successThreshold: integerFrom(1),
  failureThreshold: integerFrom(1),
  terminationGracePeriodSeconds: integerFrom(1),
});

const SECURITY_CONTEXT = only({
  allowPrivilegeEscalation: BOOLEAN,
  appArmorProfile: OBJECT,
  capabilities: only({ add: { type: "array", ...STRING_LIST }, drop: { type: "array", ...STRING_LIST } }),
  privileged: BOOLEAN,
  procMount: STRING,
  readOnlyRootFilesystem: BOOLEAN,
  runAsGroup: integerFrom(0),
  runAsNonRoot: { const: true },
  runAsUser: integerFrom(1),
  seLinuxOptions: OBJECT,
  seccompProfile: OBJECT,
});

const MOUNTED_SECRET = only(
  { secretName: { type: "string", pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$", maxLength: 56 }, optional: BOOLEAN },
  { required: ["secretName"] },
);

const ALERT_CHANGE = only({
  for: { type: "string", minLength: 2, pattern: "^([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?$" },
  severity: { enum: ["critical", "warning", "info"] },
  enabled: BOOLEAN,
});

/** What the schema demands of a value, by its path in values.yaml, beyond the type of its default. */
export const RESTRICTIONS: Readonly<Record<string, Schema>> = {
  // Helm gives `global` to all charts of a release, so it has their keys too, and their way to leave a key unset.
  global: { additionalProperties: true },
  "global.imageRegistry": { type: ["string", "null"], ...REGISTRY },
  "global.imagePullSecrets": { type: ["array", "null"], items: { anyOf: [STRING, PULL_SECRET] } },
  "image.registry": REGISTRY,
  "image.repository": { minLength: 1 },
  "image.digest": { pattern: "^(sha256:[0-9a-f]{64})?$" },
  "image.pullPolicy": { enum: ["Always", "IfNotPresent", "Never"] },
  imagePullSecrets: { items: PULL_SECRET },
  commonLabels: STRING_MAP,
  commonAnnotations: STRING_MAP,
  secrets: { uniqueItems: true, items: MOUNTED_SECRET },
  "runbooks.extra": { propertyNames: { pattern: "^[a-z][a-z0-9-]*(([.][a-z0-9-]+)?[.]part)?[.]yaml$" }, ...STRING_MAP },
  "runbooks.directories": { items: { type: "string", pattern: "^/" } },
  replicas: { minimum: 1 },
  "persistence.enabled": { type: ["boolean", "null"] },
  "persistence.accessModes": { minItems: 1, items: { enum: ["ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany"] } },
  "persistence.size": { pattern: "^[0-9]+(Mi|Gi|Ti)$" },
  "persistence.annotations": STRING_MAP,
  "serviceAccount.annotations": STRING_MAP,
  "rbac.extraSteps": STRING_LIST,
  "service.type": { enum: ["ClusterIP", "NodePort", "LoadBalancer"] },
  "service.port": { minimum: 1, maximum: 65_535 },
  "service.labels": STRING_MAP,
  "service.annotations": STRING_MAP,
  "ingress.publish": PUBLISHED,
  "ingress.hosts": STRING_LIST,
  "ingress.annotations": STRING_MAP,
  "httpRoute.publish": PUBLISHED,
  "httpRoute.hostnames": STRING_LIST,
  "httpRoute.annotations": STRING_MAP,
  "serviceMonitor.namespace": NAMESPACE,
  "serviceMonitor.interval": DURATION,
  "serviceMonitor.scrapeTimeout": DURATION,
  "serviceMonitor.labels": STRING_MAP,
  "serviceMonitor.scheme": { enum: ["", "http", "https"] },
  "serviceMonitor.basicAuth": only(
    { username: SECRET_KEY, password: SECRET_KEY },
    { dependencies: { username: ["password"], password: ["username"] } },
  ),
  "prometheusRule.namespace": NAMESPACE,
  "prometheusRule.labels": STRING_MAP,
  "prometheusRule.alertLabels": STRING_MAP,
  "prometheusRule.thresholds": {
    additionalProperties: { type: ["number", "string"], minimum: 0, pattern: "^[0-9]+([.][0-9]+)?$" },
  },
  "prometheusRule.alerts": { additionalProperties: ALERT_CHANGE },
  "alertmanagerConfig.labels": STRING_MAP,
  "alertmanagerConfig.matchers": NAMED_LIST,
  "dashboards.labels": STRING_MAP,
  "dashboards.annotations": STRING_MAP,
  containerSecurityContext: SECURITY_CONTEXT,
  startupProbe: PROBE,
  livenessProbe: PROBE,
  readinessProbe: PROBE,
  deploymentAnnotations: STRING_MAP,
  revisionHistoryLimit: { minimum: 0 },
  podAnnotations: STRING_MAP,
  podLabels: STRING_MAP,
  nodeSelector: STRING_MAP,
  terminationGracePeriodSeconds: { minimum: 1 },
  extraArgs: STRING_LIST,
  extraEnv: NAMED_LIST,
  extraObjects: { items: { type: ["object", "string"] } },
};
