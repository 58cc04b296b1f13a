import { z } from "zod";
import type { Auth } from "../../config/sections/auth.ts";
import type { SecretSource } from "../../config/sections/values.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { Json } from "../../lib/json.ts";
import { Secret } from "../../lib/secret.ts";
import { trimSlashes } from "../../lib/slashes.ts";
import { parseResponse, type CallOptions, type VaultRequest, type VaultTransport } from "../call.ts";
import { readSysHealth, type SysHealth } from "../endpoints/health.ts";

export type IssuedToken = {
  readonly token: Secret;
  /** 0 if it never expires. */
  readonly ttlMs: number;
  readonly renewable: boolean;
};

/** Every call throws `FailureError`, and none retries. */
export type TokenApi = {
  /** `POST auth/<mount>/login`; a refused login is `denied`. */
  readonly login: (options?: CallOptions) => Promise<IssuedToken>;
  /** `POST auth/token/renew-self` (`default` policy); `denied` or `refused` if the token cannot be renewed. */
  readonly renew: (token: Secret, options?: CallOptions) => Promise<IssuedToken>;
  /** Whether Vault still knows the token, whatever its policies. */
  readonly isValid: (token: Secret, options?: CallOptions) => Promise<boolean>;
  /** `POST auth/token/revoke-self` (`default` policy). */
  readonly revoke: (token: Secret, options?: CallOptions) => Promise<void>;
};

/** `transports` is called for each request, because nodes come and go. */
type TokenApiOptions = {
  readonly cluster: string;
  readonly auth: Auth;
  /** Where `auth` stands in the configuration; default: `clusters[].auth`. */
  readonly authKey?: string | undefined;
  /** The namespace of the auth method and of its tokens. */
  readonly namespace: string | undefined;
  readonly transports: () => readonly VaultTransport[];
  readonly clusterId: () => string | undefined;
  readonly readSecret: ReadSecret;
};

const AuthResponse = z.object({
  auth: z.object({
    client_token: z.string().min(1),
    lease_duration: z.number().nonnegative().default(0),
    renewable: z.boolean().default(false),
  }),
});

/** Each call goes to the active node, else to any unsealed one. */
export function createTokenApi(options: TokenApiOptions): TokenApi {
  const { cluster, auth, authKey = "clusters[].auth", transports, clusterId, readSecret } = options;
  const namespace = options.namespace === undefined ? {} : { namespace: options.namespace };
  const choose = async (limits: CallOptions | undefined): Promise<VaultTransport> =>
    await chooseNode({ cluster, transports: transports(), clusterId: clusterId() }, limits);
  const post = async (
    request: Pick<VaultRequest, "path" | "token" | "body" | "certificate" | "ifRefused">,
    limits: CallOptions | undefined,
  ): Promise<IssuedToken> => {
    const transport = await choose(limits);
    const response = await transport.request({ ...limits, ...namespace, ...request, method: "POST" });
    const issued = parseResponse(transport, request.path, AuthResponse, response).auth;
    return {
      token: new Secret(issued.client_token),
      ttlMs: issued.lease_duration * 1000,
      renewable: issued.renewable,
    };
  };
  return {
    login: async (limits) => await post({ ...(await loginRequest(auth, authKey, readSecret)), token: "none" }, limits),
    // Vault renews the token of a `cert` login only for the same certificate.
    renew: async (token, limits) =>
      await post({ path: "auth/token/renew-self", body: {}, token, ...certificateOf(auth, authKey) }, limits),
    isValid: async (token, limits) => await isValid(await choose(limits), { ...limits, ...namespace, token }),
    revoke: async (token, limits) => {
      const transport = await choose(limits);
      const path = "auth/token/revoke-self";
      await transport.request({ ...limits, ...namespace, method: "POST", path, body: {}, token });
    },
  };
}

/**
 * A valid token without the `default` policy gets a 403 from `lookup-self`, just like a dead one. But any valid token
 * may read `sys/internal/ui/mounts`.
 */
async function isValid(
  transport: VaultTransport,
  request: CallOptions & Pick<VaultRequest, "token" | "namespace">,
): Promise<boolean> {
  for (const path of ["auth/token/lookup-self", "sys/internal/ui/mounts"]) {
    const response = await transport.request({ ...request, method: "GET", path }).then(
      () => "valid",
      (error: unknown) => (error instanceof FailureError ? error.reason : Promise.reject(error as Error)),
    );
    if (response === "denied") continue;
    // Any other failure, such as a sealed or slow cluster, does not show that the token is invalid.
    return true;
  }
  return false;
}

/**
 * Reads a secret from its file or variable each time: an agent or the kubelet may have replaced it since the last
 * login.
 */
