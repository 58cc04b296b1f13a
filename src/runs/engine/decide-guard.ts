import { prohibitionOf } from "../../vocabulary/manual-remedy.ts";
import type { AnswerSpec } from "../../runbook/input-schema.ts";
import { attemptEvaluation, fail, instructionOf } from "./advance.ts";
import { stepOf, valuesAt } from "./blocks.ts";
import type { Command, Outcome } from "./commands.ts";
import { emit, nothing, personOf, type Decision } from "./decision.ts";
import { CONFIRMED, CONTINUE, guardCall } from "./guard.ts";
import { stepProgram, type Program } from "./program.ts";
import type { Guard, OpenRun, Values } from "./run.ts";

/** SAFETY: the only way to the text and commands of a step with a remedy. Records nothing while the verdict stays. */
export function recordGuard(command: Command<"record-check">, run: OpenRun, before: Guard, program: Program): Decision {
  const { step, at, outcome } = command;
  const objection = objectionIn(outcome, before);
  const check = checkIn(outcome, before);
  const guard = guardAfter(before, objection, check !== "" || isStillAsked(outcome, before));
  const prohibition = `${prohibitionOf(guard.remedy)}: ${objection}\nThis step continues by itself when it is safe.`;
  const isReworded = objection !== "" && outcome.ok && "text" in run.phase && run.phase.text !== prohibition;
  if (guard.state === before.state && !isReworded) return nothing;
  if (guard.state === "confirming") {
    const { irreversible } = guard.remedy;
    const warning = irreversible && `*Point of no return.* ${irreversible} Continue to see the instruction.`;
    const text = [check, warning].filter(Boolean).join("\n");
    const answer: AnswerSpec = guard.remedy.typed ? { type: "string" } : { type: "enum", options: [CONTINUE] };
    return emit({ type: "AskBegun", at, step, text, answer, guard });
  }
  const declared = stepOf(run, step);
  if (!("manual" in declared)) return nothing;
  const begun = attemptEvaluation(() =>
    instructionOf(declared, { path: step, compiled: stepProgram(program, step), scope: valuesAt(run, step, at), at }),
  );
  if (!begun.ok) return emit(...fail(run, { step, failure: begun.failure, at, program }));
  return emit({
    ...begun.value,
    guard,
    ...(guard.state === "withdrawn" && { text: prohibition, annotations: undefined, commands: [] }),
  });
}

/** The diagnosis is consulted again, as after the approval of a call. */
export function confirmRemedy({ step, at, by }: Command<"answer">, before: Guard): Decision {
  const guard: Guard = { ...before, state: "checking", revision: before.revision + 1, isConfirmed: true };
  return emit(
    { type: "Said", kind: "confirmed", at, text: `${CONFIRMED}: ${guard.title}`, by: personOf(by) },
    { type: "CheckRequested", at, step, call: guardCall(guard), guard },
  );
}

/** Empty if there is no objection. A failed reading is not permission, except that it does not keep a cluster sealed. */
function objectionIn(outcome: Outcome<Values>, { remedy, state }: Guard): string {
  const objection = outcome.ok ? outcome.value["objection"] : undefined;
  if (typeof objection === "string") return objection;
  if (remedy.kind === "unseal" && state !== "withdrawn") return "";
  return `sealwatch cannot tell whether that is safe (${outcome.ok ? "no verdict" : outcome.failure.message}).`;
}

/**
 * What a person must check before the instruction is shown; empty if nothing. An instruction that people may be carrying
 * out is not interrupted for it.
 */
function checkIn(outcome: Outcome<Values>, { wasShown }: Guard): string {
  const check = outcome.ok && !wasShown ? outcome.value["check_first"] : undefined;
  return typeof check === "string" ? check : "";
}

/** A failed reading does not answer the open question. */
function isStillAsked({ ok }: Outcome<Values>, { state }: Guard): boolean {
  return !ok && state === "confirming";
}

function guardAfter(before: Guard, objection: string, needsCheck: boolean): Guard {
  const mustConfirm = (before.remedy.irreversible !== undefined || needsCheck) && !before.isConfirmed;
  const state = objection === "" ? (mustConfirm ? "confirming" : "shown") : "withdrawn";
  if (state === before.state) return before;
  return { ...before, state, revision: before.revision + 1, wasShown: before.wasShown || state === "shown" };
}
