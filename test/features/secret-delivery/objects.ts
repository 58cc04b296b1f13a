/* Objects as External Secrets 2.9 and the Vault Secrets Operator 1.4 leave them. */

export type KubernetesObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: object;
  readonly status?: object | undefined;
};

export const OURS = "https://vault.vault.svc:8200";

export const CONTROLLERS = {
  injector: { namespace: "vault", deployment: "vault-agent-injector" },
  externalSecrets: { namespace: "eso", deployment: "external-secrets" },
  secretsOperator: { namespace: "vso", deployment: "vso-controller-manager" },
};

export const iso = (at: number): string => new Date(at).toISOString().replace(/\.\d+/u, "");

/** `path` is `NAMESPACE/NAME` or `NAME`. */
function objectOf(apiVersion: string, kind: string, path: string): KubernetesObject {
  const [name = "", namespace] = path.split("/").toReversed();
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
}

export function condition(type: string, error: string | undefined, at: number): object {
  return {
    type,
    status: error === undefined ? "True" : "False",
    reason: type,
    message: error ?? "",
    lastTransitionTime: iso(at),
  };
}

export function ready(at: number, error?: string): object {
  return { conditions: [condition("Ready", error, at)] };
}

export function store(path: string, status?: object, server = OURS, provider = "vault"): KubernetesObject {
  const kind = path.includes("/") ? "SecretStore" : "ClusterSecretStore";
  const auth = { tokenSecretRef: { name: "token", key: "token" } };
  return {
    ...objectOf("external-secrets.io/v1", kind, path),
    spec: { provider: { [provider]: { server, auth } } },
    status,
  };
}

export function externalSecret(path: string, status?: object, spec: object = {}): KubernetesObject {
  const usual = {
    secretStoreRef: { kind: "ClusterSecretStore", name: "vault" },
    dataFrom: [{ extract: { key: "app" } }],
  };
  return { ...objectOf("external-secrets.io/v1", "ExternalSecret", path), spec: { ...usual, ...spec }, status };
}

const destination = { name: "app", create: true };
const secretLease = { id: "", duration: 0, renewable: false, requestID: "" };

/** What each CRD requires of `spec` and `status`. */
const REQUIRED = {
  VaultConnection: [{ address: OURS, skipTLSVerify: false }, { valid: true }],
  VaultAuth: [
    { method: "kubernetes", mount: "kubernetes" },
    { valid: true, error: "" },
  ],
  VaultAuthGlobal: [{}, { valid: true, error: "" }],
  VaultStaticSecret: [{ mount: "secret", path: "app", type: "kv-v2", destination }, { lastGeneration: 1 }],
  VaultDynamicSecret: [
    { mount: "database", path: "creds/app", destination },
    { lastGeneration: 1, lastRenewalTime: 0, secretLease },
  ],
  VaultPKISecret: [
    { mount: "pki", role: "app", destination },
    { lastGeneration: 1, lastRotation: 0, valid: true, error: "" },
  ],
} as const;

export const OPERATOR_KINDS = Object.keys(REQUIRED);

export function vso(
  kind: keyof typeof REQUIRED,
  path: string,
  status: object = {},
  spec: object = {},
): KubernetesObject {
  const [usualSpec, usualStatus] = REQUIRED[kind];
  return {
    ...objectOf("secrets.hashicorp.com/v1beta1", kind, path),
    spec: { ...usualSpec, ...spec },
    status: { ...usualStatus, ...status },
  };
}

export function unhealthy(at: number, error: string, type = "SecretSynced"): object {
  return {
    conditions: [condition(type, error, at), condition("Healthy", "Unhealthy", at), condition("Ready", "Ready", at)],
  };
}

export function leased(at: number, duration: number): object {
  return { lastRenewalTime: Math.floor(at / 1000), secretLease: { ...secretLease, duration } };
}

export const OPERATOR_DEFAULTS = [vso("VaultConnection", "vso/default"), vso("VaultAuth", "vso/default")];
