import type { PoolClient } from "pg";
import { z } from "zod";
import type { FailureError } from "../../../lib/failure.ts";
import { silentLogger, type Logger } from "../../../lib/logger.ts";
import { programFile } from "../../../lib/package/files.ts";
import { readMigrations, type Migration } from "../read-migrations.ts";
import { cannotOpen } from "../store.ts";
import type { Database } from "./database.ts";

const FOLDER = programFile("runs/store/postgres/migrations/");
/** "SEAL" in ASCII. Makes replicas that start together migrate one after the other. */
const ADVISORY_LOCK = 0x5345414c;

const Header = z.object({
  encoding: z.string(),
  has_schema: z.boolean(),
  relations: z.coerce.number(),
  is_ours: z.boolean(),
});
const Applied = z.array(z.object({ number: z.number(), name: z.string() }));

/**
 * Migrates the schema `sealwatch` in one transaction, which other replicas wait for, and returns its number. Refuses a
 * schema that is newer or belongs to another program.
 */
export async function migrate(
  database: Database,
  migrations: readonly Migration[] = readMigrations(FOLDER),
  logger: Logger = silentLogger,
): Promise<number> {
  await database.withConnection("open the store", async (client) => {
    await apply(client, migrations, database.where, logger);
    await client.query("COMMIT");
  });
  return migrations.length;
}

/**
 * Does what `migrate` does before its first migration, and leaves the transaction open. Returns whether the schema is
 * the latest.
 */
export async function beginMigration(client: PoolClient, where: string): Promise<boolean> {
  const migrations = readMigrations(FOLDER);
  return (await begin(client, migrations, where)).length === migrations.length;
}

async function begin(
  client: PoolClient,
  migrations: readonly Migration[],
  where: string,
): Promise<z.infer<typeof Applied>> {
  // Migrating, or waiting for another replica to do so, may take longer than the usual limit.
  await client.query("BEGIN; SET LOCAL statement_timeout = '60s'");
  await client.query("SELECT pg_advisory_xact_lock($1)", [ADVISORY_LOCK]);
  const applied = await readApplied(client, where);
  refuseIncompatible(applied, migrations, where);
  return applied;
}

async function apply(
  client: PoolClient,
  migrations: readonly Migration[],
  where: string,
  logger: Logger,
): Promise<void> {
  const applied = await begin(client, migrations, where);
  if (applied.length > 0 && applied.length < migrations.length)
    logger.warn("migrating the store; an older sealwatch cannot open it afterwards", { where, schema: applied.length });
  for (const { number, name, sql } of migrations.slice(applied.length)) {
    await client.query(sql);
    await client.query("INSERT INTO sealwatch.migrations (number, name) VALUES ($1, $2)", [number, name]);
  }
}

async function readApplied(client: PoolClient, where: string): Promise<z.infer<typeof Applied>> {
  const { rows } = await client.query(READ_HEADER);
  const header = Header.parse(rows[0]);
  if (header.encoding !== "UTF8")
    throw cannotOpen(where, `its encoding is ${header.encoding}`, "make the database with ENCODING 'UTF8'");
  if (header.is_ours)
    return Applied.parse((await client.query("SELECT number, name FROM sealwatch.migrations ORDER BY number")).rows);
  if (header.relations > 0) throw incompatibleSchemaError(where);
  if (!header.has_schema) await client.query("CREATE SCHEMA sealwatch");
  await client.query(CREATE_MIGRATIONS);
  return [];
}

const READ_HEADER = `
  SELECT
    current_setting('server_encoding') AS encoding,
    to_regnamespace('sealwatch') IS NOT NULL AS has_schema,
    (SELECT count(*) FROM pg_class WHERE relnamespace = to_regnamespace('sealwatch')) AS relations,
    (
      SELECT count(*) = 2 FROM information_schema.columns
      WHERE table_schema = 'sealwatch' AND table_name = 'migrations' AND column_name IN ('number', 'name')
    ) AS is_ours`;

const CREATE_MIGRATIONS = `
  CREATE TABLE sealwatch.migrations (
    number     INTEGER     PRIMARY KEY,
    name       TEXT        NOT NULL,
    applied_at TIMESTAMPTZ NOT NULL DEFAULT clock_timestamp()
  )`;

function refuseIncompatible(applied: z.infer<typeof Applied>, migrations: readonly Migration[], where: string): void {
  if (applied.length > migrations.length)
    throw cannotOpen(
      where,
      `its schema ${applied.length} is newer than this sealwatch knows (${migrations.length})`,
      "run the version that wrote it, or a later one",
    );
  if (applied.some(({ name }, index) => name !== migrations[index]?.name)) throw incompatibleSchemaError(where);
}

function incompatibleSchemaError(where: string): FailureError {
  return cannotOpen(
    where,
    "its schema sealwatch belongs to another application",
    "make a database for sealwatch alone, and name it in store.postgres.database",
  );
}
