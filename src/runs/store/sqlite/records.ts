import type { RecordStore } from "../../runner/ports.ts";
import { keysFrom, readRecords } from "../rows.ts";
import { attempt, hasTable, openReadOnly, type Database } from "./database.ts";

export function createSqliteRecords(database: Database): RecordStore {
  const { path, sqlite } = database;
  const put = sqlite.prepare("REPLACE INTO records (key, value) VALUES (?, ?)");
  const list = sqlite.prepare("SELECT key, value FROM records WHERE key >= :prefix AND key < :end ORDER BY key");
  return {
    get: prepareGet(database, "records"),
    put: async (key, value) => void attempt("store a record", path, () => put.run(key, value)),
    list: async (prefix) => readRecords(attempt("list records", path, () => list.all(keysFrom(prefix)))),
  };
}

/** Creates and changes no file, so it also reads a store that is not migrated yet. Throws if there is none. */
export async function peekSqliteRecords<T>(path: string, read: (get: RecordStore["get"]) => Promise<T>): Promise<T> {
  using sqlite = openReadOnly(path);
  const table = hasTable(sqlite, "records") ? "records" : "(SELECT key, digest AS value FROM messages)";
  return await read(prepareGet({ path, sqlite }, table));
}

function prepareGet({ path, sqlite }: Database, table: string): RecordStore["get"] {
  const get = sqlite.prepare(`SELECT key, value FROM ${table} WHERE key = ?`);
  return async (key) => readRecords(attempt("read a record", path, () => get.all(key))).get(key);
}
