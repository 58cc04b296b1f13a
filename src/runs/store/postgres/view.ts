import { createNotifier, type StoreView } from "../store.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase } from "./database.ts";
import { createPostgresAlerts, createPostgresMessages } from "./notifications.ts";
import { readOnlyRecords } from "./records.ts";
import { createPostgresRuns } from "./runs.ts";

/** Changes nothing. Throws if there is no store. */
export async function viewPostgres<T>(options: PostgresOptions, read: (view: StoreView) => Promise<T>): Promise<T> {
  const database = openDatabase(options);
  const parts = { database, instance: "", notifier: createNotifier() };
  try {
    const records = { get: await readOnlyRecords(database) };
    return await read({
      runs: createPostgresRuns(parts),
      alerts: createPostgresAlerts(parts),
      records,
      messages: createPostgresMessages(database),
    });
  } finally {
    await database.close();
  }
}
