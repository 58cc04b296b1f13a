import { marksOf, isRepeatMarker } from "../../runbook/assembly/marks.ts";
import type { StepKind } from "../../runbook/schema.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { isInside, siblingPath } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import type { OpenRun, Phase, StepRecord, StopWatch } from "./run.ts";

/** Time passes in these steps, so what was read before them says nothing afterwards. */
const SLOW: ReadonlySet<StepKind | undefined> = new Set(["manual", "wait", "ask", "do"]);

/** Keeps track of the stop conditions that the run has reached. A dry run reads each once, like any check. */
export function withStops(run: OpenRun, event: RunEvent): OpenRun {
  if (event.type === "CheckRequested" && !run.dryRun) {
    const { step, call, at } = event;
    const declared = stepAtPath(run, step);
    const stops = declared && marksOf(declared).stops;
    if (stops === undefined) return run;
    const covers = stops.steps.map((id) => siblingPath(step, id));
    const watch = {
      step,
      call,
      covers,
      everyMs: stops.every,
      askedAt: at,
      isStale: false,
      ...(stops.endsBlock && { endsBlock: true as const }),
    };
    return { ...run, stops: [...(run.stops ?? []).filter((each) => each.step !== step), watch] };
  }
  if (run.stops === undefined || !("step" in event)) return run;
  const { type, step } = event;
  if (type !== "StepStarted" && type !== "StepStuck") return run;
  const isSlow = type === "StepStuck" || SLOW.has(recordOf(run, step)?.kind);
  const stops = run.stops.map((watch) => ({
    ...watch,
    isStale: watch.step !== step && (watch.isStale || (isSlow && isCovered(step, watch))),
  }));
  return { ...run, stops };
}

function recordOf({ steps }: OpenRun, step: string): StepRecord | undefined {
  return steps.find(({ id }) => id === step);
}

export function isCovered(step: string, { covers }: Pick<StopWatch, "covers">): boolean {
  return covers.some((path) => step === path || isInside(step, path));
}

/** The check of a stop condition that must be repeated before the run goes on. */
export function staleStop(run: OpenRun): StepRecord | undefined {
  if (run.cancelling !== undefined) return undefined;
  const stale = (run.stops ?? [])
    .filter(({ isStale, endsBlock }) => isStale && !endsBlock)
    .map(({ step }) => recordOf(run, step));
  return stale.find((record) => record !== undefined && record.status !== "pending");
}

/** A stop that ends only its block is repeated only before a step that it could cut off. */
export function staleBlockStop(run: OpenRun, due: StepRecord): StepRecord | undefined {
  const stale = run.stops?.find((watch) => watch.endsBlock && watch.isStale && isCovered(due.id, watch));
  if (stale === undefined || due.kind === "forEach" || isRepeatMarker(stepAtPath(run, due.id))) return undefined;
  return recordOf(run, stale.step);
}

/** SAFETY: a call that was sent is followed to its outcome, so the phases from `attempted` on are not among these. */
const STOPPABLE: ReadonlySet<Phase["name"]> = new Set([
  "waiting",
  "manual",
  "asking",
  "locking",
  "held",
  "gate",
  "rechecking",
  "stuck",
]);

/** The stop conditions that can end the step at which the run stands. */
export function watchedStops({ phase, stops = [], cancelling }: OpenRun): readonly StopWatch[] {
  if (phase.name === "between" || cancelling !== undefined || !STOPPABLE.has(phase.name)) return [];
  return stops.filter((watch) => isCovered(phase.step, watch));
}
