import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { DEFAULT_STORE_PATH, isStoreFile, type StoreConfig } from "../config/sections/store.ts";
import { refusal } from "../lib/failure.ts";
import { startOptimizing } from "../lib/package/optimizer.ts";
import { openSqliteStore } from "../runs/store/sqlite/open.ts";
import { probeFile, type StoreFileState } from "../runs/store/sqlite/probe-file.ts";
import { probeSqliteWrite } from "../runs/store/sqlite/probe-write.ts";
import { RESTORED, type Store } from "../runs/store/store.ts";
import { postgresOptions, type OpenStoreOptions } from "./postgres-options.ts";
import { systemClock } from "./system.ts";

/** Opens the SQLite file or the PostgreSQL database, whose driver is loaded only if needed. Throws `FailureError`. */
export async function openStore(config: StoreConfig, options: OpenStoreOptions): Promise<Store> {
  // What needs a store, such as following an audit log, must be fast from its first second.
  startOptimizing();
  const store = await connect(config, options);
  try {
    if ((await store.records.get(RESTORED.key)) === RESTORED.value) {
      await (await import("../runs/store/settle-restore.ts")).settleRestore(store, systemClock.now());
      options.logger.warn("the store was restored from a backup; open approvals are void, and everyone is signed out");
    }
    const { cleaningGet } = await import("./clean-store.ts");
    return { ...store, records: { ...store.records, get: cleaningGet(store.records.get) } };
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** The SQLite file's path. Creates the folder of a default one; if that fails, writing the file says why. */
export async function prepareStorePath({ path = DEFAULT_STORE_PATH, isDefault }: StoreConfig): Promise<string> {
  if (isDefault === true) await mkdir(dirname(path), { recursive: true, mode: 0o700 }).catch(() => undefined);
  return path;
}

async function connect(config: StoreConfig, options: OpenStoreOptions): Promise<Store> {
  if (config.postgres === undefined)
    return openSqliteStore({ path: await prepareStorePath(config), logger: options.logger });
  const { openPostgresStore } = await import("../runs/store/postgres/open.ts");
  return await openPostgresStore(postgresOptions(config.postgres, options));
}

/** Makes a real write that leaves the store's content as it is, and describes the store. Throws `FailureError`. */
export async function probeStoreWrite(config: StoreConfig, options: OpenStoreOptions): Promise<string> {
  if (config.postgres !== undefined) {
    const { probePostgresWrite } = await import("../runs/store/postgres/probe-write.ts");
    return await probePostgresWrite(postgresOptions(config.postgres, options));
  }
  const { path = DEFAULT_STORE_PATH } = config;
  const found = await probeStoreFile(config);
  if ("why" in found) throw refusal(`${found.why}; ${found.fix}`);
  if (isStoreFile(path)) await probeSqliteWrite(path);
  return found.state === "there" ? path : `${path} (will be created at the first start)`;
}

/** Creates and changes nothing. */
export async function probeStoreFile({
  path = DEFAULT_STORE_PATH,
  isDefault = false,
}: StoreConfig): Promise<StoreFileState> {
  return isStoreFile(path) ? await probeFile(path, isDefault) : { state: "there" };
}
