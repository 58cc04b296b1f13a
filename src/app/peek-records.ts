import { DEFAULT_STORE_PATH, type StoreConfig } from "../config/sections/store.ts";
import { silentLogger } from "../lib/logger.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import { postgresOptions, type OpenStoreOptions } from "./postgres-options.ts";

/** For commands that only read: it neither creates nor migrates the store. Throws if the store cannot be read. */
export async function peekRecords<T>(
  store: StoreConfig,
  env: OpenStoreOptions["env"],
  read: (get: RecordStore["get"]) => Promise<T>,
): Promise<T> {
  if (store.postgres === undefined) {
    const { peekSqliteRecords } = await import("../runs/store/sqlite/records.ts");
    return await peekSqliteRecords(store.path ?? DEFAULT_STORE_PATH, read);
  }
  const { peekPostgresRecords } = await import("../runs/store/postgres/records.ts");
  return await peekPostgresRecords(postgresOptions(store.postgres, { env, logger: silentLogger }), read);
}
