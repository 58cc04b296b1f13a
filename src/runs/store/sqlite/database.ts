import { existsSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { FailureError, type FailureReason } from "../../../lib/failure.ts";

/** `path` is for error messages. */
export type Database = { readonly path: string; readonly sqlite: DatabaseSync };

/** Writers do not block readers; this covers the moments in which the file is being opened or restored. */
const READ_BUSY_TIMEOUT_MS = 200;

/** Without a running server, even a reader would create the -wal and -shm files, unless it opens the file as immutable. */
export function openReadOnly(path: string): DatabaseSync {
  const location = existsSync(`${path}-wal`) ? path : `${pathToFileURL(path).href}?immutable=1`;
  return new DatabaseSync(location, { readOnly: true, timeout: READ_BUSY_TIMEOUT_MS });
}

export function hasTable(sqlite: DatabaseSync, name: string): boolean {
  return sqlite.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?").get(name) !== undefined;
}

/** Primary result codes (https://www.sqlite.org/rescode.html) that an operator can act on. */
const EXPLANATIONS: ReadonlyMap<
  number,
  { readonly reason: FailureReason; readonly why: string; readonly advice: string }
> = new Map([
  [5, { reason: "timeout", why: "another process keeps it locked", advice: "end that process or wait for it" }],
  [8, { reason: "denied", why: "it is read-only", advice: "make the file and its directory writable for sealwatch" }],
  [10, { reason: "server-error", why: "the disk failed", advice: "look at the kernel's log and the volume" }],
  [11, { reason: "invalid-answer", why: "it is corrupt", advice: "restore a backup with sealwatch store restore" }],
  [13, { reason: "server-error", why: "the disk is full", advice: "make room on the volume" }],
  [
    14,
    {
      reason: "denied",
      why: "it cannot be opened",
      advice: "create its directory and make both writable for sealwatch",
    },
  ],
  [
    26,
    {
      reason: "invalid-answer",
      why: "it is not an SQLite database",
      advice: "check store.path in the configuration",
    },
  ],
]);

/** Turns SQLite's errors into `FailureError`s that say what was tried and what to do. */
export function attempt<T>(what: string, path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!Error.isError(error) || !("errcode" in error) || typeof error.errcode !== "number") throw error;
    const primary = error.errcode & 0xff;
    const { reason, why, advice } = EXPLANATIONS.get(primary) ?? {
      reason: "server-error" as const,
      why: error.message,
      advice: "look this message up in SQLite's documentation",
    };
    const message = `cannot ${what} in ${path}: ${why} (SQLite code ${primary}); ${advice}`;
    throw new FailureError({ reason, message, retryable: primary === 5 }, { cause: error });
  }
}

/** Takes the write lock at the start, so that what `work` reads still holds when it writes. Rolls back if it throws. */
export function transact<T>(database: Database, what: string, work: () => T): T {
  return attempt(what, database.path, () => {
    database.sqlite.exec("BEGIN IMMEDIATE");
    try {
      const result = work();
      database.sqlite.exec("COMMIT");
      return result;
    } catch (error) {
      // Some errors (a full disk) have rolled back already.
      if (database.sqlite.isTransaction) database.sqlite.exec("ROLLBACK");
      throw error;
    }
  });
}
