import { AsyncLocalStorage } from "node:async_hooks";
import type { Clock, Timestamp } from "../lib/clock.ts";
import type { CallEnd, ObserveCall, ObservedCall } from "../vault/observe-transport.ts";
import type { CollectorOutcome } from "./collector.ts";

export type CollectorResult = Omit<CollectorOutcome, "families">;

/** Everything about one scrape except its metrics. */
export type ProbeRecord = {
  /** Counts from 1 at each start of the program. */
  readonly id: number;
  readonly target: string;
  readonly module: string;
  readonly startedAt: Timestamp;
  readonly durationMs: number;
  readonly timeoutMs: number;
  readonly results: readonly CollectorResult[];
  readonly calls: readonly RecordedCall[];
};

/** Keeps the last scrapes, and failed ones longer: the scrape that caused an alert is seldom the last. */
export type ProbeHistory = {
  readonly add: (probe: Omit<ProbeRecord, "id">) => ProbeRecord;
  readonly get: (id: number) => ProbeRecord | undefined;
  /** Newest first. */
  readonly list: () => readonly ProbeRecord[];
};

/** How many of the latest scrapes are kept, and how many older ones that failed. */
type HistorySize = { readonly last: number; readonly failed: number };

export function createProbeHistory({ last, failed }: HistorySize = { last: 50, failed: 25 }): ProbeHistory {
  let recent: readonly ProbeRecord[] = [];
  let olderFailures: readonly ProbeRecord[] = [];
  let count = 0;
  const list = (): readonly ProbeRecord[] => [...recent, ...olderFailures];
  return {
    add: (probe) => {
      const record = { id: ++count, ...probe };
      const all = [record, ...recent];
      recent = all.slice(0, last);
      olderFailures = [...all.slice(last).filter((left) => !succeeded(left)), ...olderFailures].slice(0, failed);
      return record;
    },
    get: (id) => list().find((record) => record.id === id),
    list,
  };
}

export function succeeded({ results }: Pick<ProbeRecord, "results">): boolean {
  return results.every(({ failure }) => failure === undefined);
}

/** One call of a scrape and how it ended. It holds no body, header or token. */
export type RecordedCall = ObservedCall & {
  /** Since the scrape's start. */
  readonly afterMs: number;
  /** Undefined if the call had not ended. */
  readonly durationMs: number | undefined;
  readonly end: CallEnd | undefined;
};

type Recording<T> = { readonly result: T; readonly calls: readonly RecordedCall[] };

/** Attributes each call to its scrape, even when scrapes run concurrently. */
export type CallRecorder = {
  /** For the transports. A call outside of `record` is ignored. */
  readonly observe: ObserveCall;
  /** Runs a function and returns the calls that it made until it settled. */
  readonly record: <T>(work: () => Promise<T>) => Promise<Recording<T>>;
};

/** Limits the recorded calls of one scrape, which normally makes a few for each node. */
const MAX_CALLS = 1000;

type Log = { readonly startedAt: number; readonly calls: CallEntry[] };
type CallEntry = ObservedCall & { readonly afterMs: number; durationMs?: number; end?: CallEnd };

/** Uses `AsyncLocalStorage`, so that collectors need not pass anything along. */
export function createCallRecorder(clock: Clock): CallRecorder {
  const current = new AsyncLocalStorage<Log>();
  return {
    observe: (call) => {
      const log = current.getStore();
      if (log === undefined || log.calls.length >= MAX_CALLS) return () => {};
      const noted: CallEntry = { ...call, afterMs: clock.now() - log.startedAt };
      log.calls.push(noted);
      return (end) => {
        noted.durationMs = clock.now() - log.startedAt - noted.afterMs;
        noted.end = end;
      };
    },
    record: async (work) => {
      const log: Log = { startedAt: clock.now(), calls: [] };
      const result = await current.run(log, work);
      return { result, calls: log.calls.map(({ durationMs, end, ...call }) => ({ ...call, durationMs, end })) };
    },
  };
}
