import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html, type HtmlValue } from "../../lib/html.ts";
import { covers, type Actor, type Person } from "../../people/access/person.ts";
import type { AnswerSpec } from "../../runbook/input-schema.ts";
import { whyNotApprove } from "../../runs/engine/decide-vote.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { stepTarget } from "../../runs/engine/prompt.ts";
import { changeableAnswer } from "../../runs/engine/rewind.ts";
import type { Gate, OpenRun } from "../../runs/engine/run.ts";
import { viewRun, type RunChoice, type RunView } from "../../runs/engine/view.ts";
import type { Blocker } from "../../runs/screen/blocker.ts";
import { exitLabels, mayReportDone, skipConsequence } from "../../runs/screen/exits.ts";
import { answerOptions, subjectOf } from "../../runs/screen/request.ts";
import { LONGEST_TEXT } from "../requests.ts";
import type { SignIn } from "../sign-in/sign-in.ts";
import { valueField } from "./fields.ts";
import { inline } from "./text.ts";

/** Why a form was refused, and what was typed into it, without secrets. After a warning, the person may go on. */
export type Refusal = {
  readonly why: string;
  readonly typed: Readonly<Record<string, string>>;
  readonly isWarning?: boolean;
};

/** Whom a run can be handed to, and who can be called for help. */
export type Team = { readonly responders?: readonly Person[]; readonly help?: SignIn["help"] };

/** Decides which forms a run's page offers. This is only a convenience: the engine validates every request itself. */
export type FormContext = Team & {
  readonly now: Timestamp;
  /** Undefined if the visitor is not signed in. */
  readonly actor: Actor | undefined;
  readonly signInUrl: string | undefined;
  readonly breakGlass: boolean;
  readonly onCall: readonly Actor[];
  /** The nodes of the run's cluster. */
  readonly nodes: readonly string[];
  readonly refusal?: Refusal;
};

/** The form names the gate and the plan on this page, so it cannot approve a later one. */
export function approveForm(run: OpenRun, gate: Gate, { actor, now }: FormContext): Html | undefined {
  if (actor === undefined) return undefined;
  const refused = whyNotApprove(run, gate, { by: actor, at: now });
  if (refused !== undefined) return html`<p class="banner idle">${refused.refused}.</p>`;
  const id = `approve-${gate.id}`;
  const guard =
    gate.phrase === undefined
      ? html`<label class="tick"><input type="checkbox" id="${id}" required /> I have read the ${subjectOf(gate).toLowerCase()} and its cost</label>`
      : phraseField(id, gate.phrase);
  const hidden = { type: "approve", gateId: gate.id, planHash: gate.planHash };
  return form(
    run.id,
    hidden,
    html`${guard}<button class="${gate.phrase === undefined ? "go" : "danger"}" id="${id}-send">Approve</button>`,
  );
}

export function answerForm(run: OpenRun, answer: AnswerSpec, formContext: FormContext): Html | undefined {
  if (!mayAnswer(formContext)) return undefined;
  const view = viewRun(run);
  const { currentStep: step = "", prompt = "", question } = view;
  const hidden = { type: "answer", step, prompt };
  if (question?.phrase !== undefined) {
    const name = phraseField(`answer-${step}`, question.phrase, "value");
    return form(view.id, hidden, html`${name}<button class="danger" id="answer-${step}-send">Continue</button>`);
  }
  const field = valueField(answer, {
    id: `answer-${step}`,
    name: "value",
    label: "Your answer",
    value: typedIn("answer", "value", formContext),
    nodes: formContext.nodes,
  });
  return form(
    view.id,
    hidden,
    html`${field}<button class="${!exitLabels(run).isDecision && "go"}" id="answer-${step}-send">Answer</button>`,
  );
}

