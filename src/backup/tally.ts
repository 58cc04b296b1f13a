import { backupTime, isScheduled } from "../vocabulary/backups.ts";
import type { Attribution } from "./attribution.ts";
import {
  SMALLEST_BYTES,
  type BackupListing,
  type BackupObject,
  type BrokenBackup,
  type Findings,
  type Flaw,
  type IgnoreReason,
  type NameKind,
} from "./listing.ts";
import { inDateOrder, provesMonthFirst, type DateOrder } from "./name-order.ts";

/** Builds a listing in constant memory: it keeps only the newest objects and counts. */
export type Tally = {
  /** `object` is undefined if it is irrelevant or has vanished. A backup that is too small counts as half-written. */
  readonly add: (kind: NameKind, object: BackupObject | undefined) => void;
  /** Adds a snapshot that does not count, because it has another cluster id. */
  readonly addOther: (ownership: "namesake" | "foreign", object: BackupObject) => void;
  /** Adds a `latest` link by its target, which is undefined if it is not in the destination. */
  readonly addLink: (target: string | undefined) => void;
  /** The newest backups according to their names. The content check may still find flaws in them. */
  readonly newest: () => readonly BackupObject[];
  readonly listing: (findings?: Findings) => BackupListing;
  /** A tally that goes on from here without changing this one. */
  readonly copy: () => Tally;
};

/** Enough to still find the last good backup after a week of broken nightly ones. */
const MAX_NEWEST = 8;

/** The count, the oldest, and the newest objects with distinct content: a copy is not the previous backup. */
type Group = { count: number; oldest?: BackupObject; newest: readonly BackupObject[] };

const emptyGroup = (): Group => ({ count: 0, newest: [] });

const emptyCounts = () => ({
  // Which reading of `03-04-2026` is right may only show in the last name, so both are kept.
  backups: { "day-first": emptyGroup(), "month-first": emptyGroup() },
  order: "day-first" as DateOrder,
  oneOffs: emptyGroup(),
  others: { namesake: emptyGroup(), foreign: emptyGroup() },
  copies: emptyGroup(),
  small: emptyGroup(),
  smallCopies: emptyGroup(),
  links: new Set<string | undefined>(),
  partialObjects: 0,
});
type Counts = ReturnType<typeof emptyCounts>;

/** The listing does not depend on the order in which objects are added. */
export function createTally(suffix: string, counts = emptyCounts()): Tally {
  return {
    add: (kind, object) => {
      if (kind === "partial") counts.partialObjects += 1;
      if ((kind !== "backup" && kind !== "pointer") || object === undefined) return;
      if (object.sizeBytes >= SMALLEST_BYTES) return addComplete(counts, kind, object);
      // Without a suffix, a small `latest` is a note with the name of the newest backup.
      if (kind === "pointer" && suffix === "") return;
      counts.partialObjects += 1;
      // Such objects often have the same ETag, which must not merge them into one.
      addTo(kind === "backup" ? counts.small : counts.smallCopies, { ...object, content: undefined });
    },
    addOther: (ownership, object) => addTo(counts.others[ownership], object),
    addLink: (target) => void counts.links.add(target),
    newest: () => counted(counts).newest,
    listing: (findings = { flaws: new Map(), doubts: new Map() }) => listingOf(counts, findings),
    copy: () => createTally(suffix, structuredClone(counts)),
  };
}

function addComplete(counts: Counts, kind: "backup" | "pointer", object: BackupObject): void {
  if (kind === "pointer") return addTo(counts.copies, object);
  if (!isScheduled(object)) return addTo(counts.oneOffs, object);
  if (provesMonthFirst(object.name)) counts.order = "month-first";
  addTo(counts.backups["day-first"], object, "day-first");
  addTo(counts.backups["month-first"], object, "month-first");
}

/** Without other backups of the job, `latest` is not a pointer but the backup itself, overwritten each time. */
function isLatestTheBackup({ backups, order }: Counts): boolean {
  return backups[order].count === 0;
}

