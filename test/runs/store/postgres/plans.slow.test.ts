import { expect, it } from "@jest/globals";
import { z } from "zod";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeWith } from "../../../support/real.ts";
import { GROWING, useEverything } from "../use-everything.ts";
import { testServer } from "./test-database.ts";

/** The server logs the plan of every statement, those inside functions too, and reads a table from end to end only where no index helps. */
const SETTINGS = {
  enable_seqscan: "off",
  enable_bitmapscan: "off",
  session_preload_libraries: "auto_explain",
  "auto_explain.log_min_duration": "0",
  "auto_explain.log_nested_statements": "on",
  "auto_explain.log_format": "json",
};

type Node = {
  readonly "Node Type": string;
  readonly "Relation Name"?: string | undefined;
  readonly "Index Name"?: string | undefined;
  readonly "Index Cond"?: string | undefined;
  readonly Plans?: readonly Node[] | undefined;
};
const Node: z.ZodType<Node> = z.object({
  "Node Type": z.string(),
  "Relation Name": z.string().optional(),
  "Index Name": z.string().optional(),
  "Index Cond": z.string().optional(),
  get Plans() {
    return z.array(Node).optional();
  },
});
const Explained = z.object({ "Query Text": z.string(), Plan: Node });

/** What reads a table or an index from one end to the other, and why that is right. */
const SCANS: readonly { readonly by: string; readonly statement: RegExp; readonly because: string }[] = [
  { by: "messages", statement: /CREATE TABLE sealwatch.records/u, because: "a migration, which runs once" },
  { by: "messages_mirrored", statement: /^DELETE/u, because: "it holds only the rows without a channel" },
  { by: "runs_open", statement: /WHERE open/u, because: "this index holds only the open runs" },
  {
    by: "runs_pkey",
    statement: /ORDER BY number DESC LIMIT \$1$/u,
    because: "it ends after the newest that were asked for",
  },
  { by: "alert_groups_firing", statement: /IS DISTINCT FROM/u, because: "this index holds only the groups that fire" },
  { by: "alert_groups", statement: /^SELECT body FROM/u, because: "only the demo asks for every group" },
  { by: "alert_groups", statement: /^SELECT key, body FROM/u, because: "a migration reads every group once" },
];

describeWith(["postgresql"], "the statements of the PostgreSQL store", () => {
  const { server, open } = testServer({ settings: SETTINGS });

  it("find by an index what they want of a table that only grows, but for these", async () => {
    const store = await open();
    await useEverything(store);
    await store.close();
    const last = "SELECT 'the last statement'";
    await server().execute("postgres", last);
    const log = await waitFor("the plans in the log", async () => {
      const text = await server().log();
      return text.includes(last) ? text : undefined;
    });
    const explained = explainedIn(log);
    const scans = explained.flatMap(({ "Query Text": text, Plan }) =>
      scansOf(Plan).map((by) => ({ by, statement: text.replaceAll(/\s+/gu, " ").trim() })),
    );
    const isRight = (scan: (typeof scans)[number]): boolean =>
      SCANS.some(({ by, statement }) => by === scan.by && statement.test(scan.statement));
    expect(explained.length).toBeGreaterThan(40);
    expect(scans.filter((scan) => !isRight(scan))).toEqual([]);
    const stale = SCANS.filter(
      (known) => !scans.some(({ by, statement }) => by === known.by && known.statement.test(statement)),
    );
    expect(stale).toEqual([]);
  });
});

/** Reads the plans of a log, whose lines go on after a tab. */
function explainedIn(log: string): readonly z.infer<typeof Explained>[] {
  return log.split(/\n(?!\t)/u).flatMap((entry) => {
    const json = /plan:\n(?<json>\t\{[^]*)$/u.exec(entry)?.groups?.["json"];
    return json === undefined ? [] : [Explained.parse(JSON.parse(json.replaceAll("\n\t", "\n")))];
  });
}

function scansOf(node: Node): readonly string[] {
  const { "Relation Name": table = "", "Index Name": index = table, "Index Cond": condition, Plans = [] } = node;
  const isScan = GROWING.includes(table) && node["Node Type"].includes("Scan") && condition === undefined;
  return [...(isScan ? [index] : []), ...Plans.flatMap(scansOf)];
}