/** One button for each answer; undefined if it needs a field. */
export function optionsForm(run: OpenRun, formContext: FormContext): Html | undefined {
  const options = answerOptions(run);
  if (!mayAnswer(formContext) || options.length === 0) return undefined;
  const { step, prompt } = stepTarget(run);
  // Beside a task, the answers are styled as links, so that the task stays the most prominent thing.
  const style = run.phase.name === "manual" && "link";
  const row = options.map(
    ({ value, label }, index) =>
      html`<button${style && html` class="${style}"`} id="answer-${step}-${index}" name="value" value="${value}">${label}</button>`,
  );
  return form(run.id, { type: "answer", step, prompt }, row);
}

export function changeForm(run: OpenRun, formContext: FormContext): Html | undefined {
  const question = changeableAnswer(run);
  if (!mayAnswer(formContext) || question === undefined) return undefined;
  const body = html`<span class="soft">${shownText(question)}</span> <button id="change-${question.id}">Change last answer</button>`;
  return form(run.id, { type: "change-answer", ...stepTarget(run, question.id) }, body);
}

/** A task's Done, and the other exits that its runbook has labelled. */
export function exitForms(run: OpenRun, formContext: FormContext): Html | undefined {
  if (!mayAnswer(formContext)) return undefined;
  const { id, choices, currentStep: step = "", prompt = "" } = viewRun(run);
  const { done, isDecision } = exitLabels(run);
  const button = html`<button class="${!mayReportDone(run) && !isDecision && "go"}" id="confirm-${step}">${done}</button>`;
  const finish =
    (choices.includes("confirm-manual") || mayReportDone(run)) &&
    form(id, { type: "confirm-manual", step, prompt }, button);
  const leave = leaveForm(run, formContext);
  return html`<div class="actions">${isDecision ? [leave, finish] : [finish, leave]}${optionsForm(run, formContext)}</div>`;
}

/** The skip, if it has a label. */
export function leaveForm(run: OpenRun, formContext: FormContext): Html | undefined {
  const { skip, isDecision, consequence } = exitLabels(run);
  if (!mayAnswer(formContext) || skip === undefined) return undefined;
  const { step, prompt } = stepTarget(run);
  const [key, hidden] = [`leave-${step}`, { type: "skip", step, prompt, reason: skip }];
  if (consequence === undefined) return form(run.id, hidden, html`<button id="${key}-send">${skip}</button>`);
  const options = { runId: run.id, key, button: skip, hidden, isButton: isDecision };
  return collapsedForm(options, formContext, html`<p>${inline(consequence)}</p>`);
}

/** Reject is shown beside Approve, so that approving is not the only visible answer. */
export function rejectForm({ id: runId }: OpenRun, gate: Gate, formContext: FormContext): Html | undefined {
  if (!mayAnswer(formContext)) return undefined;
  const key = `reject-${gate.id}`;
  const typed = typedIn("reject", "reason", formContext);
  return collapsedForm(
    { runId, key, button: "Reject", hidden: { type: "reject", gateId: gate.id }, isButton: true },
    formContext,
    textField(`${key}-reason`, "reason", "Why must this not be done?", typed),
  );
}

export function stopBlockerForm({ runId, owner }: Blocker, formContext: FormContext): Html | undefined {
  if (!mayAnswer(formContext)) return undefined;
  const key = `stop-${runId}`;
  const reason = textField(`${key}-reason`, "reason", "Why? Stopping it undoes nothing.");
  return collapsedForm({ runId, key, button: `Stop ${owner}'s run`, hidden: { type: "abort" } }, formContext, reason);
}

/** The choices that have no panel of their own: the button's label, and what the person is asked to write. */
const OTHERS: Readonly<Partial<Record<RunChoice, readonly [button: string, asks?: string]>>> = {
  retry: ["Try again"],
  reopen: ["Re-open the run"],
  "mark-done": ["It took effect", "How do you know that it took effect?"],
  skip: ["Skip", "Why can this step be left out?"],
  abort: ["Abort", "Why do you end this run?"],
};

