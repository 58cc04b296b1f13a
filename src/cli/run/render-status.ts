import { cleanText } from "../../runbook/formatting.ts";
import { isByHand, openFallback } from "../../runs/engine/fallback.ts";
import { finalNodesText } from "../../runs/engine/final-nodes.ts";
import {
  LAST_LINES,
  currentProgramOutput,
  viewProgramOutput,
  type ProgramOutputView,
} from "../../runs/engine/program-output.ts";
import type { FinishedRun, LockHolder, ManualPhase, OpenRun } from "../../runs/engine/run.ts";
import { shownState } from "../../runs/engine/sealed-outcome.ts";
import { choiceCommand, expectedAnswer, viewRun } from "../../runs/engine/view.ts";
import { progressText } from "../../runs/screen/failure.ts";
import { exitLabels, labelledChoices } from "../../runs/screen/exits.ts";
import { answerOptions, taskOf } from "../../runs/screen/request.ts";
import { nextOf, outcomeOf, stateSentence } from "../../runs/screen/screen.ts";

/** `key` identifies the lines, so that they are printed only once. */
export type RunLine = { readonly key: string; readonly lines: readonly string[] };

/** Renders a step's text, or else the run's outcome, as lines. */
export type RenderText = (text: string, step: string | undefined, indent?: string) => readonly string[];

/** What the run waits for, or how it ended. */
export function renderRunStatus(run: OpenRun | FinishedRun, render: RenderText): readonly RunLine[] {
  if (run.status === "finished") return [endLine(run, render)];
  const { phase, cancelling } = run;
  const view = viewRun(run);
  const { stateText } = view;
  if (cancelling !== undefined) return [{ key: `cancelling:${stateText}`, lines: [`  ! ${stateText}`] }];
  switch (phase.name) {
    case "manual":
      return manualLines(run, phase, render);
    case "asking":
      return [
        {
          key: `prompt:${view.prompt}`,
          lines: [
            ...titleLines(run, render),
            ...render(phase.text, phase.step, "    "),
            ...answerOptions(run).flatMap(({ value, label }) =>
              label.toLowerCase() === value.toLowerCase() ? [] : render(`${value}: ${label}`, phase.step, "      "),
            ),
            ...labelledLines(run, phase.step, render),
            `    answer with ${expectedAnswer(view)}: ${choiceCommand("answer", view)}`,
          ],
        },
      ];
    case "locking":
      return phase.heldBy === undefined ? [] : [lockLine(phase.heldBy, nextActionLines(run))];
    case "held":
    case "stuck":
    case "unknown": {
      // The key includes the attempt, so that a retry that fails with the same message is printed again.
      const key = `${phase.name}:${phase.step}:${attemptsOf(run, phase.step)}.${run.gates.length}:${stateText}`;
      const printed = currentProgramOutput(run);
      const wrote = printedLines(printed && viewProgramOutput(printed, LAST_LINES), "    ");
      const exits = exitLines(run);
      return [
        {
          key: `${key}:${exits.length > 0}`,
          lines: [
            ...titleLines(run, render),
            `  ${render(`! ${stateSentence(run)}`, phase.step).join("\n")}`,
            ...wrote,
            ...exits,
          ],
        },
      ];
    }
    case "waiting":
    case "attempted":
    case "probing":
      return workLines(run, phase, render);
    default:
      return [];
  }
}

function workLines(
  run: OpenRun,
  phase: { step: string; progress?: string | undefined },
  render: RenderText,
): readonly RunLine[] {
  if (phase.progress === undefined) return [];
  return [{ key: `working:${phase.step}`, lines: titleLines(run, render) }, ...progressLines(run, phase.step, render)];
}

function endLine(run: FinishedRun, render: RenderText): RunLine {
  const { heading, text } = outcomeOf(run);
  const label = shownState(run) === "sealed" ? heading : heading.toUpperCase();
  const sentences = [finalNodesText(run) ?? [], `${label}: ${text}`].flat();
  return { key: "finished", lines: sentences.map((sentence) => render(sentence, undefined).join("\n")) };
}

function titleLines(run: OpenRun, render: RenderText): readonly string[] {
  return render(`▸ ${nextOf(run).action}`, undefined, "  ");
}

function manualLines(run: OpenRun, phase: ManualPhase, render: RenderText): readonly RunLine[] {
  const { step } = phase;
  const task = taskOf(run, phase);
  const text = render(task.text, step, "    ");
  const commands = task.commands.map((command) => `    $ ${command}`);
  const view = viewRun(run);
  const hasPlainDone =
    view.choices.includes("confirm-manual") && labelledChoices(run).every(({ choice }) => choice !== "confirm-manual");
  const lines = [
    ...titleLines(run, render),
    ...(task.textLeads ? [...text, ...commands] : [...commands, ...text]),
    ...(hasPlainDone ? [`    when it is done: ${choiceCommand("confirm-manual", view)}`] : []),
    ...labelledLines(run, step, render),
  ];
  return [{ key: `prompt:${view.prompt}`, lines }, ...progressLines(run, step, render)];
}

/** Lists the step's button labels, each with the terminal command that has the same effect. */
function labelledLines(run: OpenRun, step: string, render: RenderText): readonly string[] {
  const view = viewRun(run);
  const { consequence = "" } = exitLabels(run);
  return labelledChoices(run).flatMap(({ choice, label, value }) => [
    `    ${cleanText(label)}: ${choiceCommand(choice, view, value)}`,
    ...(choice === "skip" && consequence !== "" ? render(consequence, step, "        ") : []),
  ]);
}

/** Each line has its own key, so advice is not printed again when only a figure above it has changed. */
function progressLines(run: OpenRun, step: string, render: RenderText): readonly RunLine[] {
  const progress = progressText(run);
  if (progress === undefined) return [];
  const parts = progress.includes("```") ? [progress] : progress.split("\n");
  return parts.map((part, index) => ({
    key: `progress:${step}:${part}`,
    lines: render(index === 0 ? `… ${part}` : part, step, "    "),
  }));
}

/** Prints every choice as a full command, because the reader may be at another terminal than the prompt. */
function nextActionLines(run: OpenRun): readonly string[] {
  const view = viewRun(run);
  return view.choices.map((choice) => `      ${choiceCommand(choice, view)}`);
}

function lockLine({ runId, since }: LockHolder, ways: readonly string[]): RunLine {
  return {
    key: `lock:${runId}:${since}`,
    lines: [
      `  ! waiting for the cluster: run ${runId} has held its lock since ${new Date(since).toISOString()}`,
      ...ways,
    ],
  };
}

function attemptsOf(run: OpenRun, step: string): number {
  return run.steps.find(({ id }) => id === step)?.attempts ?? 0;
}

/** Prefixes each line of an external program's output with a bar, so that it is not mistaken for sealwatch's own. */
export function printedLines(printed: ProgramOutputView | undefined, indent: string): readonly string[] {
  if (printed === undefined) return [];
  return [`${indent}${printed.caption}`, ...printed.text.split("\n").map((line) => `${indent}│ ${line}`.trimEnd())];
}

/**
 * The commands for the run's choices. They are hidden while a person has to run the approved command by hand, so that
 * only that command is on the screen.
 */
function exitLines(run: OpenRun): readonly string[] {
  return isByHand(run) && openFallback(run)?.instruction?.isExpired !== true ? [] : nextActionLines(run);
}
