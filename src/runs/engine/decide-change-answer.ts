import { advance } from "./advance.ts";
import type { Command } from "./commands.ts";
import { followedBy, emit, lacksRole, personOf, refuse, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import type { Program } from "./program.ts";
import { changeableAnswer } from "./rewind.ts";
import type { OpenRun } from "./run.ts";

/** Asks a question again. An open gate that the old answer led to becomes void. */
export function changeAnswer({ step, by, at }: Command<"change-answer">, run: OpenRun, program: Program): Decision {
  const denied = lacksRole(by, "responder", "change answers");
  if (denied !== undefined) return denied;
  const question = changeableAnswer(run);
  if (question?.id !== step)
    return refuse(
      "not-now",
      "cannot change the answer: only the latest can be changed, until something was done on it; abort the run and start it again",
    );
  const text = `${by.name} took back the answer to "${question.title}"`;
  const voided: readonly RunEvent[] =
    run.phase.name === "gate" ? [{ type: "GateVoided", at, gate: run.phase.gate.id, differences: [text] }] : [];
  const said: RunEvent = { type: "Said", at, text, by: personOf(by), backTo: step };
  return emit(...followedBy(run, [...voided, said], (state) => advance(state, at, program)));
}
