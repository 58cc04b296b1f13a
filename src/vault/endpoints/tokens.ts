import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { parseResponse, type CallOptions, type VaultTransport } from "../call.ts";
import { enveloped, parseGoTime, READ_INTERVALS, type Change, type Endpoint, type Parsed } from "../endpoint.ts";
import { isAdministrative, isRootOnly, namespacePath } from "./namespaces.ts";

/** Leaves out the token itself, its accessor and its policies. */
const OwnToken = z
  .object({
    expire_time: z.string().nullish(),
    ttl: z.number(),
    creation_ttl: z.number().default(0),
    // Missing for a root token.
    renewable: z.boolean().default(false),
    /** An orphan token outlives the token that created it. */
    orphan: z.boolean().default(false),
    namespace_path: z.string().optional(),
    last_renewal_time: z.number().nullish(),
  })
  .transform(({ expire_time, ttl, creation_ttl, namespace_path, last_renewal_time, ...token }) => ({
    ...(typeof last_renewal_time === "number" ? { wasRenewed: true } : {}),
    ...(namespace_path === undefined ? {} : { namespace: namespacePath(namespace_path) }),
    /** Unix time; undefined if it never expires (a root token). */
    expiresAtSeconds: parseGoTime(expire_time ?? ""),
    /** Time left by Vault's clock; 0 if it never expires. */
    ttlSeconds: ttl,
    /** The TTL that the token was issued with; 0 if it never expires. */
    creationTtlSeconds: creation_ttl,
    ...token,
  }));
export type OwnToken = Parsed<typeof OwnToken>;

/**
 * `GET auth/token/lookup-self` (`read`, in the `default` policy): the read token. Safe to grant to any token, cheap,
 * and written to the audit devices before Vault responds.
 */
export const tokenLookupSelf: Endpoint<OwnToken> = {
  path: "auth/token/lookup-self",
  token: "read",
  interval: READ_INTERVALS.state,
  response: enveloped(OwnToken),
};

/** The same request without a token. Vault refuses it, but only after auditing it. */
export const anonymousLookupSelf: Endpoint<unknown> = {
  path: tokenLookupSelf.path,
  token: "none",
  response: tokenLookupSelf.response,
};

const OwnOrigin = z.object({
  accessor: z.string().default(""),
  /** Where the token was created, which is also the prefix of its lease: `auth/kubernetes/login`. */
  path: z.string().default(""),
  /** The namespace that `path` is in; absent for the root namespace. */
  namespace_path: z.string().optional(),
});
type OwnOrigin = Parsed<typeof OwnOrigin>;

/**
 * The same path, read to find out which revocations would hit the read token. Compare the response, but never show it.
 */
export const ownOrigin: Endpoint<OwnOrigin> = {
  path: "auth/token/lookup-self",
  token: "read",
  response: enveloped(OwnOrigin),
};

const OwnNames = z.object({ accessor: z.string().default(""), policies: z.array(z.string()).default([]) });

/** The same path, read for what a person needs to fix or revoke the read token. */
export const ownNames: Endpoint<Parsed<typeof OwnNames>> = {
  path: "auth/token/lookup-self",
  token: "read",
  response: enveloped(OwnNames),
};

/** `GET sys/internal/ui/mounts`: any valid token may read it, whatever its policies. */
export const anyValidToken: Endpoint<unknown> = {
  path: "sys/internal/ui/mounts",
  token: "read",
  response: enveloped(z.object({ secret: z.object({}) })),
};

/** A token's capabilities, by path: `["update"]`, `["deny"]`, `["root"]` … */
export type Capabilities = Readonly<Record<string, readonly string[]>>;
const Capabilities = enveloped(z.record(z.string(), z.array(z.string())));

/**
 * `POST sys/capabilities-self` (`update`, in the `default` policy): what the read token may do on these paths, in its
 * own namespace or the given one. To check a list, end the path with a slash.
 */
export function ownCapabilities(paths: readonly string[], namespace?: string): Endpoint<Capabilities> {
  const where = namespace === undefined ? {} : { namespace };
  return { path: "sys/capabilities-self", token: "read", question: { paths }, ...where, response: Capabilities };
}

/**
 * Like `ownCapabilities`, for the token for actions. Undefined if that token may not query its capabilities. Throws
 * `denied` if the token is not valid or none is configured.
 */
export async function readOperateCapabilities(
  transport: VaultTransport,
  paths: readonly string[],
  options: CallOptions = {},
  inRoot: boolean = paths.every(isRootOnly),
): Promise<Capabilities | undefined> {
  const path = "sys/capabilities-self";
  const token = "operate";
  const where = inRoot ? { namespace: "root" } : {};
  try {
    const response = await transport.request({
      ...options,
      ...where,
      method: "POST",
      path,
      body: { paths: [...paths] },
      token,
    });
    return parseResponse(transport, path, Capabilities, response);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    if (error.reason !== "denied") throw asRead(transport, error);
    if (inRoot && error.namespace === "root-only" && paths.every(isAdministrative))
      return await readOperateCapabilities(transport, paths, options, false);
    if (error.namespace !== "root-only" && (await isValid(transport, options))) return undefined;
    throw error;
  }
}

