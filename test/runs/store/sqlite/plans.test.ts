import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "@jest/globals";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { GROWING, useEverything } from "../use-everything.ts";
import { temporaryFiles } from "./temporary-file.ts";

const temporaryFile = temporaryFiles();

/** The statements that scan a whole table, and why that is right; the rest of the statement is ignored. */
const SCANS: readonly { readonly plan: string; readonly statement: RegExp; readonly because: string }[] = [
  {
    plan: "SCAN runs",
    statement: /ORDER BY number DESC LIMIT :limit$/u,
    because: "it ends after the newest that were asked for",
  },
  {
    plan: "SCAN alert_groups USING INDEX alert_groups_firing",
    statement: /firing = 1/u,
    because: "this index holds only the groups that fire",
  },
  {
    plan: "SCAN alert_groups",
    statement: /^SELECT body FROM alert_groups ORDER BY/u,
    because: "only the demo asks for every group",
  },
  {
    plan: "SCAN ",
    statement: /^SELECT 1 FROM "\w+" NOT INDEXED LIMIT 1$/u,
    because: "it reads one row of each table when the file is opened",
  },
];

describe("the statements of the SQLite store", () => {
  it("find by an index what they want of a table that only grows, but for these", async () => {
    const path = temporaryFile();
    const statements = await statementsOf(async () => {
      const store = openSqliteStore({ path });
      await useEverything(store);
      store.close();
    });
    const sqlite = new DatabaseSync(path);
    const plansOf = (statement: string): readonly string[] =>
      sqlite
        .prepare(`EXPLAIN QUERY PLAN ${statement}`)
        .all()
        .map(({ detail }) => String(detail));
    const scans = statements.flatMap((statement) =>
      plansOf(statement)
        .filter((plan) => GROWING.some((table) => new RegExp(`^SCAN ${table}\\b`, "u").test(plan)))
        .map((plan) => ({ plan, statement })),
    );
    sqlite.close();
    const isRight = ({ plan, statement }: (typeof scans)[number]): boolean =>
      SCANS.some((known) => plan.startsWith(known.plan) && known.statement.test(statement));
    expect(statements.length).toBeGreaterThan(40);
    expect(scans.filter((scan) => !isRight(scan))).toEqual([]);
    const stale = SCANS.filter(
      (known) => !scans.some(({ plan, statement }) => plan.startsWith(known.plan) && known.statement.test(statement)),
    );
    expect(stale).toEqual([]);
  });
});

/** Gives every statement that is prepared while something goes on, each once, as one line. */
async function statementsOf(work: () => Promise<void>): Promise<readonly string[]> {
  const statements = new Set<string>();
  // oxlint-disable-next-line typescript/unbound-method -- it is called on the database that it was called on
  const { prepare } = DatabaseSync.prototype;
  DatabaseSync.prototype.prepare = function (this: DatabaseSync, ...given) {
    statements.add(given[0].replaceAll(/\s+/gu, " ").trim());
    return prepare.apply(this, given);
  };
  try {
    await work();
  } finally {
    DatabaseSync.prototype.prepare = prepare;
  }
  return [...statements];
}
