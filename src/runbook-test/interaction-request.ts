import type { Actor } from "../people/access/person.ts";
import type { OpenRun, Phase } from "../runs/engine/run.ts";
import type { RunRequest } from "../runs/runner/ports.ts";
import { getUser } from "./users.ts";
import { actionOf } from "./interactions.ts";
import type { Interaction } from "./test-file.ts";

// oxlint-disable-next-line complexity -- one case a deed
export function requestOf(interaction: Interaction, by: Actor, { run, users }: RequestContext): RunRequest {
  const { id: runId, phase, cluster } = run;
  const { at: step } = interaction;
  const gateId = phase.name === "gate" ? phase.gate.id : (run.gates.at(-1)?.gate.id ?? "none");
  const common = { runId, by };
  const action = actionOf(interaction);
  const text = String(interaction[action]);
  switch (action) {
    case "approve":
      return {
        ...common,
        type: "approve",
        gateId,
        ...shownPlanHash(phase),
        ...(interaction.approve === true ? {} : { phrase: text }),
      };
    case "breakGlass":
      return { ...common, type: "approve", gateId, phrase: cluster, breakGlass: { reason: text } };
    case "reject":
      return { ...common, type: "reject", gateId, reason: text };
    case "confirm":
      return { ...common, type: "confirm-manual", step };
    case "answer":
      return { ...common, type: "answer", step, value: text };
    case "retry":
      return { ...common, type: "retry", step, ...(interaction.retry === true ? {} : { reason: text }) };
    case "reopen":
      return { ...common, type: "reopen", step };
    case "skip":
      return { ...common, type: "skip", step, reason: text };
    case "markDone":
      return { ...common, type: "mark-done", step, reason: text };
    case "note":
      return { ...common, type: "note", text };
    case "assign":
      return { ...common, type: "assign", to: getUser(users, text) };
    case "breakLock":
      return { ...common, type: "break-lock", reason: text };
    default:
      return { ...common, type: "abort", reason: text };
  }
}

type RequestContext = { readonly run: OpenRun; readonly users: ReadonlyMap<string, Actor> };

function shownPlanHash(phase: Phase): { readonly planHash?: string } {
  return phase.name === "gate" ? { planHash: phase.gate.planHash } : {};
}
