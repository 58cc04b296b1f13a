import type { DrillRecords } from "../backup/drill/record.ts";
import type { LastDrill } from "../backup/last-drill.ts";
import type { DestinationClient } from "../backup/destination-client.ts";
import { createVerifier, type Verifier } from "../backup/verifier.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import { verifyBudget } from "../config/sections/backup/verify.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { StoreConfig } from "../config/sections/store.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { readDrillRecords } from "../runs/store/drill-records.ts";
import { peekRecords } from "./peek-records.ts";
import type { OpenStoreOptions } from "./postgres-options.ts";
import { systemClock, systemTimers } from "./system.ts";

/** Undefined if verification is off, or the destination has no files. */
export function openVerifier(
  cluster: string,
  backup: Backup,
  { storage }: DestinationClient,
  logger: Logger = silentLogger,
): Verifier | undefined {
  const budgetBytes = verifyBudget(backup);
  if (storage === undefined || budgetBytes === undefined) return undefined;
  const time = { clock: systemClock, timers: systemTimers };
  return createVerifier({ cluster, destination: backup.name, storage, budgetBytes, ...time, logger });
}

/** The last restore drill from each destination, by its name. Empty if the store cannot be read; never changes it. */
export async function peekLastDrills(
  { name: cluster, backups }: Pick<ClusterConfig, "name" | "backups">,
  store: StoreConfig,
  env: OpenStoreOptions["env"],
): Promise<ReadonlyMap<string, LastDrill>> {
  if (backups.length === 0) return new Map();
  const readAll = async (get: DrillRecords["get"]) =>
    await Promise.all(backups.map(async ({ name }) => [name, (await get(cluster, name)) ?? "never"] as const));
  return new Map(await peekRecords(store, env, async (get) => await readAll(readDrillRecords(get))).catch(() => []));
}
