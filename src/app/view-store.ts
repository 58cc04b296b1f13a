import { DEFAULT_STORE_PATH, type StoreConfig } from "../config/sections/store.ts";
import { FailureError } from "../lib/failure.ts";
import type { StoredClusters, StoreView } from "../runs/store/store.ts";
import { postgresOptions, type OpenStoreOptions } from "./postgres-options.ts";

/** Calls `read` with a read-only view of the store. Undefined if there is no store. */
export type ViewStore = <T>(read: (store: StoreView) => Promise<T>) => Promise<T | undefined>;

/** For commands that only read: it neither creates nor migrates the store, and keeps nothing open. */
export function viewUnopened(config: StoreConfig, options: OpenStoreOptions): ViewStore {
  return async (readCleaned) => {
    const { cleaningGet } = await import("./clean-store.ts");
    const read = async (view: StoreView) =>
      await readCleaned({ ...view, records: { get: cleaningGet(view.records.get) } });
    if (config.postgres === undefined) {
      const { viewSqlite } = await import("../runs/store/sqlite/view.ts");
      return await viewSqlite(config.path ?? DEFAULT_STORE_PATH, read);
    }
    const { viewPostgres } = await import("../runs/store/postgres/view.ts");
    return await viewPostgres(postgresOptions(config.postgres, options), read);
  };
}

export function lateStore(): FailureError {
  const message = "cannot read the store: sealwatch's store has not answered in time; try again";
  return new FailureError({ reason: "timeout", retryable: true, message });
}

/** Reads what the store knows about clusters, without creating or changing it. Throws if it is missing or outdated. */
export async function peekStore(
  config: StoreConfig,
  clusters: readonly string[],
  options: OpenStoreOptions,
): Promise<StoredClusters> {
  if (config.postgres === undefined) {
    const { peekSqlite } = await import("../runs/store/sqlite/clusters.ts");
    return await peekSqlite(config.path ?? DEFAULT_STORE_PATH, clusters);
  }
  const { peekPostgres } = await import("../runs/store/postgres/clusters.ts");
  return await peekPostgres(postgresOptions(config.postgres, options));
}
