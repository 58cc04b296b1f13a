import type { RecordStore } from "../../runner/ports.ts";
import { keysFrom, readRecords } from "../rows.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase, type Database } from "./database.ts";

const PUT = "INSERT INTO sealwatch.records (key, value) VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2";
const LIST = "SELECT key, value FROM sealwatch.records WHERE key >= $1 AND key < $2 ORDER BY key";

/** Completes the move that migration 6 began. */
const DROP_MIRRORED = `
  DELETE FROM sealwatch.messages WHERE channel = '' AND sealwatch.is_record(key) AND NOT sealwatch.has_older_replica()`;

const READING = { what: "read records", again: "once" } as const;

export async function openPostgresRecords(database: Database): Promise<RecordStore> {
  // A standby refuses this, and must still open for reading.
  await database.execute({ what: "open the store", again: "once" }, { text: DROP_MIRRORED }).catch(() => undefined);
  return {
    get: getFrom(database, "sealwatch.records"),
    put: async (key, value) => {
      await database.execute({ what: "store a record", again: "once" }, { text: PUT, values: [key, value] });
    },
    list: async (prefix) =>
      readRecords(await database.execute(READING, { text: LIST, values: [prefix, keysFrom(prefix).end] })),
  };
}

/** Changes nothing, so it also reads a store that is not migrated yet. Throws if there is none. */
export async function peekPostgresRecords<T>(
  options: PostgresOptions,
  read: (get: RecordStore["get"]) => Promise<T>,
): Promise<T> {
  const database = openDatabase(options);
  try {
    return await read(await readOnlyRecords(database));
  } finally {
    await database.close();
  }
}

export async function readOnlyRecords(database: Database): Promise<RecordStore["get"]> {
  const found = await database.execute(READING, { text: "SELECT WHERE to_regclass('sealwatch.records') IS NOT NULL" });
  const table = found.length > 0 ? "sealwatch.records" : "(SELECT key, digest AS value FROM sealwatch.messages)";
  return getFrom(database, table);
}

function getFrom(database: Database, table: string): RecordStore["get"] {
  const text = `SELECT key, value FROM ${table} AS held WHERE key = $1`;
  return async (key) => readRecords(await database.execute(READING, { text, values: [key] })).get(key);
}
