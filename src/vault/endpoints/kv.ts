import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { enveloped, escapePath, type Endpoint } from "../endpoint.ts";

/* The metadata of KV version 2. ON VERSION 1 THESE PATHS ARE SECRETS, so read `mountTypes` first. */

/** Each part ends with a slash, or is empty. */
export type KvFolder = { readonly namespace: string; readonly mount: string; readonly folder: string };

const MountType = z
  .object({ type: z.string(), options: z.object({ version: z.string().optional() }).nullish() })
  .transform(({ type, options }) => {
    if (type !== "kv" && type !== "generic") return type;
    return options?.version === "2" ? "kv-v2" : "kv-v1";
  });

/** `GET sys/mounts` (`read`): the type of each secrets engine by its path. KV is `kv-v1` or `kv-v2`. */
export function mountTypes({ namespace }: KvFolder): Endpoint<Readonly<Record<string, string>>> {
  const path = `${escapePath(namespace)}sys/mounts`;
  return { path, token: "read", response: enveloped(z.record(z.string(), MountType)) };
}

type KvMount = Pick<KvFolder, "namespace" | "mount">;

function metadataPath({ namespace, mount }: KvMount, path: string): string {
  return `${namespace}${mount}metadata/${path}`;
}

/** `LIST <mount>/metadata/<folder>` (`list`): folders end with a slash. `not-found` if it is empty. */
export function secretNames(prefix: KvFolder, folder: string): Endpoint<readonly string[]> {
  return {
    path: escapePath(metadataPath(prefix, folder)),
    query: { list: "true" },
    token: "read",
    response: enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
  };
}

/** `deletedAt` is in the future with `delete_version_after`. */
type SecretVersion = { readonly createdAt: Timestamp; readonly deletedAt: Timestamp | undefined };

const Time = z.iso.datetime({ offset: true }).transform((text) => Date.parse(text));
const Version = z.object({ created_time: Time, deletion_time: z.literal("").or(Time), destroyed: z.boolean() });
const Metadata = z
  .object({ current_version: z.number(), versions: z.record(z.string(), Version) })
  .transform(({ current_version, versions }): SecretVersion | undefined => {
    const current = versions[current_version];
    if (current === undefined || current.destroyed) return undefined;
    const { created_time: createdAt, deletion_time: deletedAt } = current;
    return { createdAt, deletedAt: deletedAt === "" ? undefined : deletedAt };
  });
const CURRENT_VERSION = enveloped(Metadata);

/**
 * `GET <mount>/metadata/<path>` (`read`): undefined if the current version was destroyed, or there never was one. The
 * secret's own `updated_time` is of no use, because an edit of its metadata moves it.
 */
export function currentVersion(prefix: KvMount, path: string): Endpoint<SecretVersion | undefined> {
  return { path: escapePath(metadataPath(prefix, path)), token: "read", response: CURRENT_VERSION };
}

/** A prefix may name one secret. Vault applies that rule to the list of a folder of the same name too. */
export function secretMetadataPolicy(prefix: KvFolder): readonly PolicyRule[] {
  const folder = metadataPath(prefix, prefix.folder);
  const paths = prefix.folder === "" ? [`${folder}*`] : [`${folder}*`, folder.slice(0, -1)];
  return [
    { path: `${prefix.namespace}sys/mounts`, capabilities: ["read"], isOptional: true },
    ...paths.map((path): PolicyRule => ({ path, capabilities: ["read", "list"], isOptional: true })),
  ];
}
