/* Identity templates in a policy's paths: https://developer.hashicorp.com/vault/docs/concepts/policies#templated-policies */
import type { Entity, Group } from "../../vault/endpoints/identity.ts";

/** A token's entity with its groups. What could not be read is `unknown`. */
export type Identity = { readonly entity: Entity; readonly groups: readonly Group[] | "unknown" } | "none" | "unknown";

/** The server drops a stanza whose template is `missing`. A template that is `unknown` stays unfilled in `path`. */
export type FilledPath = { readonly path: string; readonly missing?: string; readonly unknown?: string };

export const TEMPLATE = /\{\{(.*?)\}\}/gu;

const UNKNOWN = Symbol("unknown");
type Filling = string | undefined | typeof UNKNOWN;

export function fillTemplates(written: string, identity: Identity): FilledPath {
  const unfilled: { missing?: string; unknown?: string } = {};
  const path = written.replaceAll(TEMPLATE, (template, inner: string) => {
    const value = valueOf(inner.trim(), identity);
    // Whether a value may contain `*`, `+` or `/` depends on the server's version and settings, so such a value is
    // unknown.
    if (typeof value === "string" && !/[*+/]/u.test(value)) return value;
    unfilled[value === undefined ? "missing" : "unknown"] ??= inner.trim();
    return template;
  });
  return { path, ...unfilled };
}

function valueOf(name: string, identity: Identity): Filling {
  const [root, kind, ...selector] = name.split(".");
  if (root !== "identity" || identity === "unknown") return UNKNOWN;
  if (identity === "none") return undefined;
  const { entity, groups } = identity;
  const [first, key, ...rest] = selector;
  if (kind === "entity" && first !== "aliases") return fieldOf(entity, selector);
  if (kind === "entity")
    return fieldOf(
      entity.aliases.find(({ mountAccessor }) => mountAccessor === key),
      rest,
    );
  if (kind !== "groups" || (first !== "ids" && first !== "names")) return undefined;
  if (groups === "unknown") return UNKNOWN;
  return fieldOf(
    groups.find((group) => (first === "ids" ? group.id : group.name) === key),
    rest,
  );
}

type Named = Pick<Entity, "id" | "name" | "metadata"> & { readonly customMetadata?: Entity["metadata"] };

function fieldOf(object: Named | undefined, [field, ...rest]: readonly string[]): string | undefined {
  if (object === undefined) return undefined;
  if (rest.length === 0) return field === "id" || field === "name" ? object[field] || undefined : undefined;
  const { metadata, customMetadata } = object;
  return (field === "metadata" ? metadata : field === "custom_metadata" ? customMetadata : undefined)?.get(
    rest.join("."),
  );
}
