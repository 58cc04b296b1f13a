import { z } from "zod";
import type { Timestamp } from "../lib/clock.ts";
import { toIso } from "../lib/iso-time.ts";
import { REVOCATION_LIST_NAME } from "../vocabulary/revocation-list.ts";
import type { ResolvedAccessors } from "./live-tokens.ts";
import type { LogSearchResult } from "./search-log.ts";
import type { Actor } from "./access-tally.ts";

export const REVOCATION_LIST_FORMAT = "sealwatch-revocations/1";

/** Limits the tokens in a file. The action `vault.revoke-list` has a lower limit. */
const MAX_ITEMS = 1000;

const Counts = z.record(z.string(), z.int().min(1));
const Time = z.iso.datetime();
const Hash = z.string().regex(/^sha256:[0-9a-f]{64}$/u, "a hash like sha256:0123…");

/** One actor's activity in the audit log: counts and names, never a value. */
const ACTOR_FIELDS = {
  displayName: z.string(),
  entityId: z.string(),
  first: Time,
  last: Time,
  /** Matching requests in the time window, including refused ones. */
  requests: z.int().min(0),
  /** How many of them were refused or failed. */
  errors: z.int().min(0),
  /** Requests by mount (`secret/`) and by operation (`read`). */
  mounts: Counts,
  operations: Counts,
};

/** Revocation uses the accessor. A token itself must never be stored, and is rejected. */
const Accessor = z
  .string()
  .regex(/^(?!(?:hv[sbr]|[sbr])[.])[\w.-]{1,100}$/u, "the accessor of a token (never the token itself)");

/** A live token to revoke. Approvers see its `id`, not its accessor. */
const Item = z.strictObject({ id: z.int().min(1), accessor: Accessor, ...ACTOR_FIELDS });

/** The scope of the search, so that a reviewer can see what the list is based on. */
const Source = z.strictObject({
  /** Size and SHA-256 are those of the original files, before unpacking. */
  files: z.array(z.strictObject({ name: z.string().min(1), bytes: z.int().min(0), sha256: Hash })).min(1),
  /** The requested time window; null for an open end. */
  from: Time.nullable(),
  to: Time.nullable(),
  /** The audit device whose hashes were compared; empty when its log has plain accessors. */
  device: z.string(),
});

/** The tokens that an audit log search found, stored as `<directory>/<cluster>/<name>.json`. */
export const RevocationList = z
  .strictObject({
    format: z.literal(REVOCATION_LIST_FORMAT),
    cluster: z.string().min(1),
    name: z.string().regex(REVOCATION_LIST_NAME, "a lower-case name"),
    madeAt: Time,
    source: Source,
    items: z.array(Item).max(MAX_ITEMS),
    /** Actors without a live token: it has expired or been revoked, or belongs to another namespace. */
    unresolved: z.array(z.strictObject(ACTOR_FIELDS)).max(MAX_ITEMS),
  })
  .refine(({ items }) => new Set(items.map(({ id }) => id)).size === items.length, "every item has its own number")
  .refine(({ items }) => new Set(items.map(({ accessor }) => accessor)).size === items.length, "no accessor twice");
export type RevocationList = z.infer<typeof RevocationList>;

type ListParts = {
  readonly cluster: string;
  readonly name: string;
  readonly madeAt: Timestamp;
  readonly device: string;
  readonly from: Timestamp | undefined;
  readonly to: Timestamp | undefined;
  readonly found: LogSearchResult;
  readonly resolved: ResolvedAccessors;
};

/** Lists the live tokens of the wanted actors, except the investigator's own. */
export function makeRevocationList(parts: ListParts): RevocationList {
  const { cluster, name, madeAt, device, from, to, found, resolved } = parts;
  const { living, own } = resolved;
  const wanted = found.actors.filter((actor) => actor.wanted);
  const alive = wanted.flatMap((actor) => {
    const accessor = living.get(actor.accessor);
    return accessor === undefined || accessor === own ? [] : [{ accessor, actor }];
  });
  const withoutLiveToken = wanted.filter(({ accessor }) => living.get(accessor) === undefined);
  return {
    format: REVOCATION_LIST_FORMAT,
    cluster,
    name,
    madeAt: toIso(madeAt),
    source: { files: [...found.sources], from: isoOrNull(from), to: isoOrNull(to), device },
    items: alive
      .slice(0, MAX_ITEMS)
      .map(({ accessor, actor }, index) => ({ id: index + 1, accessor, ...listed(actor) })),
    unresolved: withoutLiveToken.slice(0, MAX_ITEMS).map(listed),
  };
}

function listed({ displayName, entityId, first, last, requests, errors, mounts, operations }: Actor) {
  return {
    displayName,
    entityId,
    first: toIso(first),
    last: toIso(last),
    requests,
    errors,
    mounts: { ...mounts },
    operations: { ...operations },
  };
}

function isoOrNull(at: Timestamp | undefined): string | null {
  return at === undefined ? null : toIso(at);
}
