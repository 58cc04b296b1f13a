import { marksOf, untilId } from "../runbook/assembly/marks.ts";
import { stepAtPath } from "../runbook/steps.ts";
import type { RunEvent } from "../runs/engine/events.ts";
import { replay } from "../runs/engine/evolve.ts";

/** The round of the innermost `repeat` in which a step last began. */
export function roundAt(step: string, events: readonly RunEvent[]): number | undefined {
  const run = replay(
    events.slice(0, events.findLastIndex((event) => event.type === "StepStarted" && event.step === step) + 1),
  );
  if (run.status === "none") return undefined;
  const open = new Set(run.steps.filter(({ endedAt }) => endedAt === undefined).map(({ id }) => id));
  const loop = run.steps.findLast(
    ({ id, status }) => status === "done" && open.has(untilId(id)) && marksOf(stepAtPath(run, id)).remembers,
  );
  return loop && Number(run.results[loop.id]?.["round"]);
}
