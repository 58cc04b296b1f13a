import { backupTime, isLaterCopy, isScheduled, newestScheduled } from "../vocabulary/backups.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { BackupListing, BackupObject, BrokenBackup, Damage, UnverifiedReason } from "./listing.ts";
import type { VerifiedSnapshot } from "./read-snapshot.ts";

/** The result of reading an object in full. Only `verified` is good, and only `damaged` is bad. */
export type Verification =
  | { readonly result: "pending" }
  | ({ readonly result: "verified"; readonly at: Timestamp } & Pick<VerifiedSnapshot, "index" | "seal" | "writtenAt">)
  | ({ readonly result: "damaged" } & Damage)
  | { readonly result: "foreign" }
  | { readonly result: "unreadable" | "budget"; readonly why: string };

/** A listing in which no damaged object counts. `verification` is that of `newest`; absent if none is verified here. */
export type VerifiedListing = BackupListing & { readonly verification?: Exclude<Verification, { result: "damaged" }> };

const UNVERIFIED_REASONS: Partial<Record<Verification["result"], UnverifiedReason>> = {
  foreign: "unknown-format",
  unreadable: "unreadable",
  budget: "budget",
};

type ObjectVerification = { readonly object: BackupObject; readonly verification: Verification };

/** The object with the time of the snapshot in it, if only the full read has shown that it is a copy. */
export function withVerifiedTime(object: BackupObject, verification: Verification): BackupObject {
  const { writtenAt: takenMs = Infinity } = verification.result === "verified" ? verification : {};
  return object.takenMs === undefined && isLaterCopy(object, takenMs) ? { ...object, takenMs } : object;
}

/**
 * Moves damaged objects to `brokenSince`, so that the one before them becomes the newest backup. A copy takes the
 * position of the snapshot in it.
 */
export function applyVerifications(
  listing: BackupListing,
  verificationOf: (object: BackupObject) => Verification,
): VerifiedListing {
  if (listing.newest === undefined) return listing;
  const all = listing.recent.map((object) => ({ object, verification: verificationOf(object) }));
  const counted = [
    ...countedOf(all.filter(({ object }) => isScheduled(object))),
    ...countedOf(all.filter(({ object }) => !isScheduled(object))),
  ].toSorted((left, right) => listing.recent.indexOf(left.object) - listing.recent.indexOf(right.object));
  const recent = counted.map(({ object }) => object);
  const dated = counted
    .map(({ object, verification }) => ({ object: withVerifiedTime(object, verification), verification }))
    .toSorted((left, right) => backupTime(right.object) - backupTime(left.object));
  const [newest] = dated;
  const newer = recent[0] === undefined ? all : all.slice(0, listing.recent.indexOf(recent[0]));
  const brokenSince = [...(listing.brokenSince ?? []), ...newer.flatMap(toBroken)];
  const { doubt: contentCheckDoubt, ...rest } = withOnly(listing, recent);
  const result = newest?.verification.result ?? "pending";
  const doubt =
    (result === "pending" || contentCheckDoubt === "archived") && newer.length === 0
      ? contentCheckDoubt
      : UNVERIFIED_REASONS[result];
  return {
    ...rest,
    ...positionsOf(
      dated.map(({ object }) => object),
      rest.oldest,
    ),
    ...(brokenSince.length === 0 ? {} : { brokenSince }),
    ...(doubt === undefined ? {} : { doubt }),
    ...(newest === undefined ? {} : { verification: newest.verification }),
  };
}

function positionsOf(recent: readonly BackupObject[], listedOldest: BackupObject | undefined) {
  const last = recent.at(-1);
  const isOlder = last !== undefined && listedOldest !== undefined && backupTime(last) < backupTime(listedOldest);
  return { recent, newest: recent[0], previous: recent[1], oldest: isOlder ? last : listedOldest };
}

/**
 * After a damaged object or a packed copy, the next one counts only once it has been read. Otherwise each such nightly
 * backup would resolve the alerts until then.
 */
function countedOf(all: readonly ObjectVerification[]) {
  const firstRead = all.findIndex(({ verification }) => verification.result !== "pending");
  const misled = ({ object, verification }: ObjectVerification): boolean =>
    verification.result === "damaged" || withVerifiedTime(object, verification) !== object;
  const first = all[firstRead];
  return all
    .slice(first !== undefined && misled(first) ? firstRead : 0)
    .flatMap(({ object, verification }) => (verification.result === "damaged" ? [] : [{ object, verification }]));
}

/** The listing's counts, oldest backup and pointer if only these of its `recent` backups count. */
function withOnly(listing: BackupListing, recent: readonly BackupObject[]): BackupListing {
  const dropped = listing.recent.filter((object) => !recent.includes(object));
  const { oldest, pointerCurrent } = listing;
  // A pointer to an object that no longer counts is wrong. Where any other one points, the listing does not say.
  const pointerToEarlier = pointerCurrent === true ? false : undefined;
  const isPointedAt = (object: BackupObject, at: number): boolean => at === 0 || object === newestScheduled(listing);
  return {
    ...listing,
    objects: listing.objects - dropped.length,
    partialObjects: listing.partialObjects + dropped.length,
    oldest: dropped.some(({ name }) => name === oldest?.name) ? recent.at(-1) : oldest,
    pointerCurrent: listing.recent.every((object, at) => !isPointedAt(object, at) || recent.includes(object))
      ? pointerCurrent
      : pointerToEarlier,
  };
}

function toBroken({ object, verification }: ObjectVerification): BrokenBackup[] {
  if (verification.result !== "damaged") return [];
  const { finding, why } = verification;
  return [{ name: object.name, modifiedMs: object.modifiedMs, flaw: "damaged", damage: { finding, why } }];
}
