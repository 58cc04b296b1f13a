import { formatDuration } from "../../lib/duration.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { formatWritten, type FormattedText } from "../../runbook/formatting.ts";
import { remedyAt } from "../../runbook/steps.ts";
import { briefingOf } from "../engine/briefing.ts";
import { openFallback } from "../engine/fallback.ts";
import type { OpenRun, Stall } from "../engine/run.ts";
import { currentStall, STALL_MS } from "../engine/stall.ts";

/** What to do about a step that has failed, or a fix that shows no effect. */
export type Advice = { readonly text: string; readonly command?: string; readonly help?: FormattedText };

/** Undefined unless the run waits at a failed step. */
export function failureText({ phase }: OpenRun): string | undefined {
  return phase.name === "stuck" ? (phase.failure.summary ?? phase.failure.message) : undefined;
}

/** The current step's progress, with a failed reading in one sentence. */
export function progressText({ phase }: OpenRun): string | undefined {
  const shown = phase.name === "manual" ? phase.history : phase.name === "waiting" ? phase.annotations : undefined;
  return shown?.summary ?? ("progress" in phase ? phase.progress : undefined);
}

/** sealwatch knows that a person acted only if they have said so. */
const STALLS: Readonly<Record<Stall, string>> = {
  reported: "Reported as done, but sealwatch does not see it fixed yet.",
  reverted: "It is back in an earlier state. If you did this, it had no lasting effect.",
  unchanged: `Nothing has changed for over ${formatDuration(STALL_MS.unchanged)}. If you did this, it has had no effect.`,
  overdue: `Still not fixed after ${formatDuration(STALL_MS.overdue)}. If you did this, it was not enough.`,
};

export function adviceOf(run: OpenRun): Advice | undefined {
  const { phase } = run;
  const stall = currentStall(run);
  if (stall !== undefined && "step" in phase) return { text: STALLS[stall], help: helpAt(run, phase.step) };
  return openFallback(run)?.instruction ?? afterConfirmedTask(run);
}

/** A task without a watch is verified by the wait that follows it. Help with a remedy is shown only under its guard. */
function afterConfirmedTask(run: OpenRun): Advice | undefined {
  const [task, current] = run.steps.filter(({ attempts }) => attempts > 0).slice(-2);
  if (run.phase.name !== "stuck" || current?.kind !== "wait") return undefined;
  if (task?.kind !== "manual" || task.status !== "done" || task.by === undefined) return undefined;
  return {
    text: `"${task.title}" was reported as done, but sealwatch sees no effect.`,
    help: helpAt(run, remedyAt(run, task.id) === undefined ? task.id : current.id),
  };
}

function helpAt(run: OpenRun, step: string): FormattedText {
  const { help } = briefingOf(run, step);
  return help ? formatRunText(run, help, step) : formatWritten(run.runbook.escalate);
}
