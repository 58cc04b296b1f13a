import type { Clients } from "../../config/sections/clients.ts";
import type { KvFolder } from "../../vault/endpoints/kv.ts";

/** KV secrets with a maximum age. */
export type SecretPrefix = KvFolder & {
  /** The three parts together, as `vault kv list` takes them. */
  readonly name: string;
  readonly maxAgeMs: number;
};

type ConfiguredPrefix = {
  readonly prefix: string;
  readonly mount?: string | undefined;
  readonly namespace?: string | undefined;
  readonly maxAge: number;
};

/** `prefix` may repeat the mount, and may have the `data/` or `metadata/` of an API path. */
export function resolveSecretPrefix(entry: ConfiguredPrefix): SecretPrefix {
  const namespace = entry.namespace === undefined || entry.namespace === "root" ? "" : `${entry.namespace}/`;
  const path = `${entry.prefix}/`;
  const mount = `${entry.mount ?? path.split("/")[0]}/`;
  const folder = path.startsWith(mount) ? path.slice(mount.length).replace(/^(?:meta)?data\//u, "") : path;
  return { name: namespace + mount + folder, namespace, mount, folder, maxAgeMs: entry.maxAge };
}

export function prefixesOf(clients: Partial<Clients> | undefined): readonly SecretPrefix[] {
  return (clients?.secrets ?? []).map(resolveSecretPrefix);
}
