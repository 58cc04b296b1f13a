import { z } from "zod";
import { withChildNamespaces } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../call.ts";
import { enveloped, escapePath, READ_INTERVALS, type Endpoint } from "../endpoint.ts";
import type { VaultNode } from "../node.ts";
import { inNamespace } from "./namespaces.ts";

/** A secrets engine or, below `auth/`, an auth method. */
export type Mount = {
  /** As leases and policies name it, with a trailing slash: `database/`, `auth/userpass/`. */
  readonly path: string;
  readonly accessor: string;
  /** The plugin: `kv`, `userpass`. */
  readonly type?: string | undefined;
  /**
   * The kind of plugin that serves the mount; `none` if the plugin did not load. Absent if the server does not say, as
   * before Vault 1.12.
   */
  readonly running?: "builtin" | "external" | "none";
  /** The mount is version 2 of the KV engine. */
  readonly isVersioned?: true;
};

const MountEntry = z
  .object({
    accessor: z.string().default(""),
    type: z.string().optional(),
    running_plugin_version: z.string().optional(),
    running_sha256: z.string().optional(),
    options: z.object({ version: z.unknown().optional() }).nullish(),
  })
  .transform(({ options, ...entry }) => ({ ...entry, ...(options?.version === "2" && { isVersioned: true as const }) }))
  .transform(({ running_plugin_version: version, running_sha256: sha256 = "", ...entry }): Omit<Mount, "path"> => {
    if (version === undefined) return entry;
    // An external plugin may lack a version or a checksum, so a plugin counts as not loaded only if it lacks both.
    if (version === "" && sha256 === "") return { ...entry, running: "none" };
    return { ...entry, running: sha256 === "" && version.includes("builtin") ? "builtin" : "external" };
  });

/** `GET sys/mounts` (`read`): the secrets engines. */
export const sysMounts = mountTable("sys/mounts", "");

/**
 * `GET sys/auth` (`read`): the auth methods. Only here does Vault leave out the `auth/` in their paths, so it is added.
 */
export const sysAuthMethods = mountTable("sys/auth", "auth/");

/** Both tables, cached, for the diagnosis. Checks must see a change at once, and use the uncached endpoints above. */
export const cachedMountTables = [sysMounts, sysAuthMethods].map((table) => ({
  ...table,
  interval: READ_INTERVALS.state,
}));

function mountTable(path: string, prefix: string): Endpoint<readonly Mount[]> {
  // Vault repeats the table at the top of the response, but there it is mixed with keys that are not mounts.
  const response = enveloped(z.record(z.string(), MountEntry)).transform((table) =>
    Object.entries(table).map(([mount, entry]) => ({ path: `${prefix}${mount}`, ...entry })),
  );
  return { path, token: "read", response };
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

/**
 * Asks a mount's plugin for help on a path that does not exist. Any valid token may do that, and the request touches
 * neither storage nor the plugin's backend. A running plugin returns 404, or 200 if it accepts every path.
 */
export function mountHelp(mount: string): Endpoint<unknown> {
  const path = escapePath(`${mount}sealwatch-probe`);
  return {
    path,
    query: { help: "1" },
    token: "read",
    interval: READ_INTERVALS.state,
    response: z.object({ help: z.string() }),
  };
}
