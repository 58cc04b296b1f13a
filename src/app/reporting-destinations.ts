import type { DestinationClient } from "../backup/destination-client.ts";
import { createCronJobDestination } from "../backup/destinations/cron-job.ts";
import { createSnapshotAutoDestination } from "../backup/destinations/snapshot-auto.ts";
import type { Owner } from "../backup/ownership.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { FailureError } from "../lib/failure.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { snapshotAutoStatus } from "../vault/endpoints/raft.ts";

/** Only a listing needs `cluster`, so a caller that wants a storage leaves it out. */
export type DestinationEnvironment = SecretEnvironment & {
  readonly cluster?: () => VaultCluster | undefined;
  /** Whose snapshots count. Default: those of `cluster`. */
  readonly owner?: Owner;
  /** Resolves when the store, which has the cluster's id, is open. */
  readonly storeOpened?: Promise<unknown>;
};

/** For the destinations of all clusters. A reload updates `clusters` in place. */
export type DestinationsEnvironment = Omit<DestinationEnvironment, "cluster" | "owner"> & {
  readonly clusters?: ReadonlyMap<string, VaultCluster>;
  /** Keeps the lists of corrupt files. */
  readonly records?: Pick<RecordStore, "get" | "put">;
};

export function environmentOf(cluster: string, environment: DestinationsEnvironment): DestinationEnvironment {
  return { ...environment, cluster: () => environment.clusters?.get(cluster) };
}

/** Undefined for an entry that holds files. */
export function openReportingDestination(
  { name, cronJob, snapshotAuto }: Backup,
  environment: DestinationEnvironment,
): DestinationClient | undefined {
  if (cronJob !== undefined) return createCronJobDestination(name, { ...cronJob, env: environment.env });
  if (snapshotAuto === undefined) return undefined;
  return createSnapshotAutoDestination(name, {
    ...snapshotAuto,
    cluster: () => environment.cluster?.() ?? noCluster(name),
  });
}

function noCluster(name: string): never {
  const message = `cannot read the automated snapshots of destination ${name}: its cluster is not open; check that it is still configured`;
  throw new FailureError({ reason: "not-found", retryable: true, message });
}

/** The policy rules that the read token needs to list these clusters' backup destinations. */
export function policyOfDestinations(clusters: readonly Pick<ClusterConfig, "backups">[]): readonly PolicyRule[] {
  return clusters
    .flatMap(({ backups }) => backups.flatMap(({ snapshotAuto }) => snapshotAuto ?? []))
    .map(({ name }) => ({ path: snapshotAutoStatus(name).path, capabilities: ["read"] }));
}
