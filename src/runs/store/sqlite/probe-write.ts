import { existsSync, realpathSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { dirname } from "node:path";
import { z } from "zod";
import { probeDirectory } from "../../../lib/files/probe-directory.ts";
import { attempt, transact } from "./database.ts";
import { refuseDamaged } from "./migrate.ts";

/** As long as the server waits for another process's lock. */
const BUSY_TIMEOUT_MS = 5000;

const Schema = z.object({ user_version: z.number() });

/**
 * Proves that the server could write to the store, and leaves its content as it is. Throws `FailureError`. A commit
 * alone proves too little, because it can reuse space in the journal of a store whose disk is full.
 */
export async function probeSqliteWrite(path: string): Promise<void> {
  if (!existsSync(path)) return await probeDirectory(nearestExisting(dirname(path)));
  await probeDirectory(dirname(realpathSync(path)));
  using sqlite = attempt("open the store", path, () => new DatabaseSync(path, { timeout: BUSY_TIMEOUT_MS }));
  attempt("check the store", path, () => refuseDamaged({ path, sqlite }));
  transact({ path, sqlite }, "write to the store", () => {
    const { user_version: schema } = Schema.parse(sqlite.prepare("PRAGMA user_version").get());
    sqlite.exec(`PRAGMA user_version = ${schema}`);
  });
}

/** The server creates the folders of the default store. */
function nearestExisting(directory: string): string {
  return existsSync(directory) || dirname(directory) === directory ? directory : nearestExisting(dirname(directory));
}
