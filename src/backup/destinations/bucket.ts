import { Archived } from "../../cloud/object-failures.ts";
import { isScheduled } from "../../vocabulary/backups.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { listWithAttribution, type Attribution, type AttributionOptions } from "../attribution.ts";
import { createContentCheck, FIRST_BYTES, LAST_BYTES, type ContentCheck, type HeadAndTail } from "../content-check.ts";
import {
  kindOfName,
  suffixFor,
  type Suffixes,
  type BackupListing,
  type BackupObject,
  type NameKind,
} from "../listing.ts";
import type { BackupStorage, StorageDestination } from "../destination-client.ts";
import { addAttributed, createIgnoredTally, createTally, type Sums } from "../tally.ts";

type BucketOptions = AttributionOptions & {
  readonly name: string;
  readonly opaque?: boolean | undefined;
  readonly storage: BackupStorage;
  /** Allows incremental listings, so give it only if the storage obeys `from`. */
  readonly clock?: Clock | undefined;
};

/** With fewer pages, a full listing costs little more than an incremental one. */
const MANY_PAGES = 5;

/** An incremental listing begins this many objects before the end of the last full one. */
const TAIL = 200;

/** Each `latest` costs an incremental listing one more request. */
const MAX_POINTERS = 3;

const PARALLEL_READS = 8;

/** The longest time for which a change among the older keys can go unseen. */
const FULL_EVERY_MS = 3_600_000;

/** The next backup is overdue after this many of the usual gaps: earlier than VaultBackupStale, which waits for two. */
const OVERDUE_GAPS = 1.5;

/**
 * Lists the backups in a storage that has only objects: no folders and no links. If a full listing had many pages and
 * its keys sorted by time, the next ones read only the last keys again and add what the earlier ones counted.
 */
export function createBucketDestination(options: BucketOptions): StorageDestination {
  const { name, suffix, otherSuffix, opaque, storage, clock } = options;
  const bucket = { storage, suffix, otherSuffix, prefix: storage.keyOf(""), check: createContentCheck(suffix, opaque) };
  let last: { readonly head: Head; readonly at: Timestamp } | undefined;
  const list = listWithAttribution(
    { ...options, parallelReads: PARALLEL_READS },
    async (attribution, { signal, isChanged }) => {
      const walk = { ...bucket, attribution, signal };
      if (clock === undefined) return (await listAll(walk)).listing;
      const now = clock.now();
      if (!isChanged && last !== undefined && Math.abs(now - last.at) < FULL_EVERY_MS) {
        const listing = await listTail(walk, last.head);
        if (listing !== undefined && !isOverdue(listing, now)) return listing;
      }
      last = undefined;
      const { listing, head } = await listAll(walk);
      if (head !== undefined) last = { head, at: now };
      return listing;
    },
  );
  return { name, storage, list };
}

type Walk = Suffixes & {
  readonly storage: BackupStorage;
  readonly prefix: string;
  readonly check: ContentCheck;
  readonly attribution: Attribution;
  readonly signal: AbortSignal;
};

type Entry = { readonly kind: NameKind; readonly object: BackupObject };

/** The totals of a full listing before the key `from`. Pointers change, so the sums leave them out. */
type Head = Sums & { readonly from: string; readonly pointers: readonly string[] };

async function listAll(walk: Walk): Promise<{ readonly listing: BackupListing; readonly head: Head | undefined }> {
  const { storage, suffix, signal } = walk;
  const sums = { tally: createTally(suffix), ignored: createIgnoredTally(suffix) };
  const order = watchOrder();
  const pointers: Entry[] = [];
  let tail: readonly Entry[] = [];
  let pages = 0;
  walk.attribution.restart();
  for await (const page of storage.pages({ signal })) {
    pages += 1;
    const entries = [...tail, ...page.map((object) => order.see(entryOf(walk, object)))];
    tail = entries.splice(-TAIL);
    for (const entry of entries) {
      if (entry.kind === "pointer" && pointers.length <= MAX_POINTERS) pointers.push(entry);
      else add(walk, sums, entry);
    }
  }
  const whole = copyOf(sums);
  for (const entry of [...pointers, ...tail]) add(walk, whole, entry);
  const listing = await conclude(walk, whole);
  const from = tail[0]?.object.name;
  const isWorthIt = pages >= MANY_PAGES && order.holds() && pointers.length <= MAX_POINTERS;
  if (!isWorthIt || from === undefined) return { listing, head: undefined };
  return { listing, head: { ...sums, from, pointers: pointers.map(({ object }) => object.name) } };
}

