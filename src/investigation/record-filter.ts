import type { Timestamp } from "../lib/clock.ts";
import type { AuditRecord, NamedToken } from "./audit-record.ts";
import { HASHED } from "./resolve-accessors.ts";

/** RecordFilter says which records count. What is left out lets everything through; of several values one must fit. */
export type RecordFilter = {
  readonly from?: Timestamp | undefined;
  /** Records of this moment and later do not count. */
  readonly to?: Timestamp | undefined;
  readonly path?: string | undefined;
  readonly operations?: readonly string[] | undefined;
  readonly entities?: readonly string[] | undefined;
  readonly displayNames?: readonly string[] | undefined;
  /** Accessors as the log has them, or how they begin. */
  readonly accessors?: readonly string[] | undefined;
  readonly values?: LookedFor | undefined;
};

/** Values that are looked for anywhere in a record: plain, and as the device hashes them (`hmac-sha256:…`). */
export type LookedFor = { readonly plain: ReadonlySet<string>; readonly hashes: ReadonlySet<string> };

/**
 * Why a record counts: whoever asked is one of those that are looked for (`actor`), a token that was given away is (`issued`), or nobody in
 * particular is, or a value that is looked for stands in it elsewhere (`mention`): an admin who looks a leaked accessor up mentions it.
 */
export type Match = "actor" | "issued" | "mention";

/** Judges a record; undefined when it does not count. `text` is the record's whole line. */
export type MatchRecord = (record: AuditRecord, text: string) => Match | undefined;

/** Creates what judges records by a filter; what it costs does not depend on how many values are looked for. */
export function createRecordMatcher(filter: RecordFilter): MatchRecord {
  const { values } = filter;
  const mentions = values === undefined ? () => true : createMentionFinder(values);
  return (record, text) => {
    if (!fitsRequest(filter, record)) return undefined;
    const { actor, clientTokens, issued, issuedToken } = record;
    if (!mentions(text, actor)) return undefined;
    if (!wantsSomebody(filter)) return "mention";
    if (isWanted(filter, actor, clientTokens)) return "actor";
    if (issued !== undefined && isWanted(filter, issued, [issuedToken])) return "issued";
    return values !== undefined && isNamed(filter, actor) ? "mention" : undefined;
  };
}

function fitsRequest({ from = -Infinity, to = Infinity, path = "", operations }: RecordFilter, record: AuditRecord) {
  const { at } = record;
  return at >= from && at < to && record.path.startsWith(path) && oneOf(operations, record.operation);
}

/** Goes through a line once, from one hash to the next, and asks whether what stands there is looked for. */
function createMentionFinder({ plain, hashes }: LookedFor): (text: string, actor: NamedToken) => boolean {
  const lengths = [...new Set([...hashes].map(({ length }) => length))];
  return (text, { accessor }) => {
    if (plain.has(accessor)) return true;
    for (let at = text.indexOf(HASHED); at !== -1; at = text.indexOf(HASHED, at + HASHED.length))
      if (lengths.some((length) => hashes.has(text.slice(at, at + length)))) return true;
    return false;
  };
}

function wantsSomebody({ entities, displayNames, accessors, values }: RecordFilter): boolean {
  return [entities, displayNames, accessors, values].some((wanted) => wanted !== undefined);
}

function isWanted(filter: RecordFilter, token: NamedToken, forms: readonly string[]): boolean {
  const { values } = filter;
  const isLookedFor = (value: string): boolean =>
    values?.hashes.has(value) === true || values?.plain.has(value) === true;
  return isNamed(filter, token) && (values === undefined || isLookedFor(token.accessor) || forms.some(isLookedFor));
}

function isNamed({ entities, displayNames, accessors }: RecordFilter, token: NamedToken): boolean {
  return (
    oneOf(entities, token.entityId) &&
    oneOf(displayNames, token.displayName) &&
    (accessors === undefined || accessors.some((accessor) => token.accessor.startsWith(accessor)))
  );
}

function oneOf(wanted: readonly string[] | undefined, value: string): boolean {
  return wanted === undefined || wanted.includes(value);
}
