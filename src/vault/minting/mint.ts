import { z } from "zod";
import type { Auth } from "../../config/sections/auth.ts";
import { formatDuration } from "../../lib/duration.ts";
import { Secret } from "../../lib/secret.ts";
import { parseResponse, type CallOptions, type VaultTransport } from "../call.ts";
import { loginRequest, type ReadSecret } from "../login/token-api.ts";

/** A login for a single approved call. */
export type Login = {
  readonly token: Secret;
  /** 0 if it never expires. */
  readonly ttlMs: number;
};

type LoginConfig = {
  readonly auth: Auth;
  readonly namespace: string | undefined;
  readonly readSecret: ReadSecret;
};

const LoginResponse = z.object({
  auth: z.object({ client_token: z.string().min(1), lease_duration: z.number().nonnegative().default(0) }),
});

/** `POST auth/<mount>/login`, without retries. A refused login is `denied`. */
export async function logIn(transport: VaultTransport, config: LoginConfig, options: CallOptions): Promise<Login> {
  const login = await loginRequest(config.auth, "clusters[].operator.auth", config.readSecret);
  const namespace = config.namespace === undefined ? {} : { namespace: config.namespace };
  const response = await transport.request({ ...options, ...namespace, ...login, method: "POST", token: "none" });
  const { auth } = parseResponse(transport, login.path, LoginResponse, response);
  return { token: new Secret(auth.client_token), ttlMs: auth.lease_duration * 1000 };
}

/**
 * The longest TTL accepted for a login. Its token can mint any number of tokens, so one that outlives sealwatch for
 * long would be worth stealing.
 */
const MAX_LOGIN_MS = 3_600_000;

/** Says what is wrong with a login's TTL; undefined if it is short enough. */
export function checkLoginTtl({ ttlMs }: Login): string | undefined {
  if (ttlMs > 0 && ttlMs <= MAX_LOGIN_MS) return undefined;
  const life = ttlMs === 0 ? "forever" : `for ${formatDuration(ttlMs)}`;
  return `the login's own token lives ${life}, at most ${formatDuration(MAX_LOGIN_MS)} is accepted`;
}

type RequestedToken = {
  readonly role: string;
  readonly policy: string;
  /** A whole number of seconds. */
  readonly ttlMs: number;
};

type GrantedToken = {
  /** Its own policies, and those of its entity and the entity's groups. */
  readonly policies: readonly string[];
  /** 0 if it never expires. */
  readonly ttlMs: number;
  readonly renewable: boolean;
  readonly orphan: boolean;
  readonly warnings: readonly string[];
};

/** `run` and `step` appear in Vault's audit log. */
type MintRequest = RequestedToken & {
  readonly run: string;
  readonly step: string;
  readonly isSingleUse?: boolean;
  /** The namespace of the login, which is this token's parent. */
  readonly namespace: string | undefined;
};

type MintedToken = GrantedToken & { readonly token: Secret };

const MintResponse = z.object({
  auth: z.object({
    client_token: z.string().min(1),
    policies: z.array(z.string()).nullish(),
    lease_duration: z.number().nonnegative().default(0),
    renewable: z.boolean().default(false),
    orphan: z.boolean().default(false),
  }),
  warnings: z.array(z.string()).nullish(),
});

/**
 * `POST auth/token/create/<role>` (`update`), without retries. The token is a child of the login, so revoking the login
 * revokes it too. THE CALLER MUST CHECK THE RESULT with `checkGrant`.
 */
export async function mintToken(
  transport: VaultTransport,
  login: Secret,
  requested: MintRequest,
  options: CallOptions,
): Promise<MintedToken> {
  const path = `auth/token/create/${requested.role}`;
  const namespace = requested.namespace === undefined ? {} : { namespace: requested.namespace };
  const response = await transport.request({
    ...options,
    ...namespace,
    method: "POST",
    path,
    token: login,
    body: bodyOf(requested),
  });
  const { auth, warnings } = parseResponse(transport, path, MintResponse, response);
  return {
    token: new Secret(auth.client_token),
    policies: auth.policies ?? [],
    ttlMs: auth.lease_duration * 1000,
    renewable: auth.renewable,
    orphan: auth.orphan,
    warnings: warnings ?? [],
  };
}

function bodyOf({ policy, ttlMs, run, step, isSingleUse }: MintRequest) {
  const ttl = `${ttlMs / 1000}s`;
  return {
    policies: [policy],
    ttl,
    explicit_max_ttl: ttl,
    renewable: false,
    no_default_policy: true,
    ...(isSingleUse === true && { num_uses: 1 }),
    display_name: `sealwatch ${run}`,
    meta: { run, step },
  };
}

/**
 * Lists what is wrong with a minted token: anything beyond what was requested, and a policy that does not exist. A
 * shorter TTL is fine, because Vault's own limits may cut it.
 */
export function checkGrant(requested: RequestedToken, granted: GrantedToken): readonly string[] {
  const { role, policy } = requested;
  const others = granted.policies.filter((name) => name !== policy);
  const settings = `auth/token/roles/${role}`;
  return [
    ...(granted.policies.includes(policy) ? [] : [`it lacks the policy ${policy}`]),
    ...(others.length === 0
      ? []
      : [
          `it has more policies than ${policy}: ${others.join(", ")} (of ${settings}, or of the login's entity and groups)`,
        ]),
    ...(granted.ttlMs > 0 && granted.ttlMs <= requested.ttlMs ? [] : [lifeOf(requested, granted)]),
    ...(granted.renewable ? [`it can be renewed (set renewable=false on ${settings})`] : []),
    ...(granted.orphan ? [`it outlives the login that minted it (set orphan=false on ${settings})`] : []),
    ...(isUnknown(policy, granted.warnings) ? [`Vault has no policy ${policy}, so it may do nothing`] : []),
  ];
}

function lifeOf(requested: RequestedToken, granted: GrantedToken): string {
  const life = granted.ttlMs === 0 ? "forever" : `for ${formatDuration(granted.ttlMs)}`;
  return `it lives ${life} instead of ${formatDuration(requested.ttlMs)}`;
}

/** Vault mints a token even with an unknown policy, and only warns: `Policy "x" does not exist`. */
function isUnknown(policy: string, warnings: readonly string[]): boolean {
  return warnings.some((warning) => warning.toLowerCase().includes(`policy "${policy}" does not exist`));
}
