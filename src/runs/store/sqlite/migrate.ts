import { DatabaseSync } from "node:sqlite";
import { z } from "zod";
import { FailureError } from "../../../lib/failure.ts";
import { programFile } from "../../../lib/package/files.ts";
import { readMigrations, type Migration } from "../read-migrations.ts";
import { alertGroupId } from "../rows.ts";
import { cannotOpen } from "../store.ts";
import { transact, type Database } from "./database.ts";

/** "SEAL" in ASCII: distinguishes our files from other SQLite databases. */
const APPLICATION_ID = 0x5345414c;
const FOLDER = programFile("runs/store/sqlite/migrations/");

const Header = z.object({ application_id: z.number(), user_version: z.number(), tables: z.number() });

export function sqliteMigrations(): readonly Migration[] {
  return readMigrations(FOLDER);
}

/**
 * Migrates the file and returns its schema's number. Refuses files of other programs and of newer versions.
 * `beforeChange` is called for an existing store, with its schema, while no other connection can write.
 */
export function migrate(
  database: Database,
  migrations: readonly Migration[] = sqliteMigrations(),
  beforeChange: (schema: number) => void = () => {},
): number {
  const latest = migrations.length;
  refuseIncompatible(database, latest);
  const { user_version: held, tables } = readHeader(database);
  if (held === latest) return latest;
  if (tables > 0) refuseDamaged(database);
  // Used by migration 7.
  database.sqlite.function("alert_id", { deterministic: true }, (key) => alertGroupId(String(key)));
  transact(database, "update the schema", () => {
    // Read again under the lock: another process may have migrated in the meantime.
    const current = readHeader(database).user_version;
    if (current > 0 && current < latest) beforeChange(current);
    for (const { sql } of migrations.slice(current)) database.sqlite.exec(sql);
    database.sqlite.exec(`PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = ${latest}`);
  });
  return latest;
}

let schemaSql: string | undefined;

/**
 * The SQL that creates in one go what all migrations together create. A runbook test opens thousands of stores, and
 * migrating each of them would take five times as long.
 */
export function latestSchema(): string {
  if (schemaSql !== undefined) return schemaSql;
  const sqlite = new DatabaseSync(":memory:");
  migrate({ path: ":memory:", sqlite });
  const rows = sqlite.prepare("SELECT sql FROM sqlite_schema WHERE name NOT LIKE 'sqlite%' ORDER BY rowid").all();
  sqlite.close();
  return (schemaSql = rows.map(({ sql }) => `${String(sql)};`).join("\n"));
}

const Check = z.object({ quick_check: z.string() });

/** A damaged file is left untouched, because migrating would write into it. */
export function refuseDamaged(database: Database): void {
  const { quick_check: result } = Check.parse(database.sqlite.prepare("PRAGMA quick_check(1)").get());
  if (result === "ok") return;
  const message = `cannot open the store in ${database.path}: it is corrupt (${result}); restore a backup with sealwatch store restore`;
  throw new FailureError({ reason: "invalid-answer", message, retryable: false });
}

/** Throws `FailureError` for a file of another program or a newer version. Only reads. */
export function refuseIncompatible(database: Database, latest = sqliteMigrations().length): void {
  const { application_id: application, user_version: version, tables } = readHeader(database);
  if (application !== APPLICATION_ID && tables > 0)
    throw cannotOpen(database.path, "it belongs to another application", "check store.path in the configuration");
  if (version > latest)
    throw cannotOpen(
      database.path,
      `its schema ${version} is newer than this sealwatch knows (${latest})`,
      "run the version that wrote it, or a later one",
    );
}

function readHeader({ sqlite }: Database): z.infer<typeof Header> {
  return Header.parse(
    sqlite
      .prepare(
        "SELECT application_id, user_version, (SELECT count(*) FROM sqlite_schema) AS tables FROM pragma_application_id, pragma_user_version",
      )
      .get(),
  );
}
