import { toFailure } from "../../../lib/failure.ts";
import { attempt, transact, type Database } from "./database.ts";

/**
 * In WAL mode readers never wait for the writer. SQLite changes the mode from within a read, where it ignores the busy
 * timeout and fails at once if another process writes. An empty transaction does wait for that process.
 */
export function enableWal(database: Database, busyTimeoutMs: number): void {
  const deadline = performance.now() + busyTimeoutMs;
  for (;;) {
    try {
      attempt("open the store", database.path, () => database.sqlite.exec("PRAGMA journal_mode = WAL"));
      return;
    } catch (error) {
      if (!toFailure(error).retryable || performance.now() >= deadline) throw error;
    }
    transact(database, "open the store", () => {});
  }
}
