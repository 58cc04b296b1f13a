import type { Client } from "pg";
import { z } from "zod";
import { backoffMs } from "../../../lib/backoff.ts";
import { wait, type Timers } from "../../../lib/clock.ts";
import type { Logger } from "../../../lib/logger.ts";
import type { Notifier } from "../store.ts";
import type { Database } from "./database.ts";
import { postgresFailure } from "./failure.ts";

/** `instance` identifies our own notifications, which are ignored. */
type ChangeWatchDeps = {
  readonly database: Database;
  readonly instance: string;
  readonly notifier: Notifier;
  readonly timers: Timers;
  readonly logger: Logger;
};

/** Listens for other processes' changes on its own connection, which is opened for the first listener. */
type ChangeWatch = {
  readonly watchRuns: (listener: (runId: string) => void) => () => void;
  readonly watchOutbox: Notifier["watch"];
  readonly close: () => Promise<void>;
};

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 5000;
/** How long a connection may have been dead before we noticed, with a margin. */
const UNNOTICED_MS = 60_000;

/**
 * Runs that may have changed while we were not listening: all open ones, and those written to since, which may have
 * ended.
 */
const MISSED = `
  SELECT number, id FROM sealwatch.runs WHERE open
  UNION SELECT number, id FROM sealwatch.runs WHERE changed_at > now() - $1 * interval '1 millisecond'
  ORDER BY number`;

const Missed = z.object({ id: z.string() });

type Report = (runId: string) => void;

export function createChangeWatch(deps: ChangeWatchDeps): ChangeWatch {
  const listeners = new Set<Report>();
  const closing = new AbortController();
  let running: Promise<void> | undefined;
  const report: Report = (runId) => {
    for (const listener of listeners) listener(runId);
  };
  const begin = (): void => void (running ??= listenForever(deps, report, closing.signal));
  return {
    watchRuns: (listener) => {
      listeners.add(listener);
      begin();
      return () => void listeners.delete(listener);
    },
    watchOutbox: (listener) => {
      begin();
      return deps.notifier.watch(listener);
    },
    close: async () => {
      closing.abort();
      await running;
    },
  };
}

async function listenForever(deps: ChangeWatchDeps, report: Report, closing: AbortSignal): Promise<void> {
  let lostAt = performance.now();
  let isLogged = false;
  for (let failures = 0; !closing.aborted; failures += 1) {
    const client = deps.database.newClient("sealwatch-watch");
    const lost = lossOf(client, closing);
    try {
      await listen(client, deps, report);
      if (isLogged) deps.logger.info("receiving changes from other instances again");
      isLogged = false;
      for (const runId of await readMissed(client, performance.now() - lostAt)) report(runId);
      deps.notifier.notify();
      failures = 0;
      await lost;
      lostAt = performance.now();
    } catch (error) {
      // Logged once for each outage, not for each retry.
      if (!isLogged) logLoss(deps, error);
      isLogged = true;
    }
    await client.end().catch(() => {});
    await wait(backoffMs(failures, FIRST_PAUSE_MS, MAX_PAUSE_MS), deps.timers, closing);
  }
}

/** Every append also writes to the outbox, so a run's notification is one for the outbox too. */
async function listen(client: Client, { instance, notifier }: ChangeWatchDeps, report: Report): Promise<void> {
  client.on("notification", ({ channel, payload = "" }) => {
    const [from, ...runId] = payload.split(" ");
    if (from === instance) return;
    if (channel === "sealwatch_runs") report(runId.join(" "));
    notifier.notify();
  });
  await client.connect();
  await client.query("LISTEN sealwatch_runs; LISTEN sealwatch_outbox");
}

/** Resolves when the connection is lost or we close. Call it before connecting: an unhandled error ends the process. */
async function lossOf(client: Client, closing: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const settle = (): void => resolve();
  client.on("error", settle);
  client.on("end", settle);
  closing.addEventListener("abort", settle);
  await promise;
  closing.removeEventListener("abort", settle);
}

async function readMissed(client: Client, disconnectedMs: number): Promise<readonly string[]> {
  const { rows } = await client.query(MISSED, [Math.round(disconnectedMs + UNNOTICED_MS)]);
  return rows.map((row) => Missed.parse(row).id);
}

function logLoss({ database, logger }: ChangeWatchDeps, error: unknown): void {
  const { message } = postgresFailure({ what: "listen for changes", where: database.where }, error);
  logger.warn("not receiving changes from other instances until the connection is back", { why: message });
}