/** Undefined for a visitor who may not answer runs. */
export function otherForms(run: OpenRun, formContext: FormContext): Html | undefined {
  if (!mayAnswer(formContext)) return undefined;
  const view = viewRun(run);
  const { id, choices, currentStep: step = "", prompt = "" } = view;
  const isUnknown = choices.includes("mark-done");
  const forms = choices.map((type) => {
    const [button, question = isUnknown ? "How do you know that it took no effect?" : undefined] = OTHERS[type] ?? [];
    if (button === undefined) return undefined;
    // An abort is about the whole run, so its form stays as it is while the run moves on.
    const key = type === "abort" ? type : `${type}-${step}`;
    const hidden = type === "abort" ? { type } : { type, step, prompt };
    if (question === undefined) return form(id, hidden, html`<button id="${key}">${button}</button>`);
    return collapsedForm(
      { runId: id, key, button, hidden },
      formContext,
      html`${type === "skip" && html`<p>${inline(skipConsequence(run))}</p>`}${textField(`${key}-reason`, "reason", question, typedIn(type, "reason", formContext))}`,
    );
  });
  return html`${forms}${breakGlassForm(view, formContext)}`;
}

export function joinForm(runId: string): Html {
  return form(runId, { type: "join" }, html`<button class="go" id="join-${runId}">Join</button>`);
}

function breakGlassForm({ id, cluster, gate, choices }: RunView, formContext: FormContext): Html | undefined {
  if (gate === undefined || !choices.includes("approve") || !formContext.breakGlass) return undefined;
  const key = `break-glass-${gate.id}`;
  const hidden = { type: "break-glass", gateId: gate.id, planHash: gate.planHash };
  const question = "You pass this gate alone. Why must one person be enough? Everyone will see this.";
  const fields = html`${textField(`${key}-reason`, "reason", question, typedIn("break-glass", "reason", formContext))}${phraseField(`${key}-phrase`, cluster)}`;
  return collapsedForm({ runId: id, key, button: "Break-glass", hidden }, formContext, fields);
}

export function mayAnswer({ actor }: FormContext): boolean {
  return covers(actor?.role, "responder");
}

export function typedIn(type: string, field: string, { refusal }: FormContext): string | undefined {
  return refusal?.typed["type"] === type ? refusal.typed[field] : undefined;
}

type Hidden = Readonly<Record<string, string>>;

export function form(runId: string, hidden: Hidden, body: HtmlValue): Html {
  const fields = Object.entries(hidden).map(
    ([name, value]) => html`<input type="hidden" name="${name}" value="${value}" />`,
  );
  return html`<form method="post" action="/runs/${encodeURIComponent(runId)}">${fields}${body}</form>`;
}

type CollapsedFormOptions = {
  readonly runId: string;
  readonly key: string;
  readonly button: string;
  readonly hidden: Hidden;
  /** While the form is collapsed, it looks like a button instead of a link. */
  readonly isButton?: boolean;
};

/** A form that takes two presses, so that an accidental tap does nothing. A refused form stays open. */
export function collapsedForm(
  { runId, key, button, hidden, isButton = false }: CollapsedFormOptions,
  { refusal }: FormContext,
  fields: Html,
): Html {
  const isOpen = refusal?.typed["type"] === hidden["type"] && refusal?.isWarning !== true;
  return html`<details class="choice" id="${key}" ${isOpen && "open"}><summary id="${key}-summary"${isButton && html` class="button"`}>${button}…</summary>
    ${form(runId, hidden, html`${fields}<button id="${key}-send">${button}</button>`)}</details>`;
}

export function textField(id: string, name: string, label: string, value = ""): Html {
  return html`<label>${label}<textarea id="${id}" name="${name}" rows="2" maxlength="${LONGEST_TEXT}" required>${value}</textarea></label>`;
}

/** A phone must neither capitalise nor suggest the phrase. */
function phraseField(id: string, phrase: string, name = "phrase"): Html {
  return html`<label>Type the cluster's name, <code>${phrase}</code><input id="${id}" name="${name}" required autocomplete="off" autocapitalize="none" autocorrect="off" spellcheck="false" /></label>`;
}
