import { setTimeout as delay } from "node:timers/promises";
import type { RollingFixture } from "./rolling-fixture.ts";
import { loadRun, findMismatches } from "./truth.ts";

/** What was untrue in Slack, for how many milliseconds, and until when. */
export type Mismatch = { readonly what: string; readonly ms: number; readonly until: number };

/** A watch over everything that Slack says of runs. */
export type TruthWatch = AsyncDisposable & {
  /** What is untrue now. */
  readonly now: () => readonly string[];
  /** Stops watching and returns every mismatch that was seen, the longest first. */
  readonly end: () => Promise<readonly Mismatch[]>;
};

const EVERY_MS = 100;
const RUNS = 100;

/** Begins to compare, again and again, every message with the stored state. */
export function watchTruth({ slack, store }: RollingFixture): TruthWatch {
  const ending = new AbortController();
  const since = new Map<string, number>();
  const over: Mismatch[] = [];
  const poll = async (): Promise<void> => {
    const untruths: string[] = [];
    for (const { id } of await store.runs.list({ limit: RUNS }))
      untruths.push(...findMismatches(await loadRun(store, id), slack.messages()));
    const at = performance.now();
    for (const what of untruths) if (!since.has(what)) since.set(what, at);
    for (const [what, began] of since) {
      if (untruths.includes(what)) continue;
      over.push({ what, ms: at - began, until: Date.now() });
      since.delete(what);
    }
  };
  const watching = (async () => {
    while (!ending.signal.aborted) {
      await poll();
      await delay(EVERY_MS);
    }
  })();
  const stop = async (): Promise<void> => {
    ending.abort();
    await watching;
  };
  return {
    now: () => [...since.keys()],
    end: async () => {
      await stop();
      const at = performance.now();
      const still = [...since].map(([what, began]) => ({
        what: `${what} (to the end)`,
        ms: at - began,
        until: Date.now(),
      }));
      return [...over, ...still].toSorted((left, right) => right.ms - left.ms);
    },
    [Symbol.asyncDispose]: stop,
  };
}
