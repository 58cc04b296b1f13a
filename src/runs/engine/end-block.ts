import type { Timestamp } from "../../lib/clock.ts";
import { isRepeatMarker, marksOf } from "../../runbook/assembly/marks.ts";
import { attemptEvaluation } from "./advance.ts";
import { siblingPath, stepOf, valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { withResult } from "./goal.ts";
import { stepProgram, type Message, type Program } from "./program.ts";
import type { OpenRun, StepEnd, StepRecord } from "./run.ts";
import { isCovered } from "./stops.ts";

/** The condition of a stop with `ends: block` is met. `say` takes the place of the step that waits, if one does. */
export function endBlock(
  run: OpenRun,
  reading: StepEnd & { readonly at: Timestamp },
  say: Message,
  program: Program,
): readonly RunEvent[] {
  const { phase } = run;
  const { step, at } = reading;
  const covers = (marksOf(stepOf(run, step)).stops?.steps ?? []).map((id) => siblingPath(step, id));
  const left = run.steps.filter(({ id, endedAt }) => endedAt === undefined && isCovered(id, { covers }));
  const isDue = ({ id }: StepRecord): boolean => {
    const due = attemptEvaluation(() => stepProgram(program, id).when(valuesAt(withResult(run, reading), id, at)));
    return !isRepeatMarker(stepOf(run, id)) && (!due.ok || due.value);
  };
  const stopped = left.some((record) => record.status === "running" || isDue(record));
  const skipped = left.map(({ id, status, title }): RunEvent => ({
    type: "StepSkipped",
    at,
    step: id,
    by: undefined,
    ...("step" in phase && phase.step === id ? say : { text: "not needed any more" }),
    ...(status === "running" && {
      withdrawn: true,
      title: `Withdrawn: ${("guard" in phase && phase.step === id && phase.guard?.title) || title}`,
    }),
  }));
  const voided: readonly RunEvent[] =
    "gate" in phase ? [{ type: "GateVoided", at, gate: phase.gate.id, differences: ["it is no longer needed"] }] : [];
  return [
    ...voided,
    ...skipped,
    { type: "StepSucceeded", ...reading, result: { ...reading.result, stopped }, by: undefined },
  ];
}
