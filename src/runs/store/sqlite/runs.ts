import type { StatementSync } from "node:sqlite";
import { z } from "zod";
import { LockLostError } from "../../../lib/timed-lock.ts";
import { ConcurrencyError } from "../../engine/concurrency-error.ts";
import type { RunFilter, RunStore } from "../../runner/ports.ts";
import {
  CHAIN_START,
  expand,
  extendChain,
  firstBreak,
  readEvent,
  sha256,
  sharedParts,
  shorten,
  writeEvent,
  type ChainEntry,
  type ChainHead,
} from "../chain.ts";
import {
  appendCondition,
  columnsOf,
  EntryRow,
  LISTED_COLUMNS,
  ListedRunRow,
  runSubject,
  SUMMARY_COLUMNS,
} from "../rows.ts";
import type { Notifier } from "../store.ts";
import { attempt, transact, type Database } from "./database.ts";
import { prepareNote } from "./notifications.ts";

const Head = z.object({ version: z.number(), head: z.string() }).default({ version: 0, head: CHAIN_START });
const Shared = z.object({ text: z.string() }).optional();

/**
 * Each append is one durable transaction that also writes to the outbox. SQLite does not report other processes'
 * writes, so `watch` never calls back.
 */
export function createSqliteRuns(database: Database, notifier: Notifier): RunStore {
  const { path, sqlite } = database;
  const sql = prepareStatements(database);
  const note = prepareNote(database);
  const readHead = (runId: string): ChainHead => Head.parse(sql.head.get(runId));
  const list = prepareList(database);
  const { partOf, storePart } = prepareParts(database);
  const readEntries = (runId: string, from = 1): ChainEntry[] =>
    sql.entries.all(runId, from).map((row) => {
      const entry = EntryRow.parse(row);
      return { ...entry, text: expand(entry.text, partOf) };
    });
  return {
    async append(runId, condition, events, summary) {
      const { expected, hold } = appendCondition(condition);
      const texts = events.map(writeEvent);
      const parts = sharedParts(events);
      const lastEvent = events.at(-1);
      const closes = events.some((event) => event.type === "RunFinished");
      transact(database, `append to run ${runId}`, () => {
        const held = readHead(runId);
        if (held.version !== expected) throw new ConcurrencyError(runId, expected, held.version);
        if (hold !== undefined && sql.timedLock.get(hold.name, hold.epoch) === undefined) throw new LockLostError(hold);
        const entries = extendChain(runId, held, texts);
        const last = entries.at(-1);
        if (last === undefined || lastEvent === undefined) return;
        const open = closes ? 0 : 1;
        sql.saveRun.run({ id: runId, open, version: last.sequence, head: last.hash, ...columnsOf(summary) });
        for (const { sequence, text, hash } of entries)
          sql.insertEvent.run(runId, sequence, shorten(text, parts, storePart), hash);
        if (closes) sql.giveBackLocks.run(runId);
        note(runSubject(runId), lastEvent.at);
      });
      if (lastEvent !== undefined) notifier.notify();
    },
    async read(runId, from) {
      const entries = attempt(`read run ${runId}`, path, () => readEntries(runId, from));
      return entries.map((entry) => readEvent(runId, entry, path));
    },
    list: async (filter) => attempt("list runs", path, () => list(filter)).map((row) => ListedRunRow.parse(row)),
    async verify(runId) {
      return attempt(`verify run ${runId}`, path, () => {
        // Use one read transaction, because an append between the two reads would look like a broken hash chain.
        sqlite.exec("BEGIN");
        try {
          return firstBreak(runId, readEntries(runId), readHead(runId));
        } finally {
          sqlite.exec("COMMIT");
        }
      });
    },
    watch: () => () => {},
  };
}

function prepareStatements({ sqlite }: Database) {
  return {
    head: sqlite.prepare("SELECT version, head FROM runs WHERE id = ?"),
    entries: sqlite.prepare(
      "SELECT sequence, text, hash FROM events WHERE run_id = ? AND sequence >= ? ORDER BY sequence",
    ),
    // A finished run stays finished, whatever is appended to it.
    saveRun: sqlite.prepare(
      `INSERT INTO runs (id, open, version, head, ${SUMMARY_COLUMNS.join(", ")})
       VALUES (:id, :open, :version, :head, ${SUMMARY_COLUMNS.map((column) => `:${column}`).join(", ")})
       ON CONFLICT (id) DO UPDATE SET open = min(open, excluded.open), version = excluded.version, head = excluded.head,
       ${SUMMARY_COLUMNS.map((column) => `${column} = excluded.${column}`).join(", ")}`,
    ),
    insertEvent: sqlite.prepare("INSERT INTO events (run_id, sequence, text, hash) VALUES (?, ?, ?, ?)"),
    timedLock: sqlite.prepare("SELECT 1 FROM walk_locks WHERE name = ? AND epoch = ?"),
    giveBackLocks: sqlite.prepare("DELETE FROM cluster_locks WHERE run_id = ?"),
  };
}

/** For the parts that events share (`sharedParts`). */
function prepareParts({ sqlite }: Database) {
  const read = sqlite.prepare("SELECT text FROM texts WHERE digest = ?");
  const save = sqlite.prepare("INSERT INTO texts (digest, text) VALUES (?, ?) ON CONFLICT DO NOTHING");
  return {
    partOf: (digest: string): string | undefined => Shared.parse(read.get(digest))?.text,
    storePart: (text: string): string => {
      const digest = sha256(text);
      save.run(digest, text);
      return digest;
    },
  };
}

/** Prepares one statement for each combination of filters, on first use: the driver lists the open runs every 2 s. */
function prepareList({ sqlite }: Database) {
  const statements = new Map<string, StatementSync>();
  return ({ limit, ...filter }: RunFilter) => {
    const { where, values } = whereOf(filter);
    const statement =
      statements.get(where) ??
      sqlite.prepare(`SELECT ${LISTED_COLUMNS} FROM runs ${where} ORDER BY number DESC LIMIT :limit`);
    statements.set(where, statement);
    return statement.all({ ...values, limit });
  };
}

/** Names only the given filters, so that SQLite can use their indexes. */
function whereOf({ open, cluster, runbook }: Omit<RunFilter, "limit">) {
  const filters = { open: open === undefined ? undefined : Number(open), cluster, runbook };
  const given = Object.entries(filters).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const conditions = given.map(([name]) => `${name} = :${name}`).join(" AND ");
  return { where: conditions === "" ? "" : `WHERE ${conditions}`, values: Object.fromEntries(given) };
}
