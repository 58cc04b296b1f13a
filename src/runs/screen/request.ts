import { formatRunText } from "../../runbook/format-filled.ts";
import { formatWritten, type Formatted } from "../../runbook/formatting.ts";
import { optionsOf } from "../../runbook/input-value.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { briefingOf } from "../engine/briefing.ts";
import { DRILL_WARNING } from "../engine/drill-warning.ts";
import type { Gate, Manual, OpenRun } from "../engine/run.ts";
import { readsAsWarning, type AnyRun } from "./remarks.ts";

/** Work for a person. */
export type Task = {
  readonly text: string;
  readonly commands: readonly string[];
  /** The text leads up to the commands or puts a condition on them, so it must be read first. */
  readonly textLeads: boolean;
  readonly secretWarning: string | undefined;
};

const LEADS =
  /\b(?:commands? below|following|before (?:you|running|this)|only (?:if|when|after)|unless|make sure|(?:do not|don't|never) run)\b|(?:^|[.:] )first\b|\bfirst[.:]|:\s*$/iu;

export function taskOf(run: OpenRun, { step, text, commands }: Manual): Task {
  const first = run.steps.find(({ id, kind, attempts }) => kind === "manual" && attempts > 0 && needsSecret(run, id));
  const secretWarning = first?.id === step ? "Do not paste key shares or tokens here." : undefined;
  return { text, commands, textLeads: LEADS.test(text), secretWarning };
}

function needsSecret(run: OpenRun, step: string): boolean {
  const { text = "", commands = [] } = briefingOf(run, step);
  return /operator (?:unseal|rekey|generate-root|init)|key share|(?:unseal|recovery) key|token/iu.test(
    [text, ...commands].join(" "),
  );
}

/** The title of the current step. A task that watches a node names it. */
export function currentTitle({ phase, steps }: OpenRun): string {
  if (phase.name === "between") return "";
  const title = steps.find(({ id }) => id === phase.step)?.title ?? phase.step;
  const node = phase.name === "manual" ? phase.watch?.call.with["node"] : undefined;
  return typeof node !== "string" || title.includes(node) ? title : `${title} (${node})`;
}

export type AnswerOption = { readonly value: string; readonly label: string };

/** More options than this are chosen from a list. */
const MOST_BUTTONS = 8;

/** The answers that take one click; empty if the run asks nothing, or the answer needs a form. */
export function answerOptions(run: OpenRun): readonly AnswerOption[] {
  if (run.phase.name !== "asking") return [];
  const step = stepAtPath(run, run.phase.step);
  const labels = new Map(Object.entries((step !== undefined && "ask" in step && step.labels) || {}));
  const values = optionsOf(run.phase.answer);
  return values.length > MOST_BUTTONS ? [] : values.map((value) => ({ value, label: labels.get(value) ?? value }));
}

/** What the current task calls its two exits. A skip with a label needs no typed reason. */
export function exitLabels(run: OpenRun): { readonly done: string; readonly skip: string | undefined } {
  const step = run.phase.name === "manual" ? stepAtPath(run, run.phase.step) : undefined;
  const labels = step !== undefined && "manual" in step ? step.labels : undefined;
  return { done: labels?.done ?? "Done", skip: labels?.skip };
}

/** What an approver reads beside the call and its cost. */
export type Motion = {
  readonly who: string;
  readonly why: string;
  readonly warnings: readonly string[];
  readonly meanwhile: string | undefined;
};

/** The reason is the answer or the input that is called `reason`, or else the runbook's title. */
export function motionOf(run: AnyRun, { step, plan }: Gate): Motion {
  const asked = run.steps.findLast(
    ({ id, kind, status }) => kind === "ask" && status === "done" && /(?:^|\.)reason$/u.test(id),
  );
  const reason = asked === undefined ? run.inputs["reason"] : run.results[asked.id]?.["answer"];
  const facts = plan.preconditions.filter(({ ok, text }) => !ok || readsAsWarning(text)).map(({ text }) => text);
  return {
    who: run.assignee.name,
    why: typeof reason === "string" && reason !== "" ? `"${reason}"` : run.runbook.title,
    warnings: [...(run.drill ? [DRILL_WARNING] : []), ...facts],
    meanwhile: briefingOf(run, step).meanwhile || undefined,
  };
}

export type HelpPart = { readonly title: string; readonly text: Formatted };

/** What is behind "Not working?": the step's own help, and then what every runbook has. */
export function helpOf(run: OpenRun): readonly HelpPart[] {
  const { escalate, rollback } = run.runbook;
  const step = "step" in run.phase ? run.phase.step : "";
  const { help = "" } = briefingOf(run, step);
  return [
    ...(help === "" ? [] : [{ title: "Troubleshooting", text: formatRunText(run, help, step) }]),
    { title: "Escalation", text: formatWritten(escalate) },
    ...(rollback === undefined ? [] : [{ title: "Rollback", text: formatWritten(rollback) }]),
  ];
}
