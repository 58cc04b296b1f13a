import { randomUUID } from "node:crypto";
import { silentLogger } from "../../../lib/logger.ts";
import { thisMachine } from "../holder.ts";
import { createNotifier, type Store } from "../store.ts";
import { createChangeWatch } from "./change-watch.ts";
import { createPostgresDiagnoses, openPostgresIdentities } from "./clusters.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase, type Database } from "./database.ts";
import { createPostgresHolders, createPostgresLocks, createPostgresTimedLock } from "./locks.ts";
import { migrate } from "./migrate.ts";
import {
  createPostgresAlerts,
  createPostgresInbox,
  createPostgresMessages,
  createPostgresOutbox,
} from "./notifications.ts";
import { createPostgresPruning } from "./pruning.ts";
import { openPostgresRecords } from "./records.ts";
import { createPostgresRuns } from "./runs.ts";

/**
 * Connects and migrates. Throws `FailureError` if the database is unreachable, is newer than this program, or holds
 * another program's tables. Once open, the store survives restarts and failovers of the server.
 */
export async function openPostgresStore(options: PostgresOptions): Promise<Store> {
  const database = openDatabase(options);
  try {
    return await openOn(database, options);
  } catch (error) {
    await database.close();
    throw error;
  }
}

async function openOn(database: Database, options: PostgresOptions): Promise<Store> {
  const { timers, logger = silentLogger, machine = thisMachine } = options;
  const schema = await migrate(database, undefined, logger);
  const records = await openPostgresRecords(database);
  const identities = await openPostgresIdentities({ database, timers, logger });
  const instance = randomUUID();
  const notifier = createNotifier();
  const watch = createChangeWatch({ database, instance, notifier, timers, logger });
  const noting = { database, instance, notifier };
  logger.info("store opened", { where: database.where, schema });
  return {
    runs: { ...createPostgresRuns(noting), watch: watch.watchRuns },
    locks: createPostgresLocks(database),
    alerts: createPostgresAlerts(noting),
    messages: createPostgresMessages(database),
    records,
    pruning: createPostgresPruning(database),
    outbox: { ...createPostgresOutbox(noting), watch: watch.watchOutbox },
    inbox: createPostgresInbox(database),
    holders: createPostgresHolders(database, machine),
    identities,
    diagnoses: createPostgresDiagnoses(database),
    timedLock: createPostgresTimedLock(database),
    close: async () => {
      await watch.close();
      await identities.close();
      await database.close();
    },
  };
}