/** Undefined if the keys no longer sort by time, or if one of the newest backups was not seen again just now. */
async function listTail(walk: Walk, { from, pointers, ...head }: Head): Promise<BackupListing | undefined> {
  const sums = copyOf(head);
  const order = watchOrder();
  for await (const page of walk.storage.pages({ signal: walk.signal, from })) {
    for (const object of page) if (object.name >= from) add(walk, sums, order.see(entryOf(walk, object)));
  }
  if (!order.holds() || sums.tally.newest().some((each) => isScheduled(each) && each.name < from)) return undefined;
  for (const key of pointers) {
    const object = await find(walk, key);
    if (object !== undefined) add(walk, sums, { kind: "pointer", object });
  }
  return await conclude(walk, sums);
}

async function find({ storage, signal }: Walk, key: string): Promise<BackupObject | undefined> {
  for await (const page of storage.pages({ signal, from: key })) {
    const next = page.find(({ name }) => name >= key);
    if (next !== undefined) return next.name === key ? next : undefined;
  }
  return undefined;
}

/** The job may have gone on under keys that sort earlier, as `01-12-2026` does after `30-11-2026`. */
function isOverdue(listing: BackupListing, now: Timestamp): boolean {
  const recent = listing.recent.filter(isScheduled);
  const gaps = recent.slice(1).map(({ modifiedMs }, at) => (recent[at]?.modifiedMs ?? modifiedMs) - modifiedMs);
  const usual = gaps.toSorted((left, right) => left - right)[Math.floor(gaps.length / 2)];
  return usual === undefined || now - (recent[0]?.modifiedMs ?? 0) > OVERDUE_GAPS * usual;
}

/** Tracks whether the keys came in ascending order, and the backups among them from old to new. */
function watchOrder() {
  let [key, time, holds] = ["", -Infinity, true];
  return {
    see: (entry: Entry): Entry => {
      const { name, modifiedMs } = entry.object;
      holds &&= name > key && (entry.kind !== "backup" || modifiedMs >= time);
      key = name;
      if (entry.kind === "backup") time = modifiedMs;
      return entry;
    },
    holds: () => holds,
  };
}

function entryOf(walk: Walk, object: BackupObject): Entry {
  return { kind: kindOfName(object.name, suffixFor(object.name, walk), walk.prefix), object };
}

function add({ attribution }: Walk, sums: Sums, { kind, object }: Entry): void {
  addAttributed(sums, attribution, kind, object);
  // An empty object whose key ends in a slash is how consoles represent a folder.
  if (kind === "other" && !object.name.endsWith("/")) sums.ignored.add("suffix", object.name);
}

function copyOf({ tally, ignored }: Sums): Sums {
  return { tally: tally.copy(), ignored: ignored.copy() };
}

async function conclude({ storage, check, signal }: Walk, { tally, ignored }: Sums): Promise<BackupListing> {
  const findings = await check(tally.newest(), async (object) => await readHeadAndTail(storage, object, signal));
  return { ...tally.listing(findings), ...ignored.listing() };
}

const UNREADABLE: ReadonlySet<FailureReason> = new Set(["denied", "refused"]);

async function readHeadAndTail(
  storage: BackupStorage,
  { name, sizeBytes }: BackupObject,
  signal: AbortSignal,
): Promise<HeadAndTail | undefined> {
  const read = async (start: number, length: number): Promise<Uint8Array> => {
    let bytes = Buffer.alloc(0);
    for await (const chunk of storage.read(name, { signal, range: { start, length } })) {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length > length) break;
    }
    return bytes.subarray(0, length);
  };
  try {
    return { first: await read(0, FIRST_BYTES), last: await read(sizeBytes - LAST_BYTES, LAST_BYTES) };
  } catch (error) {
    if (error instanceof FailureError && !(error instanceof Archived) && UNREADABLE.has(error.reason)) return undefined;
    throw error;
  }
}
