import type { Timestamp } from "../lib/clock.ts";
import { parseJson } from "../lib/json.ts";
import { HASH_PREFIX, type AuditRecord, type NamedToken } from "./audit-record.ts";

/** An omitted field matches everything. Of several values in a field, one must match. */
export type RecordFilter = {
  readonly from?: Timestamp | undefined;
  /** Exclusive. */
  readonly to?: Timestamp | undefined;
  /** A path prefix, as in the log or as a user would type it. */
  readonly path?: string | undefined;
  readonly operations?: readonly string[] | undefined;
  readonly failed?: boolean | undefined;
  readonly entities?: readonly string[] | undefined;
  /** As the log has them, or as they were given to `token create`. */
  readonly displayNames?: readonly string[] | undefined;
  /** Accessors as in the log, or prefixes of them. */
  readonly accessors?: readonly string[] | undefined;
  readonly values?: SearchValues | undefined;
};

/** Values that are searched for anywhere in a record: plain, and as the device hashes them (`hmac-sha256:…`). */
export type SearchValues = { readonly plain: ReadonlySet<string>; readonly hashes: ReadonlySet<string> };

/**
 * Why a record matches. `actor`: the caller is a wanted token. `issued`: the response issued a wanted token. `mention`:
 * the filter names no token, or a wanted value occurs elsewhere in the record, as when an admin looks up a leaked
 * accessor.
 */
export type Match = "actor" | "issued" | "mention";

/** Undefined if the record does not match. `text` is its whole line. */
type MatchRecord = (record: AuditRecord, text: string) => Match | undefined;

/** One part of a filter, named after its command-line flag. */
export type Condition = {
  readonly name: "from" | "to" | "path" | "operation" | "failed" | "display-name" | "entity" | "accessor" | "hash-of";
  readonly holds: (record: AuditRecord, text: string) => boolean;
};

type TokenCondition = { readonly name: Condition["name"]; readonly holds: (token: NamedToken) => boolean };

/** The cost per record does not depend on how many values are searched for. */
export function createRecordMatcher(filter: RecordFilter): MatchRecord {
  const { values } = filter;
  const ofRecord = recordConditions(filter);
  const ofToken = tokenConditions(filter);
  const isNamed = (token: NamedToken): boolean => ofToken.every(({ holds }) => holds(token));
  const isSearchValue = (value: string): boolean =>
    values === undefined || values.hashes.has(value) || values.plain.has(value);
  const isWanted = (token: NamedToken, forms: readonly string[]): boolean =>
    isNamed(token) && (isSearchValue(token.accessor) || forms.some(isSearchValue));
  return (record, text) => {
    for (const { holds } of ofRecord) if (!holds(record, text)) return undefined;
    if (ofToken.length === 0 && values === undefined) return "mention";
    const { actor, clientTokens, issued, issuedToken } = record;
    if (isWanted(actor, clientTokens)) return "actor";
    if (issued !== undefined && isWanted(issued, [issuedToken])) return "issued";
    return values !== undefined && isNamed(actor) ? "mention" : undefined;
  };
}

/** Splits a filter into conditions that can be tested separately. */
export function conditionsOf(filter: RecordFilter): readonly Condition[] {
  const ofToken = tokenConditions(filter).map(({ name, holds }): Condition => {
    return { name, holds: ({ actor, issued }) => holds(actor) || (issued !== undefined && holds(issued)) };
  });
  return [...recordConditions(filter), ...ofToken];
}

function recordConditions({ from, to, path, operations, failed, values }: RecordFilter): readonly Condition[] {
  const conditions: Condition[] = [];
  if (from !== undefined) conditions.push({ name: "from", holds: ({ at }) => at >= from });
  if (to !== undefined) conditions.push({ name: "to", holds: ({ at }) => at < to });
  if (path !== undefined) conditions.push({ name: "path", holds: createPathMatcher(path) });
  if (operations !== undefined)
    conditions.push({ name: "operation", holds: ({ operation }) => operations.includes(operation) });
  if (failed === true) conditions.push({ name: "failed", holds: ({ failure }) => failure !== undefined });
  if (values !== undefined) {
    const findValues = createValueFinder(values);
    conditions.push({ name: "hash-of", holds: (record, text) => findValues(record, text).length > 0 });
  }
  return conditions;
}

