import { randomBytes, randomUUID } from "node:crypto";
import type { PoolClient } from "pg";
import { z } from "zod";
import { cannotOpen } from "../store.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase } from "./database.ts";
import { beginMigration } from "./migrate.ts";

/** Too much for the free space in a table's pages, so that the server has to extend a file. */
const PROBE_BYTES = 256 * 1024;

const VersionRow = z.object({ version: z.string() });
const Tables = z.array(z.object({ name: z.string() }));

const FORBIDDEN_TABLES = `
  SELECT relname AS name FROM pg_class
  WHERE relnamespace = to_regnamespace('sealwatch') AND relkind = 'r' AND relname <> 'migrations' AND EXISTS (
    SELECT FROM unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege
    WHERE NOT has_table_privilege(pg_class.oid, privilege)
  )
  ORDER BY relname`;

/**
 * Proves that the server could open the store and write to it, and leaves its content as it is. Describes the database
 * with its version. Throws `FailureError`.
 */
export async function probePostgresWrite(options: PostgresOptions): Promise<string> {
  const database = openDatabase(options);
  try {
    return await database.withConnection("write to the store", async (client) => {
      const { rows } = await client.query("SELECT current_setting('server_version') AS version");
      const isCurrent = await beginMigration(client, database.where);
      await (isCurrent ? writeRecord(client, database.where) : writeTable(client));
      return `${database.where}, version ${VersionRow.parse(rows[0]).version.split(" ")[0]}`;
    });
  } finally {
    await database.close();
  }
}

/** Commits, because only a commit waits for synchronous standbys. */
async function writeRecord(client: PoolClient, where: string): Promise<void> {
  const names = Tables.parse((await client.query(FORBIDDEN_TABLES)).rows).map(({ name }) => name);
  if (names.length > 0)
    throw cannotOpen(where, `this user may not read and write ${names.join(", ")}`, "let it own the schema's tables");
  const key = `probe/${randomUUID()}`;
  await client.query("INSERT INTO sealwatch.records (key, value) VALUES ($1, $2)", [key, filler()]);
  await client.query("DELETE FROM sealwatch.records WHERE key = $1", [key]);
  await client.query("COMMIT");
}

/** The server will have to create tables. The real migrations would lock out the replicas that are running. */
async function writeTable(client: PoolClient): Promise<void> {
  await client.query("CREATE TABLE sealwatch.probe (value TEXT)");
  await client.query("INSERT INTO sealwatch.probe VALUES ($1)", [filler()]);
  await client.query("ROLLBACK");
}

function filler(): string {
  return randomBytes(PROBE_BYTES).toString("base64");
}