/**
 * Vault returns 403 both to a token that lacks the permission and to an unknown one. `sys/internal/ui/mounts` tells
 * them apart: any valid token may read it, whatever its policies.
 */
async function isValid(transport: VaultTransport, options: CallOptions): Promise<boolean> {
  try {
    await transport.request({ ...options, method: "GET", path: "sys/internal/ui/mounts", token: "operate" });
    return true;
  } catch (error) {
    if (error instanceof FailureError && error.reason === "denied") return false;
    // A response that is too large to read still proves that the token is valid. If the server lacks this path, the
    // token is assumed to be valid.
    if (error instanceof FailureError && (error.reason === "too-large" || error.reason === "not-found")) return true;
    throw error;
  }
}

/** This POST changes nothing, so the usual "it may have taken effect" would alarm people for no reason. */
function asRead({ nodeName }: VaultTransport, error: FailureError): FailureError {
  const { reason } = error;
  const retryable = error.retryable || reason === "timeout" || reason === "unreachable" || reason === "server-error";
  const message = `cannot ask ${nodeName} what the token for actions may do: ${reason}; try again, and check that it answers sys/health`;
  return new FailureError({ reason, retryable, message }, { cause: error });
}

/** About two million accessors. With more tokens than that, close their roles instead of going through the list. */
const MAX_ACCESSOR_BYTES = 64 * 1024 * 1024;

/**
 * `LIST auth/token/accessors` (`list`, `sudo`): the accessor of every live token in the namespace, without pagination.
 * Batch tokens have no accessor. Accessors are enough to revoke tokens: DO NOT GRANT THIS to a token that only
 * monitors.
 */
export const tokenAccessors: Endpoint<readonly string[]> = {
  path: "auth/token/accessors",
  query: { list: "true" },
  token: "read",
  maxBytes: MAX_ACCESSOR_BYTES,
  response: enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
};

/** Leaves out the token itself and its accessor. */
const FoundToken = z
  .object({
    display_name: z.string().default(""),
    path: z.string().default(""),
    policies: z.array(z.string()).nullish(),
    identity_policies: z.array(z.string()).nullish(),
    type: z.string().default(""),
    ttl: z.number(),
    expire_time: z.string().nullish(),
    orphan: z.boolean().default(false),
  })
  .transform((token) => ({
    displayName: token.display_name,
    /** Where the token was created: `auth/userpass/login/alice`. */
    path: token.path,
    policies: [...new Set([...(token.policies ?? []), ...(token.identity_policies ?? [])])] as readonly string[],
    /** `service`, `batch` … */
    type: token.type,
    /** Time left; 0 if it never expires (a root token). */
    ttlSeconds: token.ttl,
    /** RFC 3339; empty if it never expires. */
    expires: token.expire_time ?? "",
    /** An orphan token outlives the token that created it. */
    orphan: token.orphan,
  }));
export type FoundToken = Parsed<typeof FoundToken>;

/**
 * `POST auth/token/lookup-accessor` (`update`); an unknown accessor is `not-found`. This permission reveals any token
 * whose accessor is known, so a monitoring token gets it only for `clients.tokens`.
 */
export function tokenByAccessor(accessor: string): Endpoint<FoundToken> {
  return { path: "auth/token/lookup-accessor", token: "read", question: { accessor }, response: enveloped(FoundToken) };
}

export const TOKEN_LOOKUP_POLICY: PolicyRule = {
  path: "auth/token/lookup-accessor",
  capabilities: ["update"],
  isOptional: true,
};

/** The same path, read only for how long the token lives. For the tokens that the configuration names. */
export function tokenLifeByAccessor(accessor: string): Endpoint<OwnToken> {
  return { ...tokenByAccessor(accessor), interval: READ_INTERVALS.state, response: enveloped(OwnToken) };
}

/** Leaves time for the revocation to arrive, because Vault refuses to revoke a token that has expired. */
const LAST_SECONDS = 2;

/**
 * `PUT auth/token/renew-accessor` (`update`): lets a token expire in two seconds. Returns false for a periodic token,
 * which always gets its whole period. A token that is not renewable, such as a root token, is `refused`.
 */
export function tokenExpiry(accessor: string): Change<boolean> {
  return {
    method: "PUT",
    path: "auth/token/renew-accessor",
    body: { accessor, increment: LAST_SECONDS },
    response: z
      .object({ auth: z.object({ lease_duration: z.number() }) })
      .transform(({ auth }) => auth.lease_duration <= LAST_SECONDS),
  };
}

/**
 * `PUT auth/token/revoke-accessor` (`update`): revokes the token, its children and their leases. Success proves
 * nothing: an unknown accessor gets a 200 with a warning.
 */
export function tokenRevocation(accessor: string): Change {
  return { method: "PUT", path: "auth/token/revoke-accessor", body: { accessor } };
}
