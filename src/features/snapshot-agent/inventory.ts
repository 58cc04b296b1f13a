import { Archived } from "../../cloud/object-failures.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { BackupObject } from "../../backup/listing.ts";
import { readMetadata } from "../../backup/snapshot-metadata.ts";
import type { JobIteration } from "./job.ts";
import { scheduledAt } from "../../backup/take/names.ts";

/** A file with the name of a scheduled snapshot of this cluster. `metadata` is the file beside it. */
export type SnapshotFile = BackupObject & { readonly takenAt: Timestamp; readonly metadata?: BackupObject | undefined };

/** `snapshots` has the newest first. `gone` has the keys of which only the metadata is left. */
export type SnapshotInventory = { readonly snapshots: readonly SnapshotFile[]; readonly gone: readonly string[] };

export async function listSnapshots({ storage, series, signal, waitFor }: JobIteration): Promise<SnapshotInventory> {
  const snapshots = new Map<string, SnapshotFile>();
  const described = new Map<string, BackupObject>();
  waitFor(storage.where);
  for await (const page of storage.pages({ signal, from: storage.keyOf(`${series.cluster}-`) })) {
    waitFor(storage.where);
    for (const object of page) {
      const [takenAt, key] = [scheduledAt(object.name, series, storage.keyOf), snapshotKey(object.name)];
      if (takenAt !== undefined) snapshots.set(object.name, { ...object, takenAt });
      else if (scheduledAt(key, series, storage.keyOf) !== undefined) described.set(key, object);
    }
  }
  return {
    snapshots: [...snapshots.values()]
      .map((file) => ({ ...file, metadata: described.get(file.name) }))
      .toSorted((left, right) => right.takenAt - left.takenAt),
    gone: [...described.keys()].filter((key) => !snapshots.has(key)),
  };
}

export function snapshotKey(key: string): string {
  return key.replace(/[.]json$/u, "");
}

/** The owner of a snapshot of this cluster whose metadata names no destination. */
export const NO_OWNER = "";

/** The destination that took it; undefined unless its metadata has this cluster's name and id. */
export async function readOwner(
  { storage, series, signal, waitFor }: JobIteration,
  key: string,
): Promise<string | undefined> {
  waitFor(storage.where);
  const metadata = await readMetadata(storage, key, { signal }).catch((error: unknown) => {
    // Corrupt or archived metadata proves nothing. Any other failure may pass, and must not change what is kept.
    if (toFailure(error).reason === "invalid-answer" || error instanceof Archived) return undefined;
    throw error;
  });
  const isOurs = metadata?.cluster === series.cluster && metadata.clusterId === series.clusterId;
  return isOurs ? (metadata.destination ?? NO_OWNER) : undefined;
}
