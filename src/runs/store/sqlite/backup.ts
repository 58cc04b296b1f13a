import { chownSync, existsSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { refusal, toFailure } from "../../../lib/failure.ts";
import { copyDatabase, freeName, type PendingFile } from "./backup-file.ts";
import { attempt, hasTable, openReadOnly } from "./database.ts";
import { migrate, refuseDamaged, refuseIncompatible } from "./migrate.ts";

/** Copies a store that may be in use, in the schema that it has. Throws `FailureError`. */
export function backUpSqlite(path: string, target: PendingFile): void {
  if (!existsSync(path))
    throw refusal(`cannot back up ${path}: there is no such store; use the server's configuration and user`);
  attempt("back up the store", path, () => {
    // Not `openReadOnly`, which takes no lock on an idle file: a server may start during the copy.
    using sqlite = new DatabaseSync(path, { timeout: 5000 });
    refuseIncompatible({ path, sqlite });
    refuseDamaged({ path, sqlite });
    copyDatabase({ path, sqlite }, target);
  });
}

/** Checks a backup, and copies it in the current schema. The backup does not change. Throws `FailureError`. */
export function unpackBackup(path: string, target: PendingFile): void {
  const unusable = (why: string): Error =>
    refusal(`cannot restore ${path}: ${why}; name a file that \`sealwatch store backup\` wrote`);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw unusable("there is no such file");
  try {
    attempt("read the backup", path, () => {
      using sqlite = openReadOnly(path);
      if (!hasTable(sqlite, "events")) throw unusable("it holds no store");
      refuseIncompatible({ path, sqlite });
      refuseDamaged({ path, sqlite });
      copyDatabase({ path, sqlite }, target);
    });
  } catch (error) {
    throw toFailure(error).reason === "invalid-answer" ? unusable("it is corrupt, compressed or no store") : error;
  }
  using sqlite = new DatabaseSync(target.path);
  migrate({ path: target.path, sqlite });
}

/** Replaces the store with the file. Returns the new name of the store that was there: it is NEVER deleted. */
export function replaceSqlite(path: string, restored: PendingFile): string | undefined {
  if (existsSync(path)) refuseInUse(path);
  const { uid, gid } = statSync(existsSync(path) ? path : dirname(path));
  // Restored by root, the file would be unreadable for the service.
  if (process.getuid?.() === 0) chownSync(restored.path, uid, gid);
  const former = freeName(`${path}.before-restore`);
  // A -wal file that stayed would be replayed into the restored store.
  for (const ending of ["", "-wal"]) if (existsSync(path + ending)) renameSync(path + ending, former + ending);
  rmSync(`${path}-shm`, { force: true });
  restored.publish();
  return existsSync(former) ? former : undefined;
}

/** Each process that has the store open holds a shared lock on it. Damage is no obstacle to a restore. */
function refuseInUse(path: string): void {
  try {
    attempt("lock the store", path, () => {
      using sqlite = new DatabaseSync(path);
      sqlite.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT");
    });
  } catch (error) {
    const { reason } = toFailure(error);
    if (reason === "timeout") throw refusal(`cannot restore into ${path}: it is in use; stop sealwatch first`);
    if (reason !== "invalid-answer") throw error;
  }
}
