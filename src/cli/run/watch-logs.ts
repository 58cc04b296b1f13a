import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import type { Timers } from "../../lib/clock.ts";
import { createPeriodicTask } from "../../lib/periodic-task.ts";
import { logTopicsOf } from "../../runs/screen/own-quotes.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import { fingerprintOf } from "../../server-log/message.ts";
import type { ClusterAccess } from "./run-access.ts";

const POLL_MS = 10_000;

/** In these a run waits for a person or a node. */
const WAITING_PHASES: ReadonlySet<string> = new Set(["manual", "asking", "waiting", "held", "stuck"]);

export type LogWatch = {
  /** Takes the run's new state, and returns the quotes that it has not returned before. */
  readonly update: (run: AnyRun) => readonly LogQuote[];
  readonly stop: () => Promise<void>;
};

/** Reads what the nodes' logs say while a run waits. It polls in the background, so a node that hangs delays no prompt. */
export function watchLogs(clusters: ClusterAccess, timers: Timers, onNewQuote: () => void): LogWatch {
  const seen = new Set<string>();
  const pending: LogQuote[] = [];
  let cluster: string | undefined;
  let topics: readonly string[] = [];
  const task = createPeriodicTask(async (signal) => {
    const quotes = cluster === undefined ? undefined : await clusters.logQuotes(cluster, topics, signal);
    for (const quote of quotes ?? []) {
      const key = `${quote.node} ${fingerprintOf(quote.text)}`;
      if (!seen.has(key)) pending.push(quote);
      seen.add(key);
    }
    if (pending.length > 0) onNewQuote();
    return POLL_MS;
  }, timers);
  return {
    update: (run) => {
      const isWaiting = run.status === "open" && WAITING_PHASES.has(run.phase.name);
      cluster = isWaiting && clusters.mayHaveLogs(run.cluster) ? run.cluster : undefined;
      topics = logTopicsOf(run);
      if (cluster !== undefined) task.start();
      return run.status === "open" ? pending.splice(0) : [];
    },
    stop: task.stop,
  };
}
