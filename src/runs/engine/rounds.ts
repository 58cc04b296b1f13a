import { isRepeatMarker, marksOf } from "../../runbook/assembly/marks.ts";
import { isRepeated, plainPath, stepAtPath, type RunbookWithIncludes } from "../../runbook/steps.ts";
import { pendingStep, scopeAt, siblingPath, stepOf } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import type { Gate, OpenRun, StepRecord, Values } from "./run.ts";

/**
 * Begins the next round of the `repeat` that ends with the marker `last`. The steps that ran stay in the run under new
 * ids (see `plainPath`), with all that belongs to them.
 */
export function withNextRound(run: OpenRun, last: string, values: Values): OpenRun {
  const { steps, results, blocks, briefings = {}, stops = [], gates, answeredRound } = run;
  const first = siblingPath(last, marksOf(stepOf(run, last)).repeat?.block ?? "");
  const [from = 0, to = 0] = [first, last].map((path) => steps.findIndex(({ id }) => id === path) + 1);
  const level = last.lastIndexOf(".") + 1;
  const ownerOf = (id: string): string => id.slice(0, level) + id.slice(level).replace(/[.[].*/u, "");
  const round = steps.slice(from, to).filter(isCurrentRound);
  const paths = new Set(round.map(({ id }) => ownerOf(id)));
  const rounds = (run.rounds ?? 0) + 1;
  const rename = (id: string): string =>
    paths.has(ownerOf(id)) ? `${ownerOf(id)}~${rounds}${id.slice(ownerOf(id).length)}` : id;
  const renameKeys = <T>(record: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(record).map(([id, value]) => [rename(id), value]));
  const { [last]: _marker, ...kept } = results;
  const next: OpenRun = {
    ...run,
    rounds,
    results: { ...renameKeys(kept), [first]: values },
    blocks: renameKeys(blocks),
    briefings: renameKeys(briefings),
    stops: stops.filter(({ step }) => rename(step) === step),
    gates: gates.map((record) => ({ ...record, recordId: rename(record.recordId ?? record.gate.step) })),
    undone: [
      ...(run.undone ?? []),
      ...round.filter(hasBegun).map(({ id, attempts }) => ({ id, attempts, question: id })),
    ],
    ...(round.some(isAnswered) && {
      answeredRound: { steps, results, blocks, briefings, stops, gates, answeredRound },
    }),
  };
  const scope = scopeAt(next, last);
  const earlier = steps
    .slice(from, to)
    .filter(hasBegun)
    .map((step) => ({ ...step, id: rename(step.id) }));
  const fresh = [...paths].map((path) => pendingStep(path, stepOf(run, path), scope));
  return { ...next, steps: steps.toSpliced(from, to - from, ...earlier, ...fresh) };
}

export function isCurrentRound({ id }: StepRecord): boolean {
  return id === plainPath(id);
}

export function hasBegun({ attempts }: StepRecord): boolean {
  return attempts > 0;
}

export function isAnswered({ kind, by }: StepRecord): boolean {
  return kind === "ask" && by !== undefined;
}

/** The id of the step record that a gate belongs to. */
export function recordIdOf({ gates }: Pick<OpenRun, "gates">, { id, step }: Gate): string {
  return gates.find(({ gate }) => gate.id === id)?.recordId ?? step;
}

/** A step's record in the latest round in which it began. */
export function latestRecord({ steps }: Pick<OpenRun, "steps">, path: string): StepRecord | undefined {
  return steps.findLast((step) => hasBegun(step) && plainPath(step.id) === path);
}

/** People do not see the markers of a `repeat`, the steps that a round leaves out, or the readings of a block's stop. */
export function isHidden(book: RunbookWithIncludes, record: StepRecord): boolean {
  const step = stepAtPath(book, record.id);
  if (!hasBegun(record)) return isRepeated(book, record.id);
  return record.status === "planned"
    ? isRepeatMarker(step)
    : record.status === "done" && marksOf(step).stops?.endsBlock === true;
}

/** Likewise for a line of the timeline. */
export function isHiddenEvent(book: RunbookWithIncludes, event: RunEvent): boolean {
  if (event.type === "StepSkipped") return event.by === undefined && !event.withdrawn && isRepeated(book, event.step);
  if (!("step" in event) || "failure" in event) return false;
  const step = stepAtPath(book, event.step);
  return isRepeatMarker(step) || marksOf(step).stops?.endsBlock === true;
}

/** The steps that people see, each with the attempts of its own round. */
export function shownSteps(run: RunbookWithIncludes & Pick<OpenRun, "steps">): readonly StepRecord[] {
  const earlier = new Map<string, number>();
  return run.steps.flatMap((step) => {
    const attempts = Math.max(0, step.attempts - (earlier.get(plainPath(step.id)) ?? 0));
    earlier.set(plainPath(step.id), step.attempts);
    return isHidden(run, step) ? [] : [{ ...step, attempts }];
  });
}

export function withPlainId(step: StepRecord): StepRecord {
  return isCurrentRound(step) ? step : { ...step, id: plainPath(step.id) };
}

/** The id of the record that has this attempt at a step; of the latest if the attempt is NaN. */
export function recordIdAt({ steps }: Pick<OpenRun, "steps">, path: string, attempt: number): string {
  if (Number.isNaN(attempt)) return latestRecord({ steps }, path)?.id ?? path;
  return steps.find(({ id, attempts }) => attempts >= attempt && plainPath(id) === path)?.id ?? path;
}
