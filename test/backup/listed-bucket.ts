import type { BackupObject } from "../../src/backup/listing.ts";
import type { BackupStorage } from "../../src/backup/destination-client.ts";
import { wholeSnapshot } from "./make-snapshot.ts";

const SNAPSHOT = wholeSnapshot();

/** A bucket that can only be listed, in key order, and whose objects all begin and end like a snapshot. */
export function listedBucket(pageSize: number) {
  const objects = new Map<string, BackupObject>();
  let pagesRead = 0;
  const refuse = (): never => {
    throw new Error("a listing changes nothing");
  };
  const storage: BackupStorage = {
    where: "memory",
    keyOf: (name) => name,
    pages: async function* ({ from = "" }) {
      const rest = [...objects.values()].filter(({ name }) => name >= from).sort((a, b) => (a.name < b.name ? -1 : 1));
      do {
        pagesRead += 1;
        yield await Promise.resolve(rest.splice(0, pageSize));
      } while (rest.length > 0);
    },
    read: async function* (_key, { range }) {
      yield await Promise.resolve(range?.start === 0 ? SNAPSHOT.subarray(0, 16) : SNAPSHOT.subarray(-4));
    },
    write: refuse,
    point: refuse,
    remove: refuse,
    removeUnfinished: refuse,
  };
  return {
    storage,
    objects,
    put: (name: string, modifiedMs: number, sizeBytes = 2000) =>
      void objects.set(name, { name, modifiedMs, sizeBytes }),
    pagesRead: () => pagesRead,
  };
}
