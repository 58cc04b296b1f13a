import { z } from "zod";
import { ReadBaseline, StoredBaseline, WINDOW_MINUTES } from "./read-baseline.ts";
import type { RequestTally } from "./request-tally.ts";

export type Measure = "requests" | "leases" | "reads" | "failures" | "denials";
export type Caller = { [measure in Measure]?: RequestTally } & { baseline?: ReadBaseline | undefined };
export type RankedCaller = { readonly tally: RequestTally; readonly count: number };

export const StoredBaselines = z.array(z.tuple([z.string(), StoredBaseline]));
type StoredBaselines = z.infer<typeof StoredBaselines>;

const MAX_CALLERS = 2000;
const KEPT_READERS = 1000;
const KEPT_BUSIEST = 500;

/**
 * A bounded set of callers, by "sample and hold": a full table ignores new callers until `advance` frees a quarter of
 * it. A busy caller is then among the first to come, and stays.
 */
export class CallerTable {
  #callers = new Map<string, Caller>();

  admit(name: string): Caller | undefined {
    const known = this.#callers.get(name);
    if (known !== undefined || this.#callers.size >= MAX_CALLERS) return known;
    return this.#callers.getOrInsert(name, {});
  }

  advance(minute: number, watchedMs: number): void {
    for (const { baseline } of this.#callers.values()) if (baseline !== undefined) baseline.watchedMs += watchedMs;
    if (this.#callers.size < MAX_CALLERS) return;
    const all = [...this.#callers];
    this.#callers = new Map([
      ...highest(all, KEPT_READERS, ([, { baseline }]) => (baseline === undefined ? 0 : 1 + baseline.peak)),
      ...highest(all, KEPT_BUSIEST, ([, { requests }]) => requests?.minutes.sum(minute, WINDOW_MINUTES) ?? 0),
    ]);
  }

  /** The ten with the highest counts in so many minutes up to this one. */
  top(measure: Measure, minute: number, minutes: number): readonly RankedCaller[] {
    const all = [...this.#callers.values()].flatMap(({ [measure]: tally }) =>
      tally === undefined ? [] : { tally, count: tally.minutes.sum(minute, minutes) },
    );
    return highest(all, 10, ({ count }) => count);
  }

  /** Adds what other processes have learned, and returns the whole. */
  mergeBaselines(stored: StoredBaselines, minute: number): StoredBaselines {
    for (const [name, baseline] of stored) {
      const caller = this.#callers.getOrInsert(name, {});
      (caller.baseline ??= new ReadBaseline()).merge(baseline);
    }
    for (const caller of this.#callers.values()) {
      caller.baseline?.learn(caller.reads?.minutes, minute);
      if (caller.baseline?.isExpired(caller.reads?.minutes, minute) === true) caller.baseline = undefined;
    }
    this.advance(minute, 0);
    return [...this.#callers].flatMap(([name, { baseline }]) => (baseline ? [[name, baseline.stored()]] : []));
  }
}

function highest<T>(items: readonly T[], limit: number, scoreOf: (item: T) => number): readonly T[] {
  return items
    .map((item) => ({ item, score: scoreOf(item) }))
    .filter(({ score }) => score > 0)
    .sort((left, right) => right.score - left.score)
    .slice(0, limit)
    .map(({ item }) => item);
}
