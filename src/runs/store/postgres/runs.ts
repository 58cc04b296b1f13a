import { randomUUID } from "node:crypto";
import { z } from "zod";
import { ConcurrencyError } from "../../engine/concurrency-error.ts";
import type { RunEvent } from "../../engine/events.ts";
import type { RunFilter, RunStore, RunSummary } from "../../runner/ports.ts";
import { CHAIN_START, firstBreak, readEvent, sharedParts, writeEvent } from "../chain.ts";
import { columnsOf, EntryRow, LISTED_COLUMNS, ListedRunRow, SUMMARY_COLUMNS } from "../rows.ts";
import type { Statement } from "./database.ts";
import type { PostgresOutboxDeps } from "./notifications.ts";

const Appended = z.object({ appended: z.boolean(), version: z.number() });
const Head = z.object({ version: z.number().nullable(), head: z.string().nullable() });

/** Each append writes to the outbox in the same transaction. */
export function createPostgresRuns({ database, instance, notifier }: PostgresOutboxDeps): Omit<RunStore, "watch"> {
  const { where } = database;
  return {
    async append(runId, expected, events, summary) {
      const statement = appendStatement({ runId, expected, events, summary, instance });
      const [row] = await database.execute({ what: `append to run ${runId}`, again: "settle" }, statement);
      const { appended, version } = Appended.parse(row);
      if (!appended) throw new ConcurrencyError(runId, expected, version);
      if (events.length > 0) notifier.notify();
    },
    async read(runId, from = 1) {
      const rows = await database.execute(
        { what: `read run ${runId}`, again: "once" },
        { text: READ, values: [runId, from] },
      );
      return rows.map((row) => readEvent(runId, EntryRow.parse(row), where));
    },
    async list(filter) {
      const rows = await database.execute({ what: "list runs", again: "once" }, listStatement(filter));
      return rows.map((row) => ListedRunRow.parse(row));
    },
    async verify(runId) {
      const rows = await database.execute(
        { what: `verify run ${runId}`, again: "once" },
        { text: VERIFY, values: [runId] },
      );
      const { version, head } = Head.parse(rows[0]);
      // A run without events gives one row whose event columns are null.
      const entries = rows.flatMap((row) => EntryRow.safeParse(row).data ?? []);
      return firstBreak(runId, entries, { version: version ?? 0, head: head ?? CHAIN_START });
    },
  };
}

const READ = `
  SELECT sequence, sealwatch.whole(text) AS text, hash FROM sealwatch.events WHERE run_id = $1 AND sequence >= $2 ORDER BY sequence`;

/** One statement for the run's row and its events: an append between two reads would look like a break. */
const VERIFY = `
  SELECT r.version, r.head, e.sequence, sealwatch.whole(e.text) AS text, e.hash
  FROM (SELECT $1::text AS id) AS asked
  LEFT JOIN sealwatch.runs AS r ON r.id = asked.id
  LEFT JOIN sealwatch.events AS e ON e.run_id = asked.id
  ORDER BY e.sequence`;

type Append = {
  readonly runId: string;
  readonly expected: number;
  readonly events: readonly RunEvent[];
  readonly summary: RunSummary;
  readonly instance: string;
};

/** Safe to retry: its random id lets the database recognize an append that it has already made. */
function appendStatement({ runId, expected, events, summary, instance }: Append): Statement {
  const closes = events.some((event) => event.type === "RunFinished");
  const named = [runId, expected, randomUUID(), instance, events.map(writeEvent), closes];
  const columns = columnsOf(summary);
  const summed = SUMMARY_COLUMNS.map((column) => columns[column]);
  return {
    text: `SELECT appended, version FROM sealwatch.append(${PLACEHOLDERS})`,
    values: [...named, ...summed, events.at(-1)?.at, sharedParts(events)],
  };
}

const PLACEHOLDERS = Array.from({ length: 8 + SUMMARY_COLUMNS.length }, (_, index) => `$${index + 1}`).join(", ");

function listStatement({ limit, open, cluster, runbook }: RunFilter): Statement {
  const given = Object.entries({ open, cluster, runbook }).filter(([, value]) => value !== undefined);
  const conditions = given.map(([name], index) => `${name} = $${index + 2}`).join(" AND ");
  return {
    text: `SELECT ${LISTED_COLUMNS} FROM sealwatch.runs ${conditions === "" ? "" : `WHERE ${conditions}`} ORDER BY number DESC LIMIT $1`,
    values: [limit, ...given.map(([, value]) => value)],
  };
}
