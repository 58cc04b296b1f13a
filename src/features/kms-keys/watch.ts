import type { Timers } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { LogFacts, Logger } from "../../lib/logger.ts";
import { createPeriodicTask } from "../../lib/periodic-task.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";
import type { Key, Provider } from "./key.ts";
import { failuresOf, readKey, type KeyReading } from "./read.ts";
import { reportOn } from "./report.ts";

/** Reads one key of one cluster periodically, independently of scrapes. */
export type KeyWatch = {
  readonly cluster: string;
  readonly key: string;
  readonly provider: Provider;
  /** The last read only: after a failure the state is unknown, not as it was. Empty until the first has finished. */
  readonly reading: () => KeyReading;
  readonly report: () => KeyReport;
  /** All that went wrong in that read. */
  readonly failures: () => readonly Failure[];
  /** Starts the first read; a second call does nothing. */
  readonly start: () => void;
  readonly stop: () => void;
};

type WatchOptions = {
  readonly cluster: string;
  readonly key: Key;
  /** From the end of one read to the start of the next. */
  readonly refreshMs: number;
  readonly timers: Timers;
  readonly logger: Logger;
};

const TIMEOUT_MS = 30_000;

/** Longest pause after a failure, so that a long `refresh` does not turn a hiccup into SealwatchCollectorFailing. */
const RETRY_MS = 60_000;

export function createKeyWatch({ cluster, key, refreshMs, timers, logger }: WatchOptions): KeyWatch {
  const facts = { vault_cluster: cluster, key: key.name, provider: key.provider };
  let reading: KeyReading = {};

  const reads = createPeriodicTask(async (signal) => {
    const next = await readKey(key, { timers, signal, timeoutMs: TIMEOUT_MS });
    if (signal.aborted) return refreshMs;
    logFailure(reading, next, logger, facts);
    logState(reading, next, logger, facts);
    reading = next;
    return failuresOf(next).some(({ retryable }) => retryable) ? Math.min(refreshMs, RETRY_MS) : refreshMs;
  }, timers);
  return {
    cluster,
    key: key.name,
    provider: key.provider,
    reading: () => reading,
    report: () => reportOn(key, reading),
    failures: () => failuresOf(reading),
    start: reads.start,
    stop: () => void reads.stop(),
  };
}

/** A failure is logged once, however long it lasts. */
function logFailure(before: KeyReading, now: KeyReading, logger: Logger, facts: LogFacts): void {
  const [[earlier], [failure]] = [failuresOf(before), failuresOf(now)];
  const isRead = now.description !== undefined;
  if (failure === undefined) {
    if (earlier !== undefined) logger.info("a KMS key can be read again", facts);
  } else if (failure.reason !== earlier?.reason || isRead !== (before.description !== undefined)) {
    const message = isRead ? "cannot check all of a KMS key" : "cannot read the state of a KMS key";
    logger.warn(message, { ...facts, reason: failure.reason, cause: failure.message });
  }
}

function logState(before: KeyReading, now: KeyReading, logger: Logger, facts: LogFacts): void {
  const [was, state] = [before.description?.state, now.description?.state];
  if (state === undefined || state === "unknown" || state === was) return;
  if (state !== "enabled") logger.warn("a KMS key cannot be used", { ...facts, state });
  else if (was !== undefined) logger.info("a KMS key is enabled again", facts);
}
