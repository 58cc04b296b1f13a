import { DatabaseSync } from "node:sqlite";
import { parseJson } from "../../../lib/json.ts";
import { alertGroupId, type Row, type RowPage } from "../rows.ts";
import { transact } from "./database.ts";
import { migrate, sqliteMigrations } from "./migrate.ts";

/** Makes an empty file a store of this schema, with the rows of another database. Columns that it lacks are dropped. */
export async function fillSqlite(path: string, schema: number, pages: AsyncIterable<RowPage>): Promise<void> {
  using sqlite = new DatabaseSync(path);
  const database = { path, sqlite };
  // The file is flushed once, when it is published.
  sqlite.exec("PRAGMA synchronous = OFF");
  migrate(database, sqliteMigrations().slice(0, schema));
  for await (const { table, rows } of pages) {
    const described = sqlite.prepare("SELECT name FROM pragma_table_info(?)").all(table);
    const columns = described.map(({ name }) => String(name));
    const insert = sqlite.prepare(`INSERT INTO ${table} VALUES (${columns.map(() => "?").join(", ")})`);
    transact(database, "write the backup", () => {
      for (const row of table === "alert_groups" ? rows.map(withLookupColumns) : rows)
        insert.run(
          ...columns.map((name) => (typeof row[name] === "boolean" ? Number(row[name]) : (row[name] ?? null))),
        );
    });
  }
}

function withLookupColumns(row: Row): Row {
  const { status } = Object(parseJson(String(row["body"]))) as { readonly status?: unknown };
  return { ...row, id: alertGroupId(String(row["key"])), firing: status !== "resolved" };
}

/** Runs come in the order in which they began. */
export function* readSqlite(path: string, tables: readonly string[], pageRows: number): Generator<RowPage> {
  using sqlite = new DatabaseSync(path);
  for (const table of tables) {
    const rows: Row[] = [];
    const select = sqlite.prepare(`SELECT * FROM ${table} ORDER BY 1`);
    for (const row of select.iterate()) if (rows.push(row as Row) === pageRows) yield { table, rows: rows.splice(0) };
    if (rows.length > 0) yield { table, rows };
  }
}
