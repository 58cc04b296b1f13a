import type { DrillRecords } from "../backup/drill-record.ts";
import type { LastDrill } from "../backup/last-drill.ts";
import type { DestinationClient } from "../backup/destination-client.ts";
import { createVerifier, type Verifier } from "../backup/verifier.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import { verifyBudget } from "../config/sections/backup/verify.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { StoreConfig } from "../config/sections/store.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import { readDrillRecords } from "../runs/store/drill-records.ts";
import { peekRecords } from "./peek-records.ts";
import type { OpenStoreOptions } from "./postgres-options.ts";
import type { DestinationsEnvironment } from "./reporting-destinations.ts";
import { systemClock, systemTimers } from "./system.ts";

type VerifierEnvironment = Pick<DestinationsEnvironment, "records" | "storeOpened"> & { readonly logger?: Logger };

/** Undefined if verification is off, or the destination has no files. */
export function openVerifier(
  cluster: string,
  backup: Backup,
  { storage }: DestinationClient,
  { records, storeOpened, logger = silentLogger }: VerifierEnvironment = {},
): Verifier | undefined {
  const budgetBytes = verifyBudget(backup);
  if (storage === undefined || budgetBytes === undefined) return undefined;
  const time = { clock: systemClock, timers: systemTimers };
  const key = `corrupt-backups:${cluster}:${backup.name}`;
  const memory = records && {
    load: async () => {
      await storeOpened;
      return await records.get(key);
    },
    save: async (text: string) => await records.put(key, text),
  };
  return createVerifier({ cluster, destination: backup.name, storage, budgetBytes, memory, ...time, logger });
}

/** For a command that only reads the store: what it finds is not kept. */
export function peekedRecords(store: StoreConfig, env: OpenStoreOptions["env"]): Pick<RecordStore, "get" | "put"> {
  return { get: async (key) => await peekRecords(store, env, async (get) => await get(key)), put: async () => {} };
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
