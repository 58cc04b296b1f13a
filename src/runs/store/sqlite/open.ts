import { closeSync, openSync, rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { z } from "zod";
import { silentLogger, type Logger } from "../../../lib/logger.ts";
import type { RunStore } from "../../runner/ports.ts";
import { thisMachine, type Machine } from "../holder.ts";
import { createNotifier, RESTORED, type LocalStore } from "../store.ts";
import { createPendingFile, copyDatabase, freeName, takeBackupMark } from "./backup-file.ts";
import { createSqliteDiagnoses, createSqliteIdentities } from "./clusters.ts";
import { attempt, type Database } from "./database.ts";
import { createSqliteHolders, createSqliteLocks, createSqliteTimedLock } from "./locks.ts";
import { latestSchema, migrate } from "./migrate.ts";
import { createSqliteAlerts, createSqliteInbox, createSqliteMessages, createSqliteOutbox } from "./notifications.ts";
import { createSqlitePruning } from "./pruning.ts";
import { createSqliteRecords } from "./records.ts";
import { createSqliteRuns } from "./runs.ts";
import { enableWal } from "./wal-mode.ts";

const BUSY_TIMEOUT_MS = 5000;

/** A commit is on the disk when it returns (FULL). */
const SETTINGS = `
  PRAGMA synchronous = FULL;
  PRAGMA foreign_keys = ON;
  PRAGMA trusted_schema = OFF;
`;

type SqliteOptions = {
  readonly path: string;
  readonly logger?: Logger;
  /** Where holders' processes are looked up; default: this machine. */
  readonly machine?: Machine;
  /** How long a write waits for another process's lock. The wait blocks the whole process. */
  readonly busyTimeoutMs?: number;
};

/**
 * Opens the file, or creates it readable by its owner only, and migrates it. Throws `FailureError` if it is newer than
 * this program or not ours. It does not check every page, which takes seconds; check-file.ts does that later.
 */
export function openSqliteStore(options: SqliteOptions): LocalStore {
  const { path, logger = silentLogger, machine = thisMachine, busyTimeoutMs = BUSY_TIMEOUT_MS } = options;
  const database = openDatabase(path, busyTimeoutMs);
  try {
    const schema = attempt("open the store", path, () => prepare(database, logger, busyTimeoutMs));
    logger.info("store opened", { path, schema });
    return storeOn(database, machine);
  } catch (error) {
    database.sqlite.close();
    throw error;
  }
}

/** An empty store without a file, for runbook tests and our own tests. */
export function createMemoryStore({ machine = thisMachine }: Pick<SqliteOptions, "machine"> = {}): LocalStore {
  const database = openDatabase(":memory:", 0);
  database.sqlite.exec(latestSchema() + SETTINGS);
  const store = storeOn(database, machine);
  return { ...store, runs: withReadCache(store.runs) };
}

/**
 * No other process can write to a store in memory, so what was read holds until the next append. On virtual time,
 * drivers repeat the same reads thousands of times.
 */
function withReadCache(runs: RunStore): RunStore {
  const cache = new Map<string, Promise<unknown>>();
  const cached = async <T>(key: string, load: () => Promise<T>): Promise<T> => {
    if (!cache.has(key)) cache.set(key, load());
    return (await cache.get(key)) as T;
  };
  return {
    ...runs,
    read: async (runId, from) => await cached(`${from} ${runId}`, () => runs.read(runId, from)),
    list: async (filter) => await cached(JSON.stringify(filter), () => runs.list(filter)),
    append: async (...given) => {
      // SQLite appends synchronously, so no read can come between these two lines.
      cache.clear();
      await runs.append(...given);
    },
  };
}

function storeOn(database: Database, machine: Machine): LocalStore {
  const notifier = createNotifier();
  return {
    runs: createSqliteRuns(database, notifier),
    locks: createSqliteLocks(database),
    alerts: createSqliteAlerts(database, notifier),
    messages: createSqliteMessages(database),
    records: createSqliteRecords(database),
    pruning: createSqlitePruning(database),
    outbox: createSqliteOutbox(database, notifier),
    inbox: createSqliteInbox(database),
    holders: createSqliteHolders(database, machine),
    identities: createSqliteIdentities(database),
    diagnoses: createSqliteDiagnoses(database),
    timedLock: createSqliteTimedLock(database),
    eraseDeleted: () =>
      attempt("erase deleted text", database.path, () =>
        database.sqlite.exec("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"),
      ),
    close: () => database.sqlite.close(),
  };
}

function openDatabase(path: string, timeout: number): Database {
  return attempt("open the store", path, () => {
    if (path !== ":memory:") ownerOnly(path);
    return { path, sqlite: new DatabaseSync(path, { timeout }) };
  });
}

/** SQLite would create the file world-readable. The -wal and -shm files inherit its mode. */
function ownerOnly(path: string): void {
  try {
    closeSync(openSync(path, "ax", 0o600));
  } catch {
    // The file exists or cannot be created; SQLite then opens it or says why not.
  }
}

function prepare(database: Database, logger: Logger, busyTimeoutMs: number): number {
  const schema = migrateWithCopy(database, logger);
  readEachTable(database);
  enableWal(database, busyTimeoutMs);
  database.sqlite.exec(SETTINGS);
  takeBackupMark(database, RESTORED);
  return schema;
}

/**
 * The previous version cannot open a migrated file. So the file is copied first, and is not migrated if the copy fails.
 */
function migrateWithCopy(database: Database, logger: Logger): number {
  const path = database.sqlite.location() ?? database.path;
  let copy: string | undefined;
  try {
    return migrate(database, undefined, (schema) => {
      const name = freeName(`${path}.schema-${schema}`);
      using target = createPendingFile(name);
      using sqlite = new DatabaseSync(path, { readOnly: true });
      copyDatabase({ path, sqlite }, target);
      target.publish();
      copy = name;
      logger.warn("migrating the store; an older sealwatch can only open the copy", { path, schema, copy });
    });
  } catch (error) {
    // The store is unchanged, and a copy from each further attempt would fill the disk.
    if (copy !== undefined) rmSync(copy);
    throw error;
  }
}

const Table = z.object({ name: z.string() });

/** Reads the first page of every table, so that an overwritten file is refused now, not in the middle of a run. */
function readEachTable({ sqlite }: Database): void {
  // One transaction, because another process may drop the backup mark in between.
  sqlite.exec("BEGIN");
  const tables = sqlite.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all();
  for (const { name } of tables.map((row) => Table.parse(row)))
    sqlite.prepare(`SELECT 1 FROM "${name}" NOT INDEXED LIMIT 1`).get();
  sqlite.exec("COMMIT");
}
