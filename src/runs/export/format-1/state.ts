/* FROZEN, as all of this folder: see record.ts. */
import { plainPath } from "../../../runbook/steps.ts";
import { scopeAt, stepOf } from "../../engine/blocks.ts";
import type { RunEvent } from "../../engine/events.ts";
import { createReplay, initialRun } from "../../engine/evolve.ts";
import { pendingTitle } from "../../engine/program.ts";
import type { FinishedRun, GateRecord, OpenRun, Phase, StepRecord } from "../../engine/run.ts";
import { showValue } from "./timeline.ts";

export function stateOf(run: OpenRun | FinishedRun): { readonly state: string; readonly text: string } {
  if (run.status === "finished") return { state: run.result, text: run.text };
  const { phase, cancelling } = run;
  if (cancelling !== undefined) {
    const doing = ["attempted", "probing"].includes(phase.name) ? "what its call did" : "at what is left";
    return { state: "running", text: `being aborted by ${cancelling.by.name}: looking ${doing}` };
  }
  const waits = phase.name === "locking" ? phase.heldBy !== undefined : WAITING.includes(phase.name);
  return { state: waits ? "waiting" : "running", text: (PHASES[phase.name] as (phase: Phase) => string)(phase) };
}

const WAITING: readonly Phase["name"][] = ["manual", "asking", "held", "gate", "unknown", "stuck"];

const PHASES: { readonly [Name in Phase["name"]]: (phase: Extract<Phase, { name: Name }>) => string } = {
  between: () => "between two steps",
  checking: ({ call }) => `checking ${call.name}`,
  waiting: ({ call }) => `waiting for ${call.name}`,
  manual: () => "waiting for work by a human",
  asking: () => "waiting for an answer",
  locking: ({ heldBy }) =>
    heldBy ? `waiting for the cluster: run ${heldBy.runId} has it to itself` : "asking for the cluster's lock",
  planning: ({ call }) => `reading the preconditions of ${call.name}`,
  held: ({ call }) => `held back: the alert is resolved, so ${call.name} is not asked for any more`,
  gate: () => "waiting for approval",
  rechecking: ({ gate }) => `approved; reading the preconditions of ${gate.plan.call.name} again`,
  attempted: ({ plan }) => `calling ${plan.call.name}`,
  probing: ({ plan }) =>
    plan.withoutProof === undefined
      ? `looking whether ${plan.call.name} took effect`
      : `waiting until the interrupted call of ${plan.call.name} can no longer arrive; then people decide`,
  unknown: ({ plan, evidence }) => `whether ${plan.call.name} took effect is not known: ${evidence}`,
  stuck: ({ failure }) => failure.message,
};

/** Who closed the gate and why; undefined while it is open. */
export function closingOf({ gate, outcome }: GateRecord, events: readonly RunEvent[]): string | undefined {
  if (outcome === "agreed") return `approved by ${gate.votes.map(({ by }) => by.name).join(" and ")}`;
  if (outcome === "expired") return "expired: too few people approved in time";
  const last = events.findLast((event) => "gate" in event && event.gate === gate.id);
  if (last?.type === "GateBroken") return `BREAK-GLASS by ${last.by.name} alone: ${last.reason}`;
  if (last?.type === "GateRejected") return `rejected by ${last.by.name}: ${last.reason}`;
  return last?.type === "GateVoided" ? `void: ${last.differences.join("; ")}` : undefined;
}

const ADD_STEPS: readonly RunEvent["type"][] = ["RunStarted", "LoopBegun", "IncludeBegun", "CancelBegun"];

/** The steps, with this format's wording where no event has any: the title before a start, and the text after an abort. */
export function stepsOf(run: OpenRun | FinishedRun, events: readonly RunEvent[]): readonly StepRecord[] {
  const replay = createReplay(initialRun);
  const titles = new Map<string, string>();
  const skipped = new Set<string>();
  for (const event of events) {
    const then = replay([event]);
    if (event.type === "StepStarted") titles.set(event.step, event.title);
    if (event.type === "StepSkipped") skipped.add(event.step);
    if (then.status !== "open" || !ADD_STEPS.includes(event.type)) continue;
    for (const { id } of then.steps) if (!titles.has(id)) titles.set(id, titleAhead(then, id));
  }
  return run.steps.map((step) => ({
    ...step,
    id: plainPath(step.id),
    title: step.id === plainPath(step.id) ? (titles.get(step.id) ?? step.id) : step.title,
    ...(step.status === "skipped" && !skipped.has(plainPath(step.id)) && { text: `aborted by ${step.by?.name}` }),
  }));
}

function titleAhead(run: OpenRun, path: string): string {
  const { id, title = id } = stepOf(run, path);
  return pendingTitle(title, scopeAt(run, path), (value) => (value === undefined ? "…" : showValue(value)));
}
