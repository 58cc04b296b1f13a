import type { BackupStorage } from "../../backup/destination-client.ts";
import type { SnapshotJob } from "./job.ts";
import { siblingsOf } from "./siblings.ts";
import type { Verifier } from "../../backup/verifier.ts";
import { verifyObject } from "../../backup/verify-object.ts";
import type { Backup } from "../../config/sections/backup/backup.ts";
import type { Take } from "../../config/sections/backup/take.ts";
import type { RecordStore } from "../../runs/runner/ports.ts";
import { openDestinationClient } from "../../app/backups.ts";
import { systemClock, systemTimers } from "../../app/system.ts";

type JobOptions = Pick<SnapshotJob, "source" | "logger"> & {
  readonly backup: Backup;
  readonly take: Take;
  /** All destinations of the cluster. Called at each use, like the verifier, because a reload may replace them. */
  readonly backups: () => readonly Backup[];
  /** True if a destination may be missing from `backups`, because its entry has a mistake. */
  readonly hasErrors: () => boolean;
  readonly verifier: () => Verifier | undefined;
  readonly records: Pick<RecordStore, "get" | "put">;
  readonly env: Readonly<Record<string, string | undefined>>;
};

const LEFT_OUT = {
  destination: "a destination with errors in the configuration",
  everyMs: 1,
  keep: undefined,
  isHere: true,
};

export function createSnapshotJob(options: JobOptions): SnapshotJob {
  const { source, backup, take, backups, hasErrors, verifier, records, env, logger } = options;
  const { storage } = openDestinationClient(backup, { env }, logger);
  if (storage === undefined) throw new Error(`backup ${backup.name} has no storage: the configuration was not checked`);
  const key = `read-back:${source.cluster}:${backup.name}`;
  const isPrunedDirectory = backup.directory !== undefined && take.keep !== undefined;
  return {
    source,
    destination: backup.name,
    storage,
    suffix: backup.suffix,
    everyMs: take.every,
    keep: take.keep,
    hasPointer: take.latest !== false,
    siblings: async () => [...(await siblingsOf(backup, backups())), ...(hasErrors() ? [LEFT_OUT] : [])],
    readBack: () => (isPrunedDirectory ? directoryReadBack(storage, verifier()) : verifier()),
    memory: { load: async () => await records.get(key), save: async (text) => await records.put(key, text) },
    clock: systemClock,
    logger,
  };
}

/** Obeys no budget: nobody charges for these reads, and without them the disk would fill up. */
function directoryReadBack(
  storage: BackupStorage,
  verifier: Verifier | undefined,
): ReturnType<SnapshotJob["readBack"]> {
  return {
    resultOf: verifier?.resultOf ?? (() => ({ result: "pending" })),
    read: async (object, { signal: stop, onPiece: spend }) =>
      await verifyObject(object, { storage, stop, spend, clock: systemClock, timers: systemTimers }),
    readsTwice: true,
  };
}