function tokenConditions({ entities, displayNames, accessors }: RecordFilter): readonly TokenCondition[] {
  const conditions: TokenCondition[] = [];
  if (displayNames !== undefined) {
    const names = new Set(displayNames.flatMap((name) => [name, createdName(name)]));
    conditions.push({ name: "display-name", holds: ({ displayName }) => names.has(displayName) });
  }
  if (entities !== undefined) {
    const ids = new Set(entities.flatMap((id) => [id, id.toLowerCase()]));
    conditions.push({ name: "entity", holds: ({ entityId }) => ids.has(entityId) });
  }
  if (accessors !== undefined) {
    const beginnings = accessors.flatMap((accessor) => [accessor, HASH_PREFIX + accessor]);
    conditions.push({
      name: "accessor",
      holds: ({ accessor }) => beginnings.some((each) => accessor.startsWith(each)),
    });
  }
  return conditions;
}

/** The display name that both products derive from `token create -display-name`. */
export function createdName(name: string): string {
  return `token-${name}`.replaceAll(/[^a-zA-Z0-9-]/gu, "-").replace(/-$/u, "");
}

/** Turns a path copied from a URL or a policy into the form in the log. */
export function barePath(typed: string): string {
  return typed.replace(/^(?:https?:\/\/[^/]+)?\/*(?:v1\/)?/u, "").replace(/\*$/u, "");
}

function createPathMatcher(typed: string): (record: AuditRecord) => boolean {
  // Keep the typed form too, because a mount may be called v1.
  const beginnings = [...new Set([typed, barePath(typed)])];
  const fits = (path: string): boolean => beginnings.some((each) => path.startsWith(each));
  // For speed: in the root namespace, another spelling can match only if the wanted path starts with the record's
  // mount.
  const maySpell = ({ namespace, mount }: AuditRecord): boolean =>
    namespace !== "" || beginnings.some((each) => each.startsWith(mount));
  return (record) => fits(record.path) || (maySpell(record) && spellingsOf(record).some(fits));
}

/** The segment that version 2 of the KV engine puts between its mount and the name of a secret. */
const KV_SEGMENT = /^(?:data|metadata|detailed-metadata|subkeys|delete|undelete|destroy)\//u;

/**
 * The spellings of a record's path: with and without its namespace, and as `kv get` takes it. Records do not show the
 * version of a KV engine.
 */
export function spellingsOf({ namespace, path, mount, mountType }: AuditRecord): readonly string[] {
  const full = namespace + path;
  const mayBeKv = (mountType === "kv" || mountType === "") && full.startsWith(mount);
  const segment = mayBeKv ? KV_SEGMENT.exec(full.slice(mount.length))?.[0] : undefined;
  const paths = segment === undefined ? [full] : [full, mount + full.slice(mount.length + segment.length)];
  return namespace === "" ? paths : [...paths, ...paths.map((each) => each.slice(namespace.length))];
}

/** The returned function lists the wanted values in a record. A plain value must match a whole string. */
export function createValueFinder({ plain, hashes }: SearchValues): (record: AuditRecord, text: string) => string[] {
  const lengths = [...new Set([...hashes].map(({ length }) => length))];
  return ({ actor, clientTokens, issued, issuedToken }, text) => {
    // A device with `hmac_accessor=false` or `log_raw=true` writes these as they are.
    const found = [actor.accessor, issued?.accessor ?? "", issuedToken, ...clientTokens].filter((each) =>
      plain.has(each),
    );
    // Data is in plain text too, with `log_raw=true` or under the keys that a mount exempts from hashing.
    if (plain.size > 0) for (const value of stringValuesOf(text)) if (plain.has(value)) found.push(value);
    for (let at = text.indexOf(HASH_PREFIX); at !== -1; at = text.indexOf(HASH_PREFIX, at + HASH_PREFIX.length))
      for (const length of lengths) {
        const hash = text.slice(at, at + length);
        if (hashes.has(hash)) found.push(hash);
      }
    return found;
  };
}

/**
 * Matches a JSON string, with its colon if it names a field. A string that was cut matches too, so that no text is
 * scanned twice.
 */
const JSON_STRING = /"([^"\\]*(?:\\.[^"\\]*)*)(?:(")(\s*:)?)?/gsu;

/** Scans the line instead of parsing it, because it may be cut or have a prefix. */
function stringValuesOf(text: string): readonly string[] {
  const start = text.indexOf("{");
  if (start === -1) return [];
  const values: string[] = [];
  for (const [whole, inner = "", end, colon] of text.slice(start).matchAll(JSON_STRING)) {
    if (end === undefined || colon !== undefined) continue;
    const value = inner.includes("\\") ? parseJson(whole) : inner;
    if (typeof value === "string") values.push(value);
  }
  return values;
}
