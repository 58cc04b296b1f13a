/* A backup of PostgreSQL is an SQLite store too. So it needs no pg_dump, and restores into either database. */
import { randomUUID } from "node:crypto";
import type { PoolClient } from "pg";
import { refusal } from "../../../lib/failure.ts";
import type { Row, RowPage } from "../rows.ts";
import { fillSqlite, readSqlite } from "../sqlite/table-copy.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase } from "./database.ts";
import { migrate } from "./migrate.ts";

/** In the order of their foreign keys. Heartbeats and timed locks belong to running processes, and are left out. */
const TABLES = [
  "runs",
  "events",
  "texts",
  "cluster_locks",
  "alert_groups",
  "messages",
  "records",
  "outbox",
  "inbox",
  "identities",
  "diagnoses",
];

/** For each schema of PostgreSQL, that of SQLite with the same tables. */
const SQLITE_SCHEMAS: Readonly<Record<number, number>> = { 1: 4, 2: 5, 3: 6, 4: 7, 5: 8, 6: 9 };

/** Few, because one event or alert group may have megabytes. */
const PAGE_ROWS = 100;

/** Writes one consistent state into the empty file, without blocking or migrating. Throws `FailureError`. */
export async function backUpPostgres(options: PostgresOptions, path: string): Promise<void> {
  const database = openDatabase(options);
  const cannot = (why: string): Error => refusal(`cannot back up ${database.where}: ${why}`);
  try {
    await database.withConnection("back up the store", async (client) => {
      await client.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
      if (!(await hasTable(client, "migrations"))) throw cannot("it holds no store; check store.postgres");
      const { rows } = await client.query("SELECT FROM sealwatch.migrations");
      const schema = SQLITE_SCHEMAS[rows.length];
      if (schema === undefined) throw cannot(`its schema ${rows.length} is unknown; run the version that wrote it`);
      await fillSqlite(path, schema, readPages(client));
      await client.query("COMMIT");
    });
  } finally {
    await database.close();
  }
}

async function hasTable(client: PoolClient, table: string): Promise<boolean> {
  return (await client.query("SELECT WHERE to_regclass($1) IS NOT NULL", [`sealwatch.${table}`])).rows.length > 0;
}

async function* readPages(client: PoolClient): AsyncGenerator<RowPage> {
  for (const table of TABLES) {
    if (!(await hasTable(client, table))) continue;
    await client.query(`DECLARE ${table} CURSOR FOR SELECT * FROM sealwatch.${table}`);
    for (;;) {
      const { rows } = await client.query<Row>(`FETCH ${PAGE_ROWS} FROM ${table}`);
      if (rows.length === 0) break;
      yield { table, rows };
    }
  }
}

const IN_USE = `
  SELECT WHERE EXISTS (SELECT FROM sealwatch.runs)
    OR EXISTS (SELECT FROM sealwatch.holders WHERE beat_at > clock_timestamp() - interval '30 seconds')`;

const CONTINUE_NUMBERS = `
  SELECT setval(pg_get_serial_sequence('sealwatch.runs', 'number'), (SELECT max(number) FROM sealwatch.runs)),
    setval('sealwatch.outbox_revisions', (SELECT max(revision) FROM sealwatch.outbox))`;

/** Loads a store of the current schema in one transaction. It NEVER replaces a run. Throws `FailureError`. */
export async function loadPostgres(options: PostgresOptions, path: string): Promise<void> {
  const database = openDatabase(options);
  try {
    await migrate(database);
    await database.withConnection("restore the store", async (client) => {
      await client.query("BEGIN; LOCK sealwatch.runs, sealwatch.holders");
      if ((await client.query(IN_USE)).rows.length > 0)
        throw refusal(
          `cannot restore into ${database.where}: it has runs or is in use; stop sealwatch, and name an empty database in store.postgres.database`,
        );
      // A server that ran on the empty database may have left rows, which must not win over the backup's.
      await client.query("DELETE FROM sealwatch.records; DELETE FROM sealwatch.identities");
      for (const page of readSqlite(path, TABLES, PAGE_ROWS)) await insert(client, page);
      await client.query(CONTINUE_NUMBERS);
      await client.query("COMMIT");
    });
  } finally {
    await database.close();
  }
}

/** Each table takes the columns that it has. */
async function insert(client: PoolClient, { table, rows }: RowPage): Promise<void> {
  const own = { append_id: randomUUID(), changed_at: "now" };
  const whole = rows.map((row) => ({ ...own, ...row, resolved_at: row["firing"] === 0 ? row["received_at"] : null }));
  const text = `
    INSERT INTO sealwatch.${table} OVERRIDING SYSTEM VALUE
    SELECT * FROM json_populate_recordset(NULL::sealwatch.${table}, $1) ON CONFLICT DO NOTHING`;
  await client.query(text, [JSON.stringify(whole)]);
}
