import { isWithdrawn } from "../runs/engine/guard.ts";
import { mayRetryCalls } from "../runs/engine/host-work.ts";
import type { OpenRun, Phase } from "../runs/engine/run.ts";
import { currentAnswerSpec } from "../runs/engine/task-answers.ts";
import { actionsOf, type UserAction, type Interaction } from "./test-file.ts";

export function actionOf(interaction: Interaction): UserAction {
  const [action] = actionsOf(interaction);
  if (action === undefined) throw new Error("the schema accepted an interaction without an action");
  return action;
}

/** The people who perform an interaction. Empty if the clock or Alertmanager performs it. */
export function actorsOf(interaction: Interaction): readonly string[] {
  const action = actionOf(interaction);
  if (action === "expire" || action === "alert") return [];
  return typeof interaction.by === "string" ? [interaction.by] : interaction.by;
}

/** The phases in which a run waits, for people or for the cluster. */
const WAITING_PHASES: readonly Phase["name"][] = [
  "gate",
  "asking",
  "manual",
  "waiting",
  "locking",
  "held",
  "stuck",
  "unknown",
];

/**
 * The phases in which each action is possible. Other actions are possible whenever the run waits, or any time with
 * `after`.
 */
const PHASES: Partial<Record<UserAction, readonly Phase["name"][]>> = {
  approve: ["gate"],
  reject: ["gate"],
  expire: ["gate"],
  breakGlass: ["gate"],
  confirm: ["manual"],
  retry: ["stuck", "unknown"],
  reopen: ["held"],
  skip: ["stuck", "waiting", "manual", "asking", "locking", "held"],
  markDone: ["unknown"],
};

export function isAboutGate(interaction: Interaction): boolean {
  return PHASES[actionOf(interaction)]?.includes("gate") === true;
}

/** Whether the interaction is possible now. One that expects a refusal is possible in any waiting phase of its step. */
export function canPerform(interaction: Interaction, run: OpenRun): boolean {
  const { phase } = run;
  if (phase.name === "between" || phase.step !== interaction.at) return false;
  if (interaction.refused !== undefined) return WAITING_PHASES.includes(phase.name);
  if (interaction.confirm !== undefined && isWithdrawn(phase)) return false;
  if (interaction.answer !== undefined) return currentAnswerSpec(run) !== undefined;
  if (interaction.retry !== undefined && mayRetryCalls(run)) return true;
  const possible = PHASES[actionOf(interaction)] ?? WAITING_PHASES;
  return possible.includes(phase.name) || (possible === WAITING_PHASES && interaction.after !== undefined);
}

export function describeInteraction(interaction: Interaction): string {
  return `${actorsOf(interaction).join(" and ") || "nobody"} does "${actionOf(interaction)}" at "${interaction.at}"`;
}
