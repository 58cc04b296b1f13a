import type { Actor, Role } from "../../people/access/person.ts";
import type { StepTarget } from "../../runs/engine/commands.ts";
import type { Gate, OpenRun } from "../../runs/engine/run.ts";
import { viewRun, type RunChoice } from "../../runs/engine/view.ts";
import type { RunResponse } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import type { Content } from "../render/content.ts";
import { gateClosed } from "../render/gate.ts";
import { escape } from "../render/mrkdwn.ts";
import { describeRunStatus } from "../render/run-status.ts";
import { readTarget, readValue } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";
import type { OpenForm } from "../payloads.ts";

/** A pressed button or a chosen option. */
export type Click = {
  /**
   * Finds the person and their current role, and throws if Slack delivered this click before. It may call Slack, so
   * open any form first.
   */
  readonly identify: () => Promise<Actor>;
  readonly slackId: string;
  /** The button's value, or the chosen option's. */
  readonly value: string;
  readonly form?: OpenForm;
  readonly triggerId: string;
  /** Where to reply to the person. */
  readonly location: MessageLocation;
};

/** Returns a message (mrkdwn) for that person only, or undefined if the visible change is enough feedback. */
export type ButtonHandler = (bot: Bot, click: Click) => Promise<Content | string | undefined>;

/** The reason (mrkdwn) if the run service refused, otherwise undefined. */
export function refusalOf(result: RunResponse): string | undefined {
  return result.ok ? undefined : escape(result.why);
}

export type FoundGate = { readonly run: OpenRun; readonly gate: Gate };

/** Finds the open gate that a button's value names. Otherwise counts a refusal and returns the reason (mrkdwn). */
export async function findGate(bot: Pick<Bot, "runs" | "observer">, value: string): Promise<FoundGate | string> {
  const { runId, what } = readValue(value);
  const run = (await bot.runs.get(runId))?.run;
  const record = run?.gates.find(({ gate }) => gate.id === what);
  if (run?.status === "open" && record?.outcome === "open" && run.cancelling === undefined)
    return { run, gate: record.gate };
  bot.observer.refused(record === undefined ? "unknown_action" : "stale");
  if (run === undefined) return "This run can no longer be found.";
  if (record === undefined)
    return "This gate cannot be found. The latest message in the thread shows where the run stands.";
  return gateClosed(run, record);
}

/** Finds the run that a button's value names, if it offers the choice. Otherwise as `findGate`. */
export async function findChoice(
  bot: Pick<Bot, "runs" | "observer">,
  value: string,
  choice: RunChoice,
): Promise<OpenRun | string> {
  const { runId, what } = readValue(value);
  const run = (await bot.runs.get(runId))?.run;
  if (run?.status === "open" && offers(run, readTarget(what), choice)) return run;
  bot.observer.refused(run === undefined ? "unknown_action" : "stale");
  if (run === undefined) return "This run can no longer be found.";
  return run.status === "open"
    ? `The run moved on. ${describeRunStatus(run)}`
    : `The run ended: ${describeRunStatus(run)}`;
}

/** A value without a step applies to the run's current step. */
function offers(run: OpenRun, { step, prompt: seen }: StepTarget, choice: RunChoice): boolean {
  const { choices, currentStep, prompt } = viewRun(run);
  return choices.includes(choice) && (step === "" || (step === currentStep && seen === prompt));
}

/** The refusal (mrkdwn) for a person without any role. */
export function needsRole(role: Role, verb: string): string {
  return `You need the role ${role} to ${verb}; you have none. Ask whoever maintains sealwatch's configuration to add you; \`/vault whoami\` shows who you are here.`;
}
