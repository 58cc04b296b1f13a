import { cacheAge, stopwatch, type Timestamp } from "../../lib/clock.ts";
import { refusal, toFailure } from "../../lib/failure.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { ClientCanary } from "../../vault/cluster.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";

/** The last try of a canary. `failures` counts consecutive failures. */
export type CanaryResult = {
  readonly name: string;
  /** The path at which the canary failed, or else its last path. */
  readonly path: string;
  readonly at: Timestamp;
  readonly tookMs: number;
  readonly failure?: string;
  readonly failures: number;
};

const DEADLINE_SHARE = 0.55;

/** The shorter interval that applies while a failure needs confirming, or while a run waits for the failure to end. */
const SOON_MS = 2000;

/** The share of an interval by which a scrape may be early. */
const JITTER = 0.1;

/** The canaries of `clusters[].clients`. They are not tried without a leader, because another problem reports that. */
export const canaries = defineFact<readonly CanaryResult[]>({
  policy: [],
  read: async (reads, before) => {
    const configured = reads.cluster.clients?.canaries ?? [];
    if (configured.length > 0) await reads.active();
    const lastOf = ({ name }: ClientCanary) => before?.value.find((each) => each.name === name);
    return await Promise.all(configured.map(async (canary) => await tryIfDue(reads, canary, lastOf(canary))));
  },
  isFirst: (results) => results.some(({ failures }) => failures === 1) && results.every(({ failures }) => failures < 2),
});

async function tryIfDue(reads: FactReads, canary: ClientCanary, last: CanaryResult | undefined): Promise<CanaryResult> {
  const { clock, observation, isFresh } = reads;
  const failures = last?.failures ?? 0;
  const everyMs = failures === 1 || (failures > 1 && isFresh === true) ? SOON_MS : canary.intervalMs;
  if (last !== undefined && cacheAge(last.at, observation.at) < everyMs * (1 - JITTER)) return last;
  if (canary.request === undefined) {
    if (last !== undefined && cacheAge(last.at, observation.at) < 2 * canary.intervalMs) return last;
    throw refusal(`cannot try the canary ${canary.name}: this command does not log in; add --login`);
  }
  const { signal, timeoutMs } = callBudget(reads, DEADLINE_SHARE);
  const elapsed = stopwatch(clock);
  const { path, error } = await canary.request({
    timeoutMs,
    signal: AbortSignal.any([signal, timeoutSignal(timeoutMs)]),
  });
  const tried = { name: canary.name, path, at: observation.at, tookMs: elapsed() };
  return error === undefined
    ? { ...tried, failures: 0 }
    : { ...tried, failure: toFailure(error).message, failures: failures + 1 };
}
