import { FailureError, refusal } from "../../lib/failure.ts";
import type { DestinationClient, BackupStorage } from "../../backup/destination-client.ts";
import { readBackup } from "../../backup/read-backup.ts";
import { InvalidSnapshotError, type VerifiedSnapshot } from "../../backup/read-snapshot.ts";
import { metadataKey, readMetadata, type SnapshotMetadata } from "../../backup/snapshot-metadata.ts";

export type DestinationWithStorage = DestinationClient & { readonly storage: BackupStorage };

export type FetchedSnapshot = VerifiedSnapshot & {
  /** Undefined if there is none, or none that can be read. */
  readonly metadata: SnapshotMetadata | undefined;
};

/** The key of the named snapshot, else of the newest file, intact or not: an older one would hide that backups fail. */
export async function chooseSnapshot(
  { list, storage }: DestinationWithStorage,
  named: string | undefined,
  signal: AbortSignal,
): Promise<string> {
  if (named !== undefined) return named.startsWith(storage.keyOf("")) ? named : storage.keyOf(named);
  const { newest, brokenSince = [], ignored } = await list(signal);
  const key = (brokenSince[0] ?? newest)?.name;
  if (key !== undefined) return key;
  const skipped = ignored === undefined ? "" : ` (${ignored.summary})`;
  throw refusal(`there is no backup in ${storage.where}${skipped}; check the job that takes them`);
}

/** Verifies the snapshot while `keep` gets its chunks, without what a job has packed around it. */
export async function fetchSnapshot(
  storage: BackupStorage,
  key: string,
  options: { readonly signal: AbortSignal; readonly keep: (chunk: Uint8Array) => Promise<void> },
): Promise<FetchedSnapshot> {
  const { signal } = options;
  const snapshot = await readBackup(storage.read(key, { signal }), options).catch((error: unknown) => {
    if (!(error instanceof InvalidSnapshotError)) throw error;
    throw refusal(`${key} is not an intact snapshot (${error.finding}): ${error.message}; ${error.advice}`);
  });
  // Another program's file of that name, or a bucket that denies what is missing, says nothing about the snapshot.
  const metadata = await readMetadata(storage, key, { signal }).catch((error: unknown) => {
    if (error instanceof FailureError && ["invalid-answer", "denied"].includes(error.reason)) return undefined;
    throw error;
  });
  if (metadata !== undefined && metadata.sha256 !== snapshot.sha256)
    throw refusal(`${key} is not the file that ${metadataKey(key)} describes; find out what replaced it`);
  return { ...snapshot, metadata };
}
