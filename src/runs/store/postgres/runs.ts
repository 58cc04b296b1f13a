import { randomUUID } from "node:crypto";
import { z } from "zod";
import { LockLostError, type LockHold } from "../../../lib/timed-lock.ts";
import { ConcurrencyError } from "../../engine/concurrency-error.ts";
import type { RunEvent } from "../../engine/events.ts";
import type { RunFilter, RunStore, RunSummary } from "../../runner/ports.ts";
import { CHAIN_START, firstBreak, readEvent, sharedParts, writeEvent } from "../chain.ts";
import { appendCondition, columnsOf, EntryRow, LISTED_COLUMNS, ListedRunRow, SUMMARY_COLUMNS } from "../rows.ts";
import type { Statement } from "./database.ts";
import type { PostgresOutboxDeps } from "./notifications.ts";

const Appended = z.object({ appended: z.boolean(), version: z.number() });
const Head = z.object({ version: z.number().nullable(), head: z.string().nullable() });

/** Each append writes to the outbox in the same transaction. */
export function createPostgresRuns({ database, instance, notifier }: PostgresOutboxDeps): Omit<RunStore, "watch"> {
  const { where } = database;
  return {
    async append(runId, condition, events, summary) {
      const { expected, hold } = appendCondition(condition);
      const statement = appendStatement({ runId, expected, events, summary, instance, hold });
      const [row] = await database.execute({ what: `append to run ${runId}`, again: "settle" }, statement);
      if (hold !== undefined && row === undefined) throw new LockLostError(hold);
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

/**
 * Reads the run's row and its events in one statement. An append between two reads would look like a broken hash chain.
 */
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
  readonly hold: LockHold | undefined;
};

/** Safe to retry: its random id lets the database recognize an append that it has already made. */
function appendStatement({ runId, expected, events, summary, instance, hold }: Append): Statement {
  const closes = events.some((event) => event.type === "RunFinished");
  const named = [runId, expected, randomUUID(), instance, events.map(writeEvent), closes];
  const columns = columnsOf(summary);
  const summed = SUMMARY_COLUMNS.map((column) => columns[column]);
  const values = [...named, ...summed, events.at(-1)?.at, sharedParts(events)];
  return hold === undefined
    ? { text: APPEND, values }
    : { text: APPEND_UNDER_LOCK, values: [...values, hold.name, hold.epoch] };
}

const PARAMETERS = 8 + SUMMARY_COLUMNS.length;
const PLACEHOLDERS = Array.from({ length: PARAMETERS }, (_, index) => `$${index + 1}`).join(", ");
const APPEND = `SELECT appended, version FROM sealwatch.append(${PLACEHOLDERS})`;

/**
 * `FOR SHARE` makes the lock's next holder wait for the commit. A run that exists passes without the lock, so that a
 * retry still recognizes its own append.
 */
const APPEND_UNDER_LOCK = `${APPEND}
  WHERE EXISTS (SELECT FROM sealwatch.walk_locks WHERE name = $${PARAMETERS + 1} AND epoch = $${PARAMETERS + 2} FOR SHARE)
     OR EXISTS (SELECT FROM sealwatch.runs WHERE id = $1)`;

function listStatement({ limit, open, cluster, runbook }: RunFilter): Statement {
  const given = Object.entries({ open, cluster, runbook }).filter(([, value]) => value !== undefined);
  const conditions = given.map(([name], index) => `${name} = $${index + 2}`).join(" AND ");
  return {
    text: `SELECT ${LISTED_COLUMNS} FROM sealwatch.runs ${conditions === "" ? "" : `WHERE ${conditions}`} ORDER BY number DESC LIMIT $1`,
    values: [limit, ...given.map(([, value]) => value)],
  };
}
