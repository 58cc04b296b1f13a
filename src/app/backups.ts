import type { DrillRecords } from "../backup/drill-record.ts";
import { createDrillWatch } from "../backup/last-drill.ts";
import type { DestinationClient } from "../backup/destination-client.ts";
import { createBucketDestination } from "../backup/destinations/bucket.ts";
import { createDirectoryDestination } from "../backup/destinations/directory.ts";
import { createS3Destination } from "../backup/destinations/s3.ts";
import type { Owner } from "../backup/ownership.ts";
import { createBackupWatch, type BackupWatch } from "../backup/watch.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { withDeadline } from "../lib/deadline.ts";
import { identifyCluster } from "../vocabulary/identify-cluster.ts";
import { createLiveList } from "../lib/live-list.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { credentialsOf } from "./aws-credentials.ts";
import { openVerifier } from "./backup-proofs.ts";
import { openAzure, openGcs } from "./cloud-destinations.ts";
import {
  environmentOf,
  openReportingDestination,
  type DestinationEnvironment,
  type DestinationsEnvironment,
} from "./reporting-destinations.ts";
import { systemClock, systemTimers } from "./system.ts";

type WithBackups = Pick<ClusterConfig, "name" | "clusterId" | "backups" | "restoreDrill">;

/** One watch for each configured backup destination. The collector `backup` starts them. */
export type BackupWatches = {
  /** Always the same array; `follow` updates it in place. */
  readonly all: readonly BackupWatch[];
  /** Applies a changed configuration and stops the watches of removed destinations. */
  readonly follow: (clusters: readonly WithBackups[]) => void;
};

type WatchedDestination = {
  readonly cluster: string;
  /** Another configured id needs a new listing at once. */
  readonly clusterId: string | undefined;
  readonly backup: Backup;
  readonly drillEveryMs: number | undefined;
  /** False without a store. A reload that opens one replaces the watch. */
  readonly hasDrills: boolean;
};

export function createBackupWatches(
  clusters: readonly WithBackups[],
  environment: DestinationsEnvironment,
  logger: Logger = silentLogger,
  drillRecords: () => Pick<DrillRecords, "get"> | undefined = () => undefined,
): BackupWatches {
  const watches = createLiveList(({ cluster, backup, drillEveryMs }: WatchedDestination) => {
    const drills = drillRecords();
    const destination = openDestinationClient(backup, environmentOf(cluster, environment));
    return createBackupWatch({
      cluster,
      destination,
      intervalMs: backup.interval,
      isOpaque: backup.opaque,
      verifier: openVerifier(cluster, backup, destination, { ...environment, logger }),
      drills: destination.storage && drills && createDrillWatch(() => drills.get(cluster, backup.name), systemTimers),
      drillEveryMs,
      refreshMs: backup.refresh,
      // A server has drill records exactly if it has a store.
      verifiesFirst: environment.records !== undefined && drills === undefined,
      clock: systemClock,
      timers: systemTimers,
      logger,
    });
  });
  const follow = (entries: readonly WithBackups[]): void => {
    const destinations = entries.flatMap(({ name: cluster, clusterId, backups, restoreDrill }) => {
      // One destination shows the interval, so that an overdue drill is one alert.
      const stored = backups.filter((backup) => openDestinationClient(backup, environment).storage !== undefined);
      const drilled = stored.find(({ opaque }) => opaque !== true) ?? stored[0];
      const everyMs = restoreDrill?.every;
      return backups.map((backup) => ({
        cluster,
        clusterId,
        backup,
        drillEveryMs: backup === drilled ? everyMs : undefined,
        hasDrills: drillRecords() !== undefined,
      }));
    });
    for (const watch of watches.follow(destinations).went) void watch.stop();
  };
  follow(clusters);
  return { all: watches.items, follow };
}

/** For one entry of `clusters[].backups`. Loads no SDK and opens no connection yet. */
export function openDestinationClient(
  backup: Backup,
  environment: DestinationEnvironment,
  logger: Logger = silentLogger,
): DestinationClient {
  const { name, suffix, otherSuffix, opaque, othersPrefixes, directory, s3, gcs, azure } = backup;
  const owner = async (signal: AbortSignal): Promise<Owner | undefined> => await findOwner(environment, signal);
  const common = { name, suffix, otherSuffix, opaque, othersPrefixes, owner, hasAgent: backup.take !== undefined };
  if (directory !== undefined) return createDirectoryDestination({ ...common, directory, prefix: backup.prefix });
  if (s3 !== undefined) {
    const login = { readCredentials: credentialsOf(s3, environment), proxies: environment.env };
    return createS3Destination({ ...s3, ...common, ...login, clock: systemClock, logger });
  }
  if (gcs !== undefined)
    return createBucketDestination({ ...common, clock: systemClock, storage: openGcs(gcs, environment) });
  if (azure !== undefined) return createBucketDestination({ ...common, storage: openAzure(azure, environment) });
  const reporting = openReportingDestination(backup, environment);
  if (reporting !== undefined) return reporting;
  throw new Error(`backup ${name} has no destination: the configuration was not checked`);
}

/** The store opens a moment after the exporter, and backups are monitored without it too. */
const STORE_WAIT_MS = 10_000;

async function findOwner(environment: DestinationEnvironment, signal: AbortSignal): Promise<Owner | undefined> {
  const { owner, storeOpened } = environment;
  const cluster = environment.cluster?.();
  if (owner !== undefined || cluster === undefined) return owner;
  if (storeOpened !== undefined && cluster.knownIdentity() === undefined)
    await withDeadline(storeOpened, { timers: systemTimers, timeoutMs: STORE_WAIT_MS, signal }, () => undefined);
  return await identifyCluster(cluster, signal);
}