/** The job's backups and the one-offs are counted apart, so that neither can push the other out of the newest. */
function counted(counts: Counts): Group {
  const { backups, order, copies, oneOffs } = counts;
  const job = isLatestTheBackup(counts) ? copies : backups[order];
  const newestFirst = (left: BackupObject, right: BackupObject): number => (isNewer(left, right, order) ? -1 : 1);
  const oldest = [job.oldest ?? [], oneOffs.oldest ?? []].flat().toSorted(newestFirst).at(-1);
  const newest = [...job.newest, ...oneOffs.newest].toSorted(newestFirst);
  return { count: job.count + oneOffs.count, newest, ...(oldest && { oldest }) };
}

function isPointerCurrent(counts: Counts, good: readonly BackupObject[]): boolean | undefined {
  const { copies, smallCopies, links } = counts;
  const copy = isLatestTheBackup(counts) ? undefined : (copies.newest[0] ?? smallCopies.newest[0]);
  if (links.size === 0 && copy === undefined) return undefined;
  return [good[0], good.find(isScheduled)].some(
    (target) => target !== undefined && (links.has(target.name) || (copy !== undefined && isCopyOf(copy, target))),
  );
}

function listingOf(counts: Counts, findings: Findings): BackupListing {
  const { flaws } = findings;
  const { small, smallCopies, others } = counts;
  const held = counted(counts);
  const good = held.newest
    .filter(({ name }) => !flaws.has(name))
    .map((object) => withTakenTime(object, findings))
    .toSorted((left, right) => backupTime(right) - backupTime(left));
  const [newest] = good;
  const otherClusters = [...others.namesake.newest, ...others.foreign.newest.slice(0, 1)];
  const broken = [
    ...held.newest.flatMap((object) => toBroken(object, flaws.get(object.name))),
    ...[...small.newest, ...(isLatestTheBackup(counts) ? smallCopies.newest : [])].flatMap((object) =>
      toBroken(object, object.sizeBytes === 0 ? "empty" : "too-small"),
    ),
  ].filter((object) => newest === undefined || object.modifiedMs > newest.modifiedMs);
  return {
    objects: held.count - flaws.size,
    partialObjects: counts.partialObjects + flaws.size,
    ...(broken.length === 0
      ? {}
      : { brokenSince: broken.toSorted((left, right) => right.modifiedMs - left.modifiedMs) }),
    newest,
    ...(newest !== undefined && unverifiedReasonOf(newest, findings)),
    previous: good[1],
    recent: good,
    ...(otherClusters.length > 0 && { otherClusters }),
    oldest: oldestOf(held.oldest, good, flaws),
    pointerCurrent: isPointerCurrent(counts, good),
  };
}

function withTakenTime(object: BackupObject, findings: Findings): BackupObject {
  const takenMs = findings.takenMs?.get(object.name);
  return takenMs === undefined ? object : { ...object, takenMs };
}

function unverifiedReasonOf(
  { name }: BackupObject,
  { doubts, packed }: Findings,
): Pick<BackupListing, "doubt" | "isPacked"> {
  const doubt = doubts.get(name);
  return { ...(doubt !== undefined && { doubt }), ...(packed?.has(name) === true && { isPacked: true }) };
}

/** Only the newest are read, so if the oldest has a flaw, all good ones are among them. */
function oldestOf(oldest: BackupObject | undefined, good: readonly BackupObject[], flaws: Findings["flaws"]) {
  const last = good.at(-1);
  if (oldest === undefined || last === undefined || flaws.has(oldest.name)) return last;
  return backupTime(last) < oldest.modifiedMs ? last : oldest;
}

function toBroken({ name, modifiedMs }: BackupObject, flaw: Flaw | undefined): readonly BrokenBackup[] {
  return flaw === undefined ? [] : [{ name, modifiedMs, flaw }];
}

function addTo(group: Group, object: BackupObject, order: DateOrder = "day-first"): void {
  group.count += 1;
  if (group.oldest === undefined || isNewer(group.oldest, object, order)) group.oldest = object;
  const same = group.newest.find((other) => isSame(object, other));
  if (same !== undefined && isNewer(same, object, order)) return;
  const others = same === undefined ? group.newest : group.newest.filter((other) => other !== same);
  const at = others.findIndex((other) => isNewer(object, other, order));
  group.newest = others.toSpliced(at === -1 ? others.length : at, 0, object).slice(0, MAX_NEWEST);
}

