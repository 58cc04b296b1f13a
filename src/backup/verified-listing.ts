import { isScheduled, newestScheduled } from "../lib/backups.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { BackupListing, BackupObject, BrokenBackup, Damage, UnverifiedReason } from "./listing.ts";
import type { VerifiedSnapshot } from "./read-snapshot.ts";

/** The result of reading an object in full. Only `verified` is good, and only `damaged` is bad. */
export type Verification =
  | { readonly result: "pending" }
  | ({ readonly result: "verified"; readonly at: Timestamp } & Pick<VerifiedSnapshot, "index" | "seal">)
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

/** Moves damaged objects to `brokenSince`, so that the one before them becomes the newest backup. */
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
  const [newest] = counted;
  const newer = newest === undefined ? all : all.slice(0, listing.recent.indexOf(newest.object));
  const brokenSince = [...(listing.brokenSince ?? []), ...newer.flatMap(toBroken)];
  const { doubt: contentCheckDoubt, ...rest } = withOnly(listing, recent);
  const result = newest?.verification.result ?? "pending";
  const doubt =
    (result === "pending" || contentCheckDoubt === "archived") && newer.length === 0
      ? contentCheckDoubt
      : UNVERIFIED_REASONS[result];
  return {
    ...rest,
    ...(brokenSince.length === 0 ? {} : { brokenSince }),
    ...(doubt === undefined ? {} : { doubt }),
    ...(newest === undefined ? {} : { verification: newest.verification }),
  };
}

/**
 * After a damaged object the next one counts only once it has been read. Otherwise each damaged nightly backup would
 * resolve the alerts until its damage is found.
 */
function countedOf(all: readonly ObjectVerification[]) {
  const firstRead = all.findIndex(({ verification }) => verification.result !== "pending");
  return all
    .slice(all[firstRead]?.verification.result === "damaged" ? firstRead : 0)
    .flatMap(({ object, verification }) => (verification.result === "damaged" ? [] : [{ object, verification }]));
}

/** The listing in which only these of its `recent` backups count. */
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
    newest: recent[0],
    previous: recent[1],
    recent,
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