export type ReadSecret = (source: SecretSource) => Promise<Secret>;

/** THE BODY IS SECRET. */
type LoginRequest = Pick<VaultRequest, "path" | "certificate" | "ifRefused"> & { readonly body: Json };

/** Reads the auth method's secret, and throws what `readSecret` throws. */
export async function loginRequest(auth: Auth, key: string, readSecret: ReadSecret): Promise<LoginRequest> {
  const ifRefused = `check the role and the ${auth.method === "cert" ? "certificate" : "secret"} in ${key}${HINTS[auth.method] ?? ""}`;
  return { path: loginPath(auth), body: await bodyOf(auth, readSecret), ifRefused, ...certificateOf(auth, key) };
}

const HINTS: Readonly<Partial<Record<Auth["method"], string>>> = {
  approle: " (roleId is the role's role_id, not its name)",
  cert: " (the node's listener must use TLS and ask for client certificates)",
};

function certificateOf(auth: Auth, section: string): Pick<VaultRequest, "certificate"> {
  if (auth.method !== "cert" || auth.certFile === undefined || auth.keyFile === undefined) return {};
  return { certificate: { certFile: auth.certFile, keyFile: auth.keyFile, section } };
}

export function loginPath({ mount }: Pick<Auth, "mount">): string {
  return `auth/${trimSlashes(mount)}/login`;
}

async function bodyOf(auth: Auth, readSecret: ReadSecret): Promise<Json> {
  switch (auth.method) {
    case "approle":
      return { role_id: auth.roleId, secret_id: (await readSecret(auth.secretId)).reveal() };
    case "kubernetes":
      return { role: auth.role, jwt: (await readSecret({ file: auth.jwtFile })).reveal() };
    case "jwt":
      return { role: auth.role, jwt: (await readSecret(auth.jwt)).reveal() };
    case "cert":
      return auth.role === undefined ? {} : { name: auth.role };
    default:
      return exhaustive(auth);
  }
}

/** The longest that a frozen node may delay the choice. */
const HEALTH_MS = 2000;

const ADVICE = "unseal or start a node: the login is tried again by itself";

type NodeChoice = {
  readonly cluster: string;
  readonly transports: readonly VaultTransport[];
  /** The known cluster id: a login's secret must not be sent to another cluster. */
  readonly clusterId: string | undefined;
  /** The advice if no node is unsealed. The default says that the login is retried by itself. */
  readonly advice?: string;
};

type UnsealedNode = { readonly transport: VaultTransport; readonly health: SysHealth };

/**
 * Chooses the active node, else any unsealed one, which forwards the calls. It goes by `sys/health`, so that no login
 * is sent to a sealed cluster. Throws `sealed` or `unreachable`, with what each node said.
 */
export async function chooseNode(choice: NodeChoice, options: CallOptions = {}): Promise<VaultTransport> {
  const probes = choice.transports.map(async (transport): Promise<UnsealedNode> => {
    const health = await readSysHealth(transport, { timeoutMs: HEALTH_MS, ...options });
    const { clusterId = "" } = health;
    if (health.sealed || !health.initialized) throw unusable("sealed", health.initialized ? "sealed" : "uninitialized");
    if (choice.clusterId !== undefined && clusterId !== "" && clusterId !== choice.clusterId)
      throw unusable("wrong-cluster", `another cluster's (${clusterId})`);
    return { transport, health };
  });
  const active = probes.map(async (probe) => {
    const { transport, health } = await probe;
    return health.standby ? await Promise.reject(new Error("standby")) : transport;
  });
  return await Promise.any(active).catch(async () => anyOf(choice, await Promise.allSettled(probes)));
}

function anyOf(
  { cluster, transports, advice = ADVICE }: NodeChoice,
  probes: readonly PromiseSettledResult<UnsealedNode>[],
): VaultTransport {
  const [standby] = probes.flatMap((probe) => (probe.status === "fulfilled" ? [probe.value.transport] : []));
  if (standby !== undefined) return standby;
  const failures = probes.flatMap((probe) => (probe.status === "rejected" ? [toFailure(probe.reason)] : []));
  const reasons = failures.map(({ reason, message }, index) => {
    const name = transports[index]?.nodeName ?? "?";
    return `${name}: ${reason === "sealed" || reason === "wrong-cluster" ? message : reason}`;
  });
  const sealed = failures.some(({ reason }) => reason === "sealed");
  throw new FailureError({
    reason: sealed ? "sealed" : "unreachable",
    retryable: true,
    message: `cannot log in to ${cluster}: no node is unsealed (${reasons.join(", ")}); ${advice}`,
  });
}

function unusable(reason: "sealed" | "wrong-cluster", message: string): FailureError {
  return new FailureError({ reason, retryable: true, message });
}