/** S3 reports whole seconds only, and a copy job writes many objects in one. The name breaks ties. */
function isNewer(one: BackupObject, other: BackupObject, order: DateOrder): boolean {
  if (one.modifiedMs !== other.modifiedMs) return one.modifiedMs > other.modifiedMs;
  const [left, right] = [inDateOrder(one.name, order), inDateOrder(other.name, order)];
  return left === right ? one.name > other.name : left > right;
}

function isSame(one: BackupObject, other: BackupObject): boolean {
  return one.content !== undefined && one.content === other.content && one.sizeBytes === other.sizeBytes;
}

/**
 * Equal content has different ETags after a multipart upload or with KMS encryption, so size and time count as well.
 */
function isCopyOf(copy: BackupObject, original: BackupObject): boolean {
  if (copy.sizeBytes !== original.sizeBytes) return false;
  return isSame(copy, original) || copy.modifiedMs >= original.modifiedMs;
}

/** Counts the skipped entries, and keeps one example name for each reason. */
export type IgnoredTally = {
  readonly add: (reason: IgnoreReason, name: string) => void;
  readonly listing: () => Pick<BackupListing, "ignored">;
  readonly copy: () => IgnoredTally;
};

export type Sums = { readonly tally: Tally; readonly ignored: IgnoredTally };

/** Adds a file to the backups, unless it is another cluster's. */
export function addAttributed({ tally, ignored }: Sums, by: Attribution, kind: NameKind, object: BackupObject): void {
  if (kind === "metadata") return by.noteMetadata(object);
  if (kind === "pointer" && !by.isOwnPointer(object.name)) return;
  if (kind !== "backup") return tally.add(kind, object);
  const { ownership, isOneOff } = by.of(object);
  if (ownership === "own") return tally.add(kind, isOneOff ? { ...object, isOneOff } : object);
  tally.addOther(ownership, object);
  ignored.add("cluster", object.name);
}

const SHOWN_CHARACTERS = 60;

/** The result does not depend on the order in which entries are added. */
export function createIgnoredTally(
  suffix: string,
  counts = { suffix: 0, folder: 0, link: 0, cluster: 0 },
  examples = new Map<IgnoreReason, string>(),
): IgnoredTally {
  const resembles = (name: string): boolean => name.toLowerCase().includes(suffix.toLowerCase());
  // `vault.snap.gz` is a better example than `README`, and among dated names the last is the newest.
  const isBetter = (name: string, other: string): boolean =>
    resembles(name) === resembles(other) ? name > other : resembles(name);
  const describe = (reason: IgnoreReason): readonly string[] => {
    const example = examples.get(reason);
    if (example === undefined) return [];
    const count = counts[reason];
    return [`${count} ${describeReason(reason, count, suffix)} (${count === 1 ? "" : "such as "}${quoted(example)})`];
  };
  return {
    add: (reason, name) => {
      counts[reason] += 1;
      const example = examples.get(reason);
      if (example === undefined || isBetter(name, example)) examples.set(reason, name);
    },
    listing: () => {
      const parts = [...describe("cluster"), ...describe("suffix"), ...describe("folder"), ...describe("link")];
      return parts.length === 0 ? {} : { ignored: { counts, summary: `ignored: ${parts.join(", ")}` } };
    },
    copy: () => createIgnoredTally(suffix, { ...counts }, new Map(examples)),
  };
}

function describeReason(reason: IgnoreReason, count: number, suffix: string): string {
  const [one, several] = (
    {
      suffix:
        suffix === ""
          ? [
              "file that has an ending or is a log, a checksum or a note",
              "files that have an ending or are logs, checksums or notes",
            ]
          : [`file that does not end in ${suffix}`, `files that do not end in ${suffix}`],
      folder: ["folder that is not searched", "folders that are not searched"],
      link: ["symbolic link", "symbolic links"],
      cluster: ["snapshot that is or may be another cluster's", "snapshots that are or may be another cluster's"],
    } as const
  )[reason];
  return count === 1 ? one : several;
}

/** Keeps the end of a long name, where the suffix is. */
function quoted(name: string): string {
  const shown = name.length > SHOWN_CHARACTERS ? `…${name.slice(-SHOWN_CHARACTERS)}` : name;
  return `"${shown.replaceAll(/\p{C}/gu, "?")}"`;
}
