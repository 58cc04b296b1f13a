/* Identity templates in a policy's paths: https://developer.hashicorp.com/vault/docs/concepts/policies#templated-policies */
import type { Entity, Group } from "../../vault/endpoints/identity.ts";

/** A token's entity with its groups. What could not be read is `unknown`. */
export type Identity = { readonly entity: Entity; readonly groups: readonly Group[] | "unknown" } | "none" | "unknown";

/** The server drops a stanza whose template is `missing`. A template that is `unknown` stays unfilled in `path`. */
export type FilledPath = { readonly path: string; readonly missing?: string; readonly unknown?: string };

const UNKNOWN = Symbol("unknown");
type Filling = string | undefined | typeof UNKNOWN;

export function fillTemplates(written: string, identity: Identity): FilledPath {
  const unfilled: { missing?: string; unknown?: string } = {};
  const path = replaceTemplates(written, (inner) => {
    const value = valueOf(inner.trim(), identity);
    // Whether a value may contain `*`, `+` or `/` depends on the server's version and settings, so such a value is
    // unknown.
    if (typeof value === "string" && !/[*+/]/u.test(value)) return value;
    unfilled[value === undefined ? "missing" : "unknown"] ??= inner.trim();
    return `{{${inner}}}`;
  });
  return { path, ...unfilled };
}

/** Splits the text as the server does, which refuses a policy whose braces are not balanced. */
function replaceTemplates(text: string, replace: (inner: string) => string): string {
  if (!text.includes("{{")) return text;
  return text
    .split("{{")
    .map((part, index) => {
      const end = part.indexOf("}}");
      if (index === 0) return part;
      return end === -1 ? `{{${part}` : replace(part.slice(0, end)) + part.slice(end + 2);
    })
    .join("");
}

const ANY = "\0";

/** The texts before, between and after a pattern's wildcards and templates. */
export function literalsOf(pattern: string): readonly string[] {
  const isPrefix = pattern.endsWith("*");
  const segments = replaceTemplates(isPrefix ? pattern.slice(0, -1) : pattern, () => ANY).split("/");
  return (segments.map((segment) => (segment === "+" ? ANY : segment)).join("/") + (isPrefix ? ANY : "")).split(ANY);
}

/**
 * Whether the pattern can match for some values of its unfilled templates. A value may span several segments, as the
 * name of a Kubernetes service account does, unless `inOneSegment` is set.
 */
export function mayMatch(pattern: string, path: string, { inOneSegment = false } = {}): boolean {
  const isBounded = inOneSegment && !pattern.endsWith("*");
  if (isBounded && replaceTemplates(pattern, () => ANY).split("/").length !== path.split("/").length) return false;
  const [first = "", ...pieces] = literalsOf(pattern);
  const last = pieces.pop();
  if (last === undefined) return path === first;
  if (!path.startsWith(first)) return false;
  let position = first.length;
  for (const piece of pieces) {
    const found = path.indexOf(piece, position);
    if (found === -1) return false;
    position = found + piece.length;
  }
  return path.length - last.length >= position && path.endsWith(last);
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
