/** The results of one side of a comparison: the milliseconds of each round, and the peak memory of its process. */
export type Measured = { readonly rounds: readonly number[]; readonly rssMb: number };

/** A comparison of ours with the floor: the least that anybody could do for the same result. */
export type Comparison = {
  readonly what: string;
  /** The highest allowed ratio of our time to the floor's. If undefined, the ratio is only reported. */
  readonly target?: number;
  readonly floor: Measured;
  readonly ours: Measured;
};

/**
 * A row of the table that `npm run bench` shows. It has both sides of a comparison from the same run, and the target.
 */
export type Row = {
  readonly what: string;
  readonly unit: string;
  readonly ours: number;
  /** Absent where the target is a plain limit. */
  readonly floor?: number;
  /** Where the true ratio lies, with a confidence of 90 %. */
  readonly interval?: readonly [low: number, high: number];
  /** The target. It applies to the ratio, or with `of: "ours"` to our own figure. */
  readonly target?:
    { readonly atMost: number; readonly of?: "ours" } | { readonly atLeast: number; readonly of?: "ours" };
};

/** Reports the table's next line to whoever started the bench, and writes it. */
export function reportRow(row: Row): void {
  if (process.send === undefined) process.stdout.write(`${lineOf(row).join("  ")}\n`);
  else process.send(row);
}

/** Says whether a comparison is as good as it must be; undefined when nothing is demanded. */
export function isMet({ ours, floor = Number.NaN, target }: Row): boolean | undefined {
  if (target === undefined) return undefined;
  const value = target.of === "ours" ? ours : ours / floor;
  return "atMost" in target ? value <= target.atMost : value >= target.atLeast;
}

/** Reports a line without a floor: a figure that must not be above a limit. */
export function reportLimit(what: string, ours: number, atMost: number, unit: string): void {
  reportRow({ what, unit, ours, target: { atMost, of: "ours" } });
}

/** Formats the cells of a table row. */
export function lineOf(row: Row): readonly string[] {
  const { what, unit, ours, floor, target, interval } = row;
  const bound = target && ("atMost" in target ? `<= ${target.atMost}` : `>= ${target.atLeast}`);
  const wanted = bound === undefined ? "" : `${bound} ${target?.of === "ours" ? unit : "x"}`;
  const met = isMet(row);
  const verdict = met === undefined ? "" : `${met ? "met" : "MISSED"}${isWithinNoise(row) ? ", within the noise" : ""}`;
  const range = interval === undefined ? "" : ` (${interval.map((each) => each.toFixed(2)).join(" to ")})`;
  return [
    what,
    `${digits(ours)} ${unit}`,
    ...(floor === undefined ? ["", ""] : [`${digits(floor)} ${unit}`, `${(ours / floor).toFixed(2)} x${range}`]),
    wanted,
    verdict,
  ];
}

function isWithinNoise(row: Row): boolean {
  const [low, high] = (row.interval ?? []).map((ratio) => isMet({ ...row, ours: ratio, floor: 1 }));
  return low !== high;
}

const RESAMPLES = 2000;

/** The 90 % interval of a figure, by the bootstrap: it is computed again from rounds that are drawn at random. */
export function confidenceInterval<T>(rounds: readonly T[], figure: (some: readonly T[]) => number): [number, number] {
  const resample = (): T[] => rounds.map(() => rounds[Math.floor(Math.random() * rounds.length)] as T);
  const values = Array.from({ length: RESAMPLES }, () => figure(resample()));
  return [percentile(values, 0.05), percentile(values, 0.95)];
}

/** Writes one comparison as a line: the ratio of the medians, its target, both medians and both peaks of memory. */
export function report({ what, target, floor, ours }: Comparison): string {
  const ratio = median(ours.rounds) / median(floor.rounds);
  const verdict = target === undefined ? "" : ` (target <= ${target}: ${ratio <= target ? "met" : "MISSED"})`;
  const wanted = target === undefined ? {} : { target: { atMost: target } };
  process.send?.({ what, unit: "ms", ours: median(ours.rounds), floor: median(floor.rounds), ...wanted } satisfies Row);
  return `${what}: ${ratio.toFixed(2)} x${verdict}; floor ${figures(floor)}, ours ${figures(ours)}`;
}

/** The middle one of some numbers. */
export function median(numbers: readonly number[]): number {
  return percentile(numbers, 0.5);
}

/** Returns the value below which the fraction `part` of the numbers lies. */
export function percentile(numbers: readonly number[], part: number): number {
  return numbers.toSorted((left, right) => left - right)[Math.floor(numbers.length * part)] ?? Number.NaN;
}

function digits(value: number): string {
  return value < 10 ? value.toFixed(2) : value.toFixed(0);
}

function figures({ rounds, rssMb }: Measured): string {
  return `${Math.round(median(rounds))} ms and ${Math.round(rssMb)} MB RSS`;
}
