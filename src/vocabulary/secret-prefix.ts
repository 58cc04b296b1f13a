/** KV secrets with a maximum age. Each part of the path ends with a slash, or is empty. */
export type SecretPrefix = {
  /** The three parts together, as `vault kv list` takes them. */
  readonly name: string;
  readonly namespace: string;
  readonly mount: string;
  readonly folder: string;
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
