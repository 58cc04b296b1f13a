import { formatDuration } from "../../lib/duration.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import type { FinishedRun, Phase, RunResult, StepRecord } from "../../runs/engine/run.ts";
import { shownState } from "../../runs/engine/sealed-outcome.ts";
import { viewRun } from "../../runs/engine/view.ts";
import { progressText } from "../../runs/screen/failure.ts";
import { toneOf, type AnyRun, type Tone } from "../../runs/screen/remarks.ts";
import { nextOf, outcomeOf } from "../../runs/screen/screen.ts";
import { line, time } from "./mrkdwn.ts";
import { runLine } from "./runbook-text.ts";

export type { AnyRun };

export const TONE_SIGNS: Readonly<Record<Tone, string>> = {
  good: ":white_check_mark:",
  neutral: ":black_circle:",
  warning: ":warning:",
  bad: ":x:",
  skipped: ":fast_forward:",
  planned: ":clipboard:",
  current: ":arrow_right:",
  pending: ":white_circle:",
};

export function stepSign(run: AnyRun, step: StepRecord): string {
  return TONE_SIGNS[toneOf(run, step)];
}

/** The prefix for the title of a dry run or a drill; otherwise empty. */
export function formatModePrefix({ dryRun, drill }: AnyRun): string {
  return `${dryRun ? "DRY RUN · " : ""}${drill ? "DRILL · " : ""}`;
}

export function formatResult(result: RunResult): string {
  switch (result) {
    case "resolved":
      return ":white_check_mark: *Resolved*";
    case "stopped":
      return ":checkered_flag: *Stopped*";
    case "failed":
      return ":x: *Failed*";
    case "aborted":
      return ":octagonal_sign: *Aborted*";
    case "planned":
      return ":clipboard: *Planned*";
    default:
      return exhaustive(result);
  }
}

/** Like `formatResult`, with the run's own label if its goal was not reached, or was a seal. */
export function outcomeSign(run: FinishedRun): string {
  const { heading } = outcomeOf(run);
  if (shownState(run) === "sealed") return `:lock: *${line(heading)}*`;
  return heading.startsWith("Not ") ? `:x: *${heading}*` : formatResult(run.result);
}

const LONGEST = 800;

/** What a run is doing or waiting for, and who must act next, in one or two lines. */
export function describeRunStatus(run: AnyRun): string {
  if (run.status === "finished") return `${outcomeSign(run)} ${runLine(run, outcomeOf(run).text, LONGEST)}`;
  const { action, who } = nextOf(run);
  const [progress, { currentStep }] = [progressText(run), viewRun(run)];
  const sign = run.cancelling === undefined ? PHASE_SIGNS[run.phase.name] : ":octagonal_sign:";
  if (who !== undefined) return `${sign} ${line(action)}\n*Waiting for* ${line(who)}`;
  const seen = progress === undefined ? "" : ` · ${runLine(run, progress, LONGEST, currentStep)}`;
  const deadline = run.phase.name === "waiting" ? ` · times out ${time(run.phase.deadline, "{time}")}` : "";
  return `${sign} ${line(action)}${seen}${deadline}`;
}

const WORKING = ":hourglass_flowing_sand:";
const PHASE_SIGNS: Readonly<Record<Phase["name"], string>> = {
  between: WORKING,
  checking: WORKING,
  waiting: WORKING,
  manual: ":wrench:",
  asking: ":speech_balloon:",
  locking: ":no_entry_sign:",
  planning: WORKING,
  held: ":double_vertical_bar:",
  gate: ":lock:",
  rechecking: ":unlock:",
  attempted: WORKING,
  probing: WORKING,
  unknown: ":question:",
  stuck: ":raised_hand:",
};

/** Falls back to the step's id. */
export function stepTitle(run: Pick<AnyRun, "steps">, step: string): string {
  return run.steps.find((record) => record.id === step)?.title ?? step;
}

export function took(run: FinishedRun): string {
  return formatDuration(run.finishedAt - run.startedAt);
}

export function pageOf(run: Pick<AnyRun, "id">, externalUrl: string): string {
  return `${externalUrl.replace(/\/$/u, "")}/runs/${encodeURIComponent(run.id)}`;
}
