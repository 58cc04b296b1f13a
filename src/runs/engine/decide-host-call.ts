import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import { describeOperations } from "../../vocabulary/host-calls.ts";
import { advance, fail } from "./advance.ts";
import { followedBy, refusal } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { nextHostCall } from "./host-sequence.ts";
import { describeUnfinished, hostNote, showTask } from "./host-task.ts";
import type { Program } from "./program.ts";
import type { HostWork, OpenRun, ProbeCause, ProgramOutput } from "./run.ts";

/** If the task's watch has not seen the effect of its calls after this time, the task goes back to a person. */
const EFFECT_WITHIN_MS = 2 * 60_000;

type Proof = { readonly at: Timestamp; readonly evidence: string; readonly program: Program };

/** One of a task's calls has taken effect. */
export function hostCallDone(run: OpenRun, before: HostWork, { at, evidence, program }: Proof): readonly RunEvent[] {
  const work = { ...before, made: before.made + 1 };
  const { step, calls, made } = work;
  const what = describeOperations(calls.slice(made - 1, made));
  const note = hostNote(`Done: ${what} (${evidence}).`, { made }, at);
  const endWith = (end: RunEvent) => followedBy(run, [note, end], (state) => advance(state, at, program));
  const text = describeUnfinished(work) ?? `sealwatch has done: ${describeOperations(calls)}.`;
  if (run.cancelling !== undefined) return endWith({ type: "StepSkipped", at, step, text, by: undefined });
  if (made < calls.length) return followedBy(run, [note], (state) => nextHostCall(state, work, at));
  const { watch } = work.task;
  if (work.rest.length === 0 && watch !== undefined)
    return [note, { type: "WaitBegun", at, step, ...watch, deadline: at + EFFECT_WITHIN_MS }];
  // Without a watch, only a person can say that any other task is done, because its text may ask for more.
  if (work.rest.length === 0 && work.guard?.remedy.kind === "restart")
    return endWith({ type: "StepSucceeded", at, step, result: {}, text, by: undefined });
  const left = hostNote("The rest of the task is for a person.", { left: "rest" }, at);
  return [note, left, showTask({ ...work, left: "rest" }, at)];
}

/** After an interruption, the call needs a new approval. A call that was answered and had no effect is not repeated. */
export function hostCallNotDone(run: OpenRun, work: HostWork, cause: ProbeCause, proof: Proof): readonly RunEvent[] {
  const { at, evidence, program } = proof;
  if (cause !== "interrupted" || run.cancelling !== undefined)
    return fail(run, { step: work.step, failure: hostCallFailure(work, evidence), at, program });
  const text = `sealwatch was interrupted, and its call took no effect: ${evidence}. Making it needs a new approval.`;
  return [{ type: "Said", at, text, by: undefined }, ...nextHostCall(run, work, at)];
}

const LAST_LINES = 3;
const LONGEST_OUTPUT = 500;

export function hostCallFailure({ calls, made }: HostWork, why: string, printed?: ProgramOutput): Failure {
  const lines = printed?.text.split("\n").filter((line) => line.trim() !== "") ?? [];
  const output = lines.slice(-LAST_LINES).join(" / ").slice(0, LONGEST_OUTPUT);
  const what = describeOperations(calls.slice(made, made + 1));
  return refusal(`sealwatch's call to ${what} did not complete: ${why}${output && `. It wrote: ${output}`}`);
}
