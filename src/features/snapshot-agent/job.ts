import type { Keep } from "../../config/sections/backup/take.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { LogFacts, Logger } from "../../lib/logger.ts";
import type { BackupStorage } from "../../backup/destination-client.ts";
import type { Verifier } from "../../backup/verifier.ts";
import type { Series } from "../../backup/take/names.ts";
import type { Watchdog } from "../../backup/take/stall-guard.ts";
import type { SnapshotSource } from "../../backup/take/take-snapshot.ts";

export type RetentionRules = {
  readonly destination: string;
  readonly everyMs: number;
  readonly keep: Keep | undefined;
};

/** One destination with `take`. */
export type SnapshotJob = RetentionRules & {
  readonly source: SnapshotSource;
  readonly storage: BackupStorage;
  readonly suffix: string;
  readonly hasPointer: boolean;
  /** The cluster's other destinations with `take`, and whether each is known to write to the same folder. */
  readonly siblings: () => Promise<readonly (RetentionRules & { readonly isHere: boolean })[]>;
  /** Undefined if snapshots are not read back. With `readsTwice`, the first read may come from a cache. */
  readonly readBack: () => (Pick<Verifier, "resultOf" | "read"> & { readonly readsTwice?: boolean }) | undefined;
  /** The findings of earlier iterations, as text. It only saves reads, and may be lost. */
  readonly memory: { readonly load: () => Promise<string | undefined>; readonly save: (text: string) => Promise<void> };
  readonly clock: Clock;
  readonly logger: Logger;
};

/** One iteration of a job, for the current cluster id. */
export type JobIteration = SnapshotJob & Watchdog & { readonly series: Series };

export async function startIteration(job: SnapshotJob, watchdog: Watchdog): Promise<JobIteration> {
  const { source, suffix } = job;
  watchdog.waitFor(`the nodes of ${source.cluster}`);
  return {
    ...job,
    ...watchdog,
    series: { cluster: source.cluster, clusterId: await source.clusterId(watchdog), suffix },
  };
}

/** Periods are counted from the Unix epoch, so that all replicas agree on them and the times do not drift. */
export function periodOf(time: Timestamp, everyMs: number): number {
  return Math.floor(time / everyMs);
}

/** For a failure that does not stop the iteration. An abort always does. */
export function describeNonFatalError({ signal }: JobIteration, error: unknown): string {
  signal.throwIfAborted();
  return toFailure(error).message;
}

export function factsOf({ source, destination }: SnapshotJob): LogFacts {
  return { vault_cluster: source.cluster, destination };
}
