import { prohibitionOf } from "../../vocabulary/manual-remedy.ts";
import type { AnswerSpec } from "../../runbook/input-schema.ts";
import { attemptEvaluation, fail, instructionOf } from "./advance.ts";
import { warnAtGate } from "./approver-shortage.ts";
import { stepOf, valuesAt } from "./blocks.ts";
import type { Command, Outcome } from "./commands.ts";
import { lapsedApprovals, outdatedApprovals } from "./decide-vote.ts";
import { emit, followedBy, nothing, personOf, withAccounts, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { checkAgain, CONFIRMED, CONTINUE } from "./guard.ts";
import { offerHostCalls, withCallsMade } from "./host-task.ts";
import { hostWorkAt } from "./host-work.ts";
import { stepProgram, type Program } from "./program.ts";
import type { Gate, Guard, OpenRun, Values } from "./run.ts";
import { taskGate } from "./task-gate.ts";

type Reading = Command<"record-check">;

/** SAFETY: the only way to the text and commands of a step with a remedy. Records nothing while the verdict stays. */
export function recordGuard(command: Reading, run: OpenRun, before: Guard, program: Program): Decision {
  const { phase } = run;
  if (phase.name !== "gate" && phase.name !== "rechecking") return emit(...guardEvents(command, run, before, program));
  const { at, outcome } = command;
  // A failed reading does not close the gate, because the diagnosis is consulted again after the approval.
  if (phase.name === "gate" && (!outcome.ok || objectionIn(outcome, before) === "")) return nothing;
  const differences = whyVoid(command, run, phase.gate, before);
  if (differences.length === 0)
    return emit(...guardEvents(command, run, { ...before, requestedBy: undefined }, program));
  const voided: RunEvent = { type: "GateVoided", at, gate: phase.gate.id, differences };
  return emit(
    ...followedBy(run, [voided], (state) => guardEvents(command, state, { ...before, state: "checking" }, program)),
  );
}

/** Why the approval of a task does not count. Empty if it does. */
function whyVoid({ outcome, rights, at }: Reading, run: OpenRun, gate: Gate, guard: Guard): readonly string[] {
  const objection = objectionIn(outcome, guard);
  if (objection !== "") return [`the task is not safe now: ${objection}`];
  if (rights?.ok === false) return [`the approver's rights could not be read again: ${rights.failure.message}`];
  return [...(rights ? lapsedApprovals(run, gate, rights.value, at) : []), ...outdatedApprovals(run, gate, at)];
}

function guardEvents(command: Reading, run: OpenRun, before: Guard, program: Program): readonly RunEvent[] {
  const isAllowed = objectionIn(command.outcome, before) === "";
  return (isAllowed && hostCallEvents(command, run, before, program)) || taskEvents(command, run, before, program);
}

function taskEvents(command: Reading, run: OpenRun, before: Guard, program: Program): readonly RunEvent[] {
  const { step, at, outcome, team } = command;
  const objection = objectionIn(outcome, before);
  const check = checkIn(outcome, before);
  const guard = guardAfter(before, objection, check !== "" || isStillAsked(outcome, before));
  const prohibition = `${prohibitionOf(guard.remedy)}: ${objection}\nThis step continues by itself when it is safe.`;
  const isReworded = objection !== "" && outcome.ok && "text" in run.phase && run.phase.text !== prohibition;
  if (guard.state === before.state && !isReworded) return [];
  if (guard.state === "confirming") return [confirmation(command, run, guard, check)];
  if (guard.state === "approving" && guard.requestedBy !== undefined) {
    const gate = taskGate(run, { step, at, guard, requestedBy: guard.requestedBy });
    return [{ type: "GateOpened", at, gate, guard }, ...warnAtGate(gate, run, { team, at })];
  }
  const declared = stepOf(run, step);
  if (!("manual" in declared)) return [];
  const begun = attemptEvaluation(() =>
    instructionOf(declared, { path: step, compiled: stepProgram(program, step), scope: valuesAt(run, step, at), at }),
  );
  if (!begun.ok) return fail(run, { step, failure: begun.failure, at, program });
  const withdrawal = guard.state === "withdrawn" && { text: prohibition, annotations: undefined, commands: [] };
  return [{ ...withCallsMade(begun.value, hostWorkAt(run, step)), guard, ...withdrawal }];
}

/** Undefined if the task is for a person. Otherwise the gate of its calls takes the place of every confirmation. */
function hostCallEvents({ step, at }: Reading, run: OpenRun, guard: Guard, program: Program) {
  const declared = stepOf(run, step);
  if (run.site?.calls === undefined || !("manual" in declared)) return undefined;
  const offered = attemptEvaluation(() => {
    const scope = valuesAt(run, step, at);
    const instruction = instructionOf(declared, { path: step, compiled: stepProgram(program, step), scope, at });
    return offerHostCalls(run, { instruction, guard, scope, program });
  });
  return offered.ok ? offered.value : undefined;
}

function confirmation({ step, at }: Reading, run: OpenRun, guard: Guard, check: string): RunEvent {
  const { irreversible, typed } = guard.remedy;
  const next = needsSecondPerson(run, guard)
    ? "Continue to ask a second person for approval."
    : "Have a second person read this, because sealwatch knows nobody to ask without a configuration. Continue to see the instruction.";
  const text = [check, irreversible && `*Point of no return.* ${irreversible} ${next}`].filter(Boolean).join("\n");
  const answer: AnswerSpec = typed ? { type: "string" } : { type: "enum", options: [CONTINUE] };
  return { type: "AskBegun", at, step, text, answer, guard };
}

function needsSecondPerson({ readOnly }: OpenRun, { remedy }: Guard): boolean {
  return remedy.irreversible !== undefined && readOnly !== "onlooker";
}

/** The diagnosis is consulted again, as after the approval of a call. */
export function confirmRemedy({ step, at, by }: Command<"answer">, run: OpenRun, before: Guard): Decision {
  const request = needsSecondPerson(run, before) && { requestedBy: withAccounts(by) };
  return emit(
    { type: "Said", kind: "confirmed", at, text: `${CONFIRMED}: ${before.title}`, by: personOf(by) },
    checkAgain(step, { ...before, isConfirmed: true, ...request }, at),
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
  const onceConfirmed = before.requestedBy === undefined ? "shown" : "approving";
  const state = objection === "" ? (mustConfirm ? "confirming" : onceConfirmed) : "withdrawn";
  if (state === before.state) return before;
  return { ...before, state, revision: before.revision + 1, wasShown: before.wasShown || state === "shown" };
}
