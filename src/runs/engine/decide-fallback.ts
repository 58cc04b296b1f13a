import { advance } from "./advance.ts";
import type { Command } from "./commands.ts";
import { planOf } from "./decide-gate.ts";
import { isHeld } from "./decide-hold.ts";
import { emit, followedBy, nothing, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { withFullStop } from "./failure-summary.ts";
import { isByHand, openFallback } from "./fallback.ts";
import { planDifferences } from "./plan.ts";
import type { Program } from "./program.ts";
import type { Fallback, FallbackInstruction, OpenRun, Plan } from "./run.ts";

type Reading = Command<"record-fallback">;

/** Ends the step once the effect is seen. The first reading never ends it, so that people see that the call failed. */
export function recordFallback(reading: Reading, run: OpenRun, program: Program): Decision {
  const fallback = openFallback(run);
  if (fallback?.attempt.id !== reading.attempt) return nothing;
  const { step, instruction: before } = fallback;
  const { at, verdict, evidence } = reading;
  if (verdict === "done" && before !== undefined) {
    const how = isByHand(run)
      ? "made by hand"
      : "seen after sealwatch's own call had failed; sealwatch did not repeat it";
    const text = `${evidence} (${how})`;
    const voided: readonly RunEvent[] =
      run.phase.name === "gate"
        ? [{ type: "GateVoided", at, gate: run.phase.gate.id, differences: ["the change is there now"] }]
        : [];
    const succeeded: RunEvent = { type: "StepSucceeded", at, step, result: {}, text, by: undefined };
    return emit(...followedBy(run, [...voided, succeeded], (state) => advance(state, at, program)));
  }
  const { text, ...rest } = instructionFor(reading, run, fallback, program);
  if (text === before?.text && rest.command === before.command) return nothing;
  return emit({ type: "Polled", at, step, progress: text, fallback: rest });
}

/**
 * SAFETY: this is the only source of the manual command. The command is shown only while the approved plan still holds.
 */
function instructionFor(
  reading: Reading,
  run: OpenRun,
  { plan, instruction }: Fallback,
  program: Program,
): FallbackInstruction {
  const { at, verdict, evidence, outcome } = reading;
  if (verdict === "done" || verdict === "under-way")
    return { text: withFullStop(`Taking effect: ${evidence}`), command: "" };
  // Even while the command is withheld, a person who has already run it can confirm that.
  const confirmable = instruction?.needsConfirmation && { needsConfirmation: true as const };
  const withheld = (why: string): FallbackInstruction => ({
    text: withFullStop(`Do not start this by hand now: ${why}`),
    command: "",
    ...confirmable,
  });
  const approved = run.gates.findLast((record) => record.outcome !== "open")?.gate;
  if (approved === undefined || at >= approved.expiresAt)
    return { ...withheld("the approval has expired"), isExpired: true };
  if (isHeld(run, plan.danger)) return withheld("the alert is resolved");
  if (!outcome.ok) return withheld("sealwatch cannot check that it is still safe");
  const objection = findObjection(plan, planOf(run, plan.call, outcome.value, program));
  if (objection !== undefined) return withheld(objection);
  return outcome.value.command === ""
    ? withheld("sealwatch cannot determine the command")
    : instruct(run, outcome.value);
}

function instruct(
  run: OpenRun,
  { command, needsConfirmation }: Omit<FallbackInstruction, "text">,
): FallbackInstruction {
  const ending = needsConfirmation ? "Confirm it if it succeeds." : "The run then continues by itself.";
  return {
    text: `${run.phase.name === "gate" ? "Or run the call that was approved before" : "Run this"} with your own login. ${ending}`,
    command,
    ...(needsConfirmation && { needsConfirmation }),
  };
}

/**
 * Says why the approved plan no longer holds. The precondition `permitted` is ignored, because it is about sealwatch's
 * token, which a person does not use.
 */
function findObjection(approved: Plan, now: Plan): string | undefined {
  const relevant = (plan: Plan): Plan => ({
    ...plan,
    preconditions: plan.preconditions.filter(({ name }) => name !== "permitted"),
  });
  if (planDifferences(relevant(approved), relevant(now)).length === 0) return undefined;
  return relevant(now).preconditions.find(({ ok }) => !ok)?.text ?? "the cluster has changed since the approval";
}
