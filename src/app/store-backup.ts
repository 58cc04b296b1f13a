import { realpath } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEFAULT_STORE_PATH, isStoreFile, type StoreConfig } from "../config/sections/store.ts";
import { refusal } from "../lib/failure.ts";
import { createPendingFile, markAsBackup, refuseExisting } from "../runs/store/sqlite/backup-file.ts";
import { backUpSqlite, replaceSqlite, unpackBackup } from "../runs/store/sqlite/backup.ts";
import { openStore, prepareStorePath } from "./open-store.ts";
import { postgresOptions, type OpenStoreOptions } from "./postgres-options.ts";

/** Returns the number of runs in the new file. The store may be in use, and is not migrated. Throws `FailureError`. */
export async function backUpStore(config: StoreConfig, file: string, options: OpenStoreOptions): Promise<number> {
  refuseExisting(file);
  using target = createPendingFile(file);
  if (config.postgres === undefined) backUpSqlite(config.path ?? DEFAULT_STORE_PATH, target);
  else {
    const { backUpPostgres } = await import("../runs/store/postgres/backup.ts");
    await backUpPostgres(postgresOptions(config.postgres, options), target.path);
  }
  const runs = markAsBackup(target.path);
  target.publish();
  return runs;
}

/**
 * Makes a backup the store, with its approvals and sessions void. Returns where the SQLite file that it replaced is
 * now. Throws `FailureError`.
 */
export async function restoreStore(
  config: StoreConfig,
  file: string,
  options: OpenStoreOptions,
): Promise<string | undefined> {
  const path = config.postgres === undefined ? await storeFile(config) : join(tmpdir(), "sealwatch-restore");
  using restored = createPendingFile(path);
  unpackBackup(file, restored);
  // Opening a marked file voids its approvals. A plain copy of a store has no mark yet.
  markAsBackup(restored.path);
  await (await openStore({ path: restored.path }, options)).close();
  if (config.postgres === undefined) return replaceSqlite(path, restored);
  const { loadPostgres } = await import("../runs/store/postgres/backup.ts");
  await loadPostgres(postgresOptions(config.postgres, options), restored.path);
  return undefined;
}

/** A link to the store stays a link. */
async function storeFile(config: StoreConfig): Promise<string> {
  const path = await prepareStorePath(config);
  if (!isStoreFile(path)) throw refusal(`cannot restore into ${path}: it is not a path; write the file in store.path`);
  return await realpath(path).catch(() => path);
}
