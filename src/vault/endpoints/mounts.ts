import { z } from "zod";
import { withChildNamespaces } from "../../lib/vault-policy.ts";
import type { CallOptions } from "../call.ts";
import { enveloped, type Endpoint } from "../endpoint.ts";
import type { VaultNode } from "../node.ts";
import { inNamespace } from "./namespaces.ts";

/** A secrets engine or, below `auth/`, an auth method. */
export type Mount = {
  /** As leases and policies name it, with a trailing slash: `database/`, `auth/userpass/`. */
  readonly path: string;
  readonly accessor: string;
  /** The plugin: `kv`, `userpass`. */
  readonly type?: string | undefined;
};

/** `GET sys/mounts` (`read`): the secrets engines. */
export const sysMounts = mountTable("sys/mounts", "");

/**
 * `GET sys/auth` (`read`): the auth methods. Only here does Vault leave out the `auth/` in their paths, so it is added.
 */
export const sysAuthMethods = mountTable("sys/auth", "auth/");

function mountTable(path: string, prefix: string): Endpoint<readonly Mount[]> {
  // Vault repeats the table at the top of the answer, but there it is mixed with keys that are not mounts.
  const answer = enveloped(
    z.record(z.string(), z.object({ accessor: z.string().default(""), type: z.string().optional() })),
  ).transform((table) => Object.entries(table).map(([mount, entry]) => ({ path: `${prefix}${mount}`, ...entry })));
  return { path, token: "read", answer };
}

export const MOUNTS_POLICY = withChildNamespaces([
  { path: "sys/mounts", capabilities: ["read"] },
  { path: "sys/auth", capabilities: ["read"] },
]);

/** The secrets engines and auth methods of a namespace, by their paths within it. */
export async function readMounts(node: VaultNode, namespace: string, call: CallOptions): Promise<readonly Mount[]> {
  const tables = [sysMounts, sysAuthMethods].map(async (table) => await node.read(inNamespace(namespace, table), call));
  return (await Promise.all(tables)).flat();
}
