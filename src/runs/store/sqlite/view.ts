import { statSync } from "node:fs";
import { createNotifier, type StoreView } from "../store.ts";
import { attempt, openReadOnly } from "./database.ts";
import { createSqliteAlerts, createSqliteMessages } from "./notifications.ts";
import { peekSqliteRecords } from "./records.ts";
import { createSqliteRuns } from "./runs.ts";

/** Creates and changes no file. Undefined if there is no store. */
export async function viewSqlite<T>(path: string, read: (view: StoreView) => Promise<T>): Promise<T | undefined> {
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  using sqlite = attempt("open the store", path, () => openReadOnly(path));
  const [database, notifier] = [{ path, sqlite }, createNotifier()];
  return await read({
    runs: attempt("read the runs", path, () => createSqliteRuns(database, notifier)),
    alerts: { firing: async () => await createSqliteAlerts(database, notifier).firing() },
    messages: { get: async (key) => await createSqliteMessages(database).get(key) },
    records: { get: async (key) => await peekSqliteRecords(path, async (get) => await get(key)) },
  });
}
