import { z } from "zod";
import { FailureError, statusCodeOf } from "../../lib/failure.ts";
import { trimSlashes } from "../../lib/slashes.ts";
import { withChildNamespaces, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../call.ts";
import { enveloped, escapePath, READ_INTERVALS, type Endpoint } from "../endpoint.ts";
import { forwardedCall, type SysHealth } from "./health.ts";

/** The part of `VaultNode` that is used here. That type imports this folder. */
type Reader = {
  readonly read: <T>(endpoint: Endpoint<T>, options?: CallOptions) => Promise<T>;
  readonly health: (options?: CallOptions) => Promise<SysHealth>;
};

/** A namespace as the start of a path: `team/sub/`, and empty for the root namespace. */
export function namespacePath(namespace = ""): string {
  const name = trimSlashes(namespace);
  return name === "" || name === "root" ? "" : `${name}/`;
}

/** The same call in a namespace below the cluster's. It goes into the path, so gates and errors show it. */
export function inNamespace<T extends { readonly path: string }>(namespace: string, call: T): T {
  return { ...call, path: escapePath(namespace) + call.path };
}

/** `LIST sys/namespaces` (`list`): one level. `not-found` if there is none, or the product has none. */
export const childNamespaces: Endpoint<readonly string[]> = {
  path: "sys/namespaces",
  query: { list: "true" },
  token: "read",
  interval: READ_INTERVALS.state,
  response: enveloped(z.object({ keys: z.array(z.string()).default([]) })).transform(({ keys }) => keys),
};

export const LIST_NAMESPACES: PolicyRule = { path: "sys/namespaces/", capabilities: ["list"], isOptional: true };
export const NAMESPACES_POLICY = withChildNamespaces([LIST_NAMESPACES]);

/** The namespaces directly below one, each with the parent in front. OpenBao refuses a sealed one before it checks the token. */
export async function listNamespaces(node: Reader, parent: string, call: CallOptions): Promise<readonly string[]> {
  try {
    const names = await node.read(inNamespace(parent, childNamespaces), call);
    return names.map((name) => parent + namespacePath(name)).filter((path) => path !== parent);
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return [];
    throw error;
  }
}

/**
 * True if the namespace is known to exist unsealed. Without auditing it, OpenBao refuses this path in every namespace
 * but the root, and says if that one is sealed. `path` starts at the root namespace. No token and no effect.
 */
export async function isUnsealedNamespace(node: Reader, path: string, call: CallOptions): Promise<boolean> {
  return await node.read(inNamespace(path, forwardedCall), call).then(
    () => false,
    (error: unknown) => error instanceof FailureError && (statusCodeOf(error) === 400 || error.namespace === "locked"),
  );
}

/** False for Vault's community edition, which would only write a denied request to its audit log if it were queried. */
export async function supportsNamespaces(node: Reader, call: CallOptions): Promise<boolean> {
  const { hasVaultOnlyKeys, enterprise } = await node.health(call);
  return enterprise || !hasVaultOnlyKeys;
}

/** `GET auth/token/lookup-self` (`read`, in the `default` policy): the namespace that issued the token. */
export const ownNamespace: Endpoint<string> = {
  path: "auth/token/lookup-self",
  token: "read",
  response: enveloped(z.object({ namespace_path: z.string().default("") })).transform((own) =>
    namespacePath(own.namespace_path),
  ),
};

/** What a policy of the token's namespace must put before a path of the request's. Undefined if no policy reaches there. */
export function policyPrefix(token: string, request: string): string | undefined {
  return request.startsWith(token) ? request.slice(token.length) : undefined;
}

/**
 * Paths below `sys/` that exist only in the root namespace. With a namespace header, OpenBao returns 400 (its
 * `restrictedSysAPIs`) and Vault Enterprise refuses them too (its "restricted endpoints"). Those from `health` on are
 * about the whole server.
 */
const ROOT_ONLY = new Set(
  (
    "audit audit-hash config decode-token generate-recovery-token generate-root generate-root-token host-info in-flight-req init " +
    "key-status loggers managed-keys metrics monitor pprof quotas raw rekey rekey-recovery-key replication rotate seal sealwrap " +
    "step-down storage unseal health ha-status leader license seal-backend-status seal-status version-history"
  ).split(" "),
);

export function isRootOnly(path: string): boolean {
  const [root, part = ""] = path.split("/");
  return root === "sys" && ROOT_ONLY.has(part);
}

/** The root-only paths that Vault Enterprise also serves in its administrative namespace, which is `admin` on HCP. */
export function isAdministrative(path: string): boolean {
  return /^sys\/(?:quotas|monitor)(?:\/|$)/u.test(path);
}
