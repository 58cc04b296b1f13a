import { constants } from "node:fs";
import { access, mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { DEFAULT_STORE_PATH, isStoreFile, type Postgres, type StoreConfig } from "../config/sections/store.ts";
import { errorCode, toFailure } from "../lib/failure.ts";
import { recognizeSqlite } from "../runs/store/sqlite/clusters.ts";
import { openSqliteStore } from "../runs/store/sqlite/open.ts";
import { RESTORED, type Store } from "../runs/store/store.ts";
import { postgresOptions, type OpenStoreOptions } from "./postgres-options.ts";
import { systemClock } from "./system.ts";

/** Opens the SQLite file or the PostgreSQL database, whose driver is loaded only if needed. Throws `FailureError`. */
export async function openStore(config: StoreConfig, options: OpenStoreOptions): Promise<Store> {
  const store = await connect(config, options);
  try {
    if ((await store.records.get(RESTORED.key)) === RESTORED.value) {
      await (await import("./settle-restore.ts")).settleRestore(store, systemClock.now());
      options.logger.warn("the store was restored from a backup; open approvals are void, and everyone is signed out");
    }
    return store;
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

/** Returns the database's version and changes nothing. Throws `FailureError` if it is unreachable. */
export async function probePostgres(config: Postgres, options: OpenStoreOptions): Promise<string> {
  const { askVersion } = await import("../runs/store/postgres/open.ts");
  return await askVersion(postgresOptions(config, options));
}

/** `denied` applies to this user only; `new` means that opening the store would create the file. */
type StoreFileState =
  | { readonly state: "there" | "new" }
  | { readonly state: "denied" | "unusable"; readonly why: string; readonly fix: string };

/** Checks the store's file, and its folder because SQLite writes its journal there. Creates and changes nothing. */
export async function probeStoreFile({
  path = DEFAULT_STORE_PATH,
  isDefault = false,
}: StoreConfig): Promise<StoreFileState> {
  if (!isStoreFile(path)) return { state: "there" };
  const file = await whyNot(path, constants.R_OK | constants.W_OK);
  const folder = await whyNot(dirname(path), constants.W_OK | constants.X_OK);
  if (file !== undefined && file !== "ENOENT") {
    const fix = "correct its owner or mode, or store.path in the configuration";
    return { state: stateOf(file), why: `${path} cannot be written (${file})`, fix };
  }
  if (folder !== undefined && !(isDefault && folder === "ENOENT")) {
    const fix = "create it or correct its owner, or set store.path in the configuration";
    return { state: stateOf(folder), why: `the directory ${dirname(path)} cannot be written (${folder})`, fix };
  }
  if (file === "ENOENT") return { state: "new" };
  try {
    recognizeSqlite(path);
    return { state: "there" };
  } catch (error) {
    return { state: "unusable", why: toFailure(error).message, fix: "no run can be started or approved until then" };
  }
}

function stateOf(code: string): "denied" | "unusable" {
  return code === "EACCES" ? "denied" : "unusable";
}

async function whyNot(path: string, mode: number): Promise<string | undefined> {
  return await access(path, mode).then(
    () => undefined,
    (error: unknown) => errorCode(error) ?? "unknown error",
  );
}
