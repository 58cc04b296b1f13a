import type { NameKind } from "./backup-name.ts";
import type { BackupListing, BackupObject, BrokenBackup, Flaw } from "./destination.ts";

/** Tally is a listing in the making. It holds the newest objects and counts, however many objects there are. */
export type Tally = {
  /** Adds what its name says it is; undefined is an object that is of no interest or gone. An empty backup is a half-written one. */
  readonly add: (kind: NameKind, object: BackupObject | undefined) => void;
  /** Adds a link that is called `latest`, with the name of what it leads to; undefined when it leads nowhere in the destination. */
  readonly addLink: (target: string | undefined) => void;
  /** The newest backups by their names, of which a look at the content may still say that they are none. */
  readonly newest: () => readonly BackupObject[];
  readonly listing: (flaws?: ReadonlyMap<string, Flaw>) => BackupListing;
};

/** A week of nightly backups that are all broken still shows the good one before them. */
const MOST_NEWEST = 8;

/** Creates an empty tally. The listing does not depend on the order in which objects are added. */
export function createTally(): Tally {
  const backups = createNewest();
  const copies = createNewest();
  const empty = createNewest();
  const links = new Set<string | undefined>();
  let partialObjects = 0;
  // A `latest` with nothing beside it is no pointer: it is the backup, overwritten each time.
  const counted = () => (backups.count() === 0 ? copies : backups);
  return {
    add: (kind, object) => {
      if (kind === "other") return;
      if (kind === "partial" || object?.sizeBytes === 0) partialObjects += 1;
      // All empty objects have one content.
      if (kind === "backup" && object?.sizeBytes === 0) empty.add({ ...object, content: undefined });
      if (kind !== "partial" && object !== undefined && object.sizeBytes > 0)
        (kind === "backup" ? backups : copies).add(object);
    },
    addLink: (target) => void links.add(target),
    newest: () => counted().newest(),
    listing: (flaws = new Map()) => {
      const held = counted();
      const good = held.newest().filter(({ name }) => !flaws.has(name));
      const [newest] = good;
      const copy = held === copies ? undefined : copies.newest()[0];
      const current =
        newest !== undefined && (links.has(newest.name) || (copy !== undefined && isCopyOf(copy, newest)));
      const broken = [
        ...held.newest().flatMap((object) => toBroken(object, flaws.get(object.name))),
        ...empty.newest().flatMap((object) => toBroken(object, "empty")),
      ].filter((object) => newest === undefined || object.modifiedMs > newest.modifiedMs);
      return {
        objects: held.count() - flaws.size,
        partialObjects: partialObjects + flaws.size,
        ...(broken.length === 0
          ? {}
          : { brokenSince: broken.toSorted((left, right) => right.modifiedMs - left.modifiedMs) }),
        newest,
        previous: good[1],
        pointerCurrent: links.size === 0 && copy === undefined ? undefined : current,
      };
    },
  };
}

function toBroken({ name, modifiedMs }: BackupObject, flaw: Flaw | undefined): readonly BrokenBackup[] {
  return flaw === undefined ? [] : [{ name, modifiedMs, flaw }];
}

/** Keeps the newest different contents: a second name of one is not the backup before it. */
function createNewest() {
  let newest: readonly BackupObject[] = [];
  let count = 0;
  return {
    add: (object: BackupObject): void => {
      count += 1;
      const oldest = newest[MOST_NEWEST - 1];
      if (oldest !== undefined && isNewer(oldest, object)) return;
      const same = newest.find((other) => isSame(object, other));
      if (same !== undefined && isNewer(same, object)) return;
      const others = newest.filter((other) => other !== same);
      newest = [...others, object].toSorted((left, right) => (isNewer(left, right) ? -1 : 1)).slice(0, MOST_NEWEST);
    },
    count: (): number => count,
    newest: () => newest,
  };
}

/** S3 tells whole seconds only: of two objects of one second the name decides, so that every listing gives the same answer. */
function isNewer(one: BackupObject, other: BackupObject): boolean {
  if (one.modifiedMs !== other.modifiedMs) return one.modifiedMs > other.modifiedMs;
  return one.name > other.name;
}

function isSame(one: BackupObject, other: BackupObject): boolean {
  return one.content !== undefined && one.content === other.content && one.sizeBytes === other.sizeBytes;
}

/** Two ETags of one content differ after a multipart upload and under KMS encryption, so that size and time must do as well. */
function isCopyOf(copy: BackupObject, original: BackupObject): boolean {
  if (copy.sizeBytes !== original.sizeBytes) return false;
  return isSame(copy, original) || copy.modifiedMs >= original.modifiedMs;
}
