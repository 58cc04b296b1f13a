import { z } from "zod";

/** An administrative write that succeeded. It has no value. */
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
  /** Those that differ from the previous write to this path if `isCompared`, and otherwise all that were sent. */
  fields: z.array(z.string()),
  isCompared: z.boolean(),
  /** Those that only the previous write had. Some endpoints keep their values, and others reset them. */
  omitted: z.array(z.string()).optional(),
});
export type Change = z.infer<typeof Change>;

/** `role/shop` for `auth/approle/role/shop`. */
export function pathInMount({ namespace, path, mount }: Pick<Change, "namespace" | "path" | "mount">): string {
  return (namespace + path).slice(mount.length);
}

/** Whether a path within a KV mount takes settings, and not a secret. */
export function isKvSetting(path: string): boolean {
  return path === "config" || path.startsWith("metadata/");
}
