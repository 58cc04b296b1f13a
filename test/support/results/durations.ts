import { tierOf } from "../tiers.ts";
import { DURATIONS, readCommitted } from "./commit.ts";
import { readLocalRecords, type FileRecord } from "./records.ts";

/** Seconds by test file. */
export type Durations = Readonly<Record<string, number>>;

/** Assumed for a file without a recorded duration. */
const DEFAULT_SECONDS = { unit: 1, core: 15, slow: 120, soak: 1200 } as const;

export function expectedSeconds(durations: Durations, file: string): number {
  return durations[file] ?? DEFAULT_SECONDS[tierOf(file)];
}

/** Read from the commit, so that all shards agree even if a run rewrites the file between them. */
export function committedDurations(root: string): Durations {
  return JSON.parse(readCommitted(root, DURATIONS) ?? "{}") as Durations;
}

/** This machine's own durations, or else the committed ones. The saved records can be older than both. */
export function knownDurations(root: string, oneProduct: boolean): Durations {
  return { ...committedDurations(root), ...recordedDurations(readLocalRecords(root), oneProduct) };
}

/**
 * Returns the duration of each file's latest pass, at any commit. With `oneProduct`, passes on one product take
 * precedence. Otherwise complete passes do.
 */
export function recordedDurations(records: readonly FileRecord[], oneProduct: boolean): Durations {
  const scopes = oneProduct ? ["complete", "one-product"] : ["one-product", "complete"];
  const passes = scopes.flatMap((wanted) =>
    records.filter(({ status, scope }) => status === "passed" && scope === wanted),
  );
  return Object.fromEntries(passes.map(({ file, seconds }) => [file, seconds]));
}

/** Gives each item in turn to the bin with the least work. The bins are most even if the longest items come first. */
export function distribute<Item>(
  items: readonly Item[],
  count: number,
  secondsOf: (item: Item) => number,
): readonly { items: Item[]; seconds: number }[] {
  const bins = Array.from({ length: count }, () => ({ items: [] as Item[], seconds: 0 }));
  for (const item of items) {
    const bin = bins.reduce((least, other) => (other.seconds < least.seconds ? other : least));
    bin.items.push(item);
    bin.seconds += secondsOf(item);
  }
  return bins;
}

type RemainingFile = { readonly file: string; readonly workers: number; readonly elapsedSeconds: number };

/** Files with the same number of workers run side by side, and those groups one after another. */
export function remainingSeconds(files: readonly RemainingFile[], durations: Durations): number {
  const secondsOf = ({ file, elapsedSeconds }: RemainingFile) =>
    Math.max(0, expectedSeconds(durations, file) - elapsedSeconds);
  return [...Map.groupBy(files, ({ workers }) => workers)]
    .map(([workers, group]) => Math.max(...distribute(group, workers, secondsOf).map(({ seconds }) => seconds)))
    .reduce((sum, seconds) => sum + seconds, 0);
}

export function formatRemaining(files: readonly RemainingFile[], durations: Durations): string {
  const minutes = Math.max(1, Math.ceil(remainingSeconds(files, durations) / 60));
  const unknown = files.filter(({ file }) => tierOf(file) !== "unit" && !(file in durations)).length;
  return `${files.length} file(s) left, about ${minutes} min${unknown === 0 ? "" : ` (a guess for ${unknown} without a recorded duration)`}`;
}
