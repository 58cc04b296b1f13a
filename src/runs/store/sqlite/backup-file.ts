import { randomUUID } from "node:crypto";
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { errorCode, refusal } from "../../../lib/failure.ts";
import { attempt, hasTable, transact, type Database } from "./database.ts";

/** A file that gets its name only when it is complete. Disposing it before that removes it. */
export type PendingFile = Disposable & { readonly path: string; readonly publish: () => void };

/** The file is empty, and only its owner may read it. `publish` NEVER replaces another. Throws `FailureError`. */
export function createPendingFile(file: string): PendingFile {
  const path = `${file}.${randomUUID()}.tmp`;
  const remove = (): void => {
    for (const ending of ["", "-journal", "-wal", "-shm"]) rmSync(`${path}${ending}`, { force: true });
  };
  try {
    closeSync(openSync(path, "wx", 0o600));
  } catch (error) {
    throw refusal(`cannot write ${file}: its folder is missing, full or read-only (${errorCode(error)}); correct that`);
  }
  process.on("exit", remove);
  return {
    path,
    publish: () => {
      flush(path);
      refuseExisting(file);
      renameSync(path, file);
      flush(dirname(file));
    },
    [Symbol.dispose]: () => {
      process.off("exit", remove);
      remove();
    },
  };
}

export function refuseExisting(file: string): void {
  if (existsSync(file)) throw refusal(`cannot write ${file}: it exists, and is never overwritten; name another file`);
}

function flush(path: string): void {
  const descriptor = openSync(path, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** `STEM.bak`, or `STEM.2.bak` and so on if that is taken. */
export function freeName(stem: string): string {
  let name = `${stem}.bak`;
  for (let number = 2; existsSync(name); number++) name = `${stem}.${number}.bak`;
  return name;
}

/** Copies one consistent state, with what is still in the -wal file, and does not block a writer. */
export function copyDatabase({ path, sqlite }: Database, target: PendingFile): void {
  attempt("copy the store", path, () => sqlite.prepare("VACUUM INTO ?").run(target.path));
}

/** A backup has this empty table, so that it is recognised however it is put in place. */
const MARK = "backup_mark";

/** Also drops what belongs to the processes that were running. Returns the number of runs. */
export function markAsBackup(path: string): number {
  return attempt("write the backup", path, () => {
    using sqlite = new DatabaseSync(path);
    sqlite.exec(`CREATE TABLE IF NOT EXISTS ${MARK} (unused); DELETE FROM holders`);
    return Number(sqlite.prepare("SELECT count(*) AS runs FROM runs").get()?.["runs"]);
  });
}

/** Exchanges the mark for a record, if this store is a backup that is opened for the first time. */
export function takeBackupMark(database: Database, record: { readonly key: string; readonly value: string }): void {
  const { sqlite } = database;
  if (!hasTable(sqlite, MARK)) return;
  transact(database, "restore the store", () => {
    // Read again under the lock: another process may have taken the mark and acted on the record.
    if (!hasTable(sqlite, MARK)) return;
    sqlite.prepare("REPLACE INTO records (key, value) VALUES (:key, :value)").run(record);
    sqlite.exec(`DROP TABLE ${MARK}`);
  });
}
