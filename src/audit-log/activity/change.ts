import { z } from "zod";

/** An administrative write that succeeded. It contains no written value. */
export const Change = z.object({
  at: z.number(),
  caller: z.string(),
  address: z.string(),
  operation: z.string(),
  namespace: z.string(),
  /** Within the namespace. */
  path: z.string(),
  mount: z.string(),
  mountType: z.string(),
  /**
   * If `isCompared`, the fields that differ from the previous write to this path. Otherwise all fields that were sent.
   */
  fields: z.array(z.string()),
  isCompared: z.boolean(),
  /** The fields that only the previous write had. Some endpoints keep their values, and others reset them. */
  omitted: z.array(z.string()).optional(),
  /** The fields inside `fields`, such as `bound_claims.ref`. Without a previous write, all are `changed`. */
  nested: z
    .object({ added: z.array(z.string()), removed: z.array(z.string()), changed: z.array(z.string()) })
    .optional(),
  /** The version of a KV secret that the write has created. */
  version: z.number().optional(),
});
export type Change = z.infer<typeof Change>;

/** While fewer writes than this are kept, none has been dropped. */
export const ALWAYS_KEPT = 100;

/** `role/shop` for `auth/approle/role/shop`. */
export function pathInMount({ namespace, path, mount }: Pick<Change, "namespace" | "path" | "mount">): string {
  return (namespace + path).slice(mount.length);
}

/** Whether a path within a KV mount takes settings, and not a secret. */
export function isKvSetting(path: string): boolean {
  return path === "config" || path.startsWith("metadata/");
}

export const POLICY_PATH = /^sys\/(?:policy|policies\/(?:acl|rgp))\/(?<name>.+)/u;

/** The policy that a write is to, in lower case. */
export function policyOf({ path }: Pick<Change, "path">): string | undefined {
  return POLICY_PATH.exec(path)?.[1]?.toLowerCase();
}
