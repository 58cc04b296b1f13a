import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import type { FormattedText } from "../../runbook/formatting.ts";
import { whyNotApprove } from "../../runs/engine/decide-vote.ts";
import type { AskingPhase, Gate, LockHolder, ManualPhase, OpenRun } from "../../runs/engine/run.ts";
import {
  describeValidAnswers,
  choiceCommand,
  viewGate,
  viewRun,
  type RunChoice,
  type RunView,
} from "../../runs/engine/view.ts";
import type { Blocker } from "../../runs/screen/blocker.ts";
import { adviceOf, progressText } from "../../runs/screen/failure.ts";
import { labelledChoices } from "../../runs/screen/exits.ts";
import { currentTitle, helpOf, approvalRequestOf, subjectOf, taskOf } from "../../runs/screen/request.ts";
import { nextOf, stateSentence, type ScreenContext } from "../../runs/screen/screen.ts";
import {
  answerForm,
  approveForm,
  changeForm,
  exitForms,
  leaveForm,
  optionsForm,
  otherForms,
  rejectForm,
  stopBlockerForm,
  type FormContext,
} from "./run-forms.ts";
import { formatRelativeTime, inline, prose, timeTag } from "./text.ts";

/** Formats a step's text; without `step`, the current one. */
export type FormatStepText = (text: string, step?: string) => FormattedText;

/** What an open run waits for, with the form that answers it, and then everything else that can be done. */
export function waitPanels(run: OpenRun, offer: FormContext & ScreenContext, formatStepText: FormatStepText): Html {
  const view = viewRun(run);
  const phase = view.state === "waiting" ? run.phase : undefined;
  const { blocker } = offer;
  const needsAttention = ["stuck", "unknown", "held"].includes(phase?.name ?? "");
  return html`${blocker === undefined ? view.lockHeldBy && lockPanel(view.lockHeldBy, offer.now) : blockerPanel(blocker, offer)}
    ${phase?.name === "gate" && gatePanel(run, phase.gate, offer)}
    ${phase?.name === "asking" && questionPanel(run, phase, formatStepText, offer)}
    ${phase?.name === "manual" && manualPanel(run, phase, formatStepText, offer)}
    ${needsAttention && html`<section class="call"><h2>${inline(nextOf(run).action)}</h2>${prose(formatStepText(stateSentence(run)))}${adviceBlock(run)}${exitForms(run, offer)}</section>`}
    ${changeForm(run, offer)}
    ${otherChoices(run, offer)}`;
}

function adviceBlock(run: OpenRun): Html | undefined {
  const advice = adviceOf(run);
  if (advice === undefined) return undefined;
  const { text, command, help } = advice;
  if (command) return html`<p>${inline(text)}</p><pre>${command}</pre>`;
  return html`<p class="banner warn">${inline(text)}</p>${help !== undefined && prose(help)}`;
}

function blockerPanel(blocker: Blocker, offer: FormContext): Html {
  return html`<section class="call"><h2>The cluster is locked</h2>
    <p>${blocker.says} <a href="/runs/${encodeURIComponent(blocker.runId)}">See that run</a></p>
    ${stopBlockerForm(blocker, offer)}
  </section>`;
}

function lockPanel({ runId, since }: LockHolder, now: Timestamp): Html {
  return html`<section class="call"><h2>The cluster is locked</h2>
    <p>Run <a href="/runs/${encodeURIComponent(runId)}"><code>${runId}</code></a> has held the lock since ${timeTag(since)}, ${formatRelativeTime(since, now)}.</p>
    <p class="soft">The lock is released when that run ends. <code class="command">sealwatch locks</code> lists all locks; an admin can remove one with <code>sealwatch break-lock</code>.</p>
  </section>`;
}

function gatePanel(run: OpenRun, open: Gate, offer: FormContext): Html {
  const { now } = offer;
  const gate = viewGate(open);
  const onCall = offer.onCall.filter((by) => whyNotApprove(run, open, { by, at: now }) === undefined);
  const { who, why, warnings, meanwhile } = approvalRequestOf(run, open);
  return html`<section class="call"><h2>Approval needed</h2>
    <p><b>${who} asks: ${inline(currentTitle(run))}.</b> ${why}</p>
    ${warnings.map((warning) => html`<p class="banner warn">${inline(warning)}</p>`)}
    ${gate.differences.length > 0 && html`<p><b>Changed since the earlier approval, which no longer counts:</b></p>${list(gate.differences)}`}
    <p><b>${subjectOf(gate)}</b> ${inline(gate.call)}</p>
    <p><b>Cost</b> ${inline(gate.cost)}</p>
    ${approveForm(run, open, offer)}${rejectForm(run, open, offer)}${adviceBlock(run)}
    ${meanwhile !== undefined && html`<p><b>Meanwhile</b></p>${prose(formatRunText(run, meanwhile, gate.step))}`}
    <dl><dt>Action</dt><dd>${inline(gate.ask)} <span class="soft">${gate.danger}</span></dd>
      ${gate.requestedBy === undefined && html`<dt>Preconditions</dt><dd><details id="preconditions-${gate.id}"><summary id="preconditions-${gate.id}-summary">${gate.facts.length} checked</summary>${list(gate.facts)}</details></dd>`}
      <dt>Proof</dt><dd>${inline(gate.proof)}</dd>
      <dt>Approvals</dt><dd><b>${gate.approvedBy.length} of ${gate.approvals}</b>${gate.approvedBy.length > 0 && ` (${gate.approvedBy.join(", ")})`}${gate.notTheStarter && ", not from the person who started the run or is in charge of it"}${gate.requestedBy !== undefined && `, not from ${gate.requestedBy}`}${gate.groups.length > 0 && html`, from ${gate.groups.join(" or ")}`}</dd>
      ${onCall.length > 0 && html`<dt>On call, and may approve</dt><dd>${onCall.map(({ name }) => name).join(", ")}</dd>`}
      ${gate.phrase !== undefined && html`<dt>Phrase to type</dt><dd><code>${gate.phrase}</code></dd>`}
      <dt>Plan</dt><dd><code>${gate.planHash.slice(0, 12)}</code> <span class="soft">an approval counts for this plan only: compare it with the one shown where you approve</span></dd>
      <dt>Expires</dt><dd>${timeTag(gate.expiresAt)}, ${formatRelativeTime(gate.expiresAt, now)}</dd></dl>
  </section>`;
}

function list(sentences: readonly string[]): Html {
  return html`<ul>${sentences.map((sentence) => html`<li>${inline(sentence)}</li>`)}</ul>`;
}

function questionPanel(
  run: OpenRun,
  { text, answer }: AskingPhase,
  formatStepText: FormatStepText,
  offer: FormContext,
): Html {
  const view = viewRun(run);
  const hint = view.question?.phrase === undefined && html`<p>Answer with <b>${describeValidAnswers(answer)}</b></p>`;
  return html`<section class="call"><h2>${inline(currentTitle(run))}</h2>${prose(formatStepText(text))}
    ${leaveForm(run, offer)}${optionsForm(run, offer) ?? html`${hint}${answerForm(run, answer, offer)}`}
  </section>`;
}

function progressOf(progress: string, formatStepText: FormatStepText): Html {
  return progress.includes("\n")
    ? prose(formatStepText(progress))
    : html`<p><b>${inline(formatStepText(progress))}</b></p>`;
}

function manualPanel(run: OpenRun, phase: ManualPhase, formatStepText: FormatStepText, offer: FormContext): Html {
  const task = taskOf(run, phase);
  const text = prose(formatStepText(task.text));
  const commands = task.commands.map((command) => html`<pre>${command}</pre>`);
  return html`<section class="call"><h2>${inline(currentTitle(run))}</h2>
    ${task.textLeads ? [text, ...commands] : [...commands, text]}
    ${phase.progress !== undefined && progressOf(progressText(run) ?? "", formatStepText)}${adviceBlock(run)}
    <p class="soft">${task.secretWarning} ${task.ending}</p>
    ${exitForms(run, offer)}
  </section>`;
}

/** Help, and the other ways to go on or to stop. They stay less prominent than the task. */
function otherChoices(run: OpenRun, offer: FormContext): Html {
  const forms = otherForms(run, offer);
  const { signInUrl } = offer;
  const help = helpOf(run).map(({ title, text }) => html`<p><b>${title}</b></p>${prose(text)}`);
  return html`${signInUrl !== undefined && html`<p><a class="button go" href="${signInUrl}">Sign in to answer here</a></p>`}
    ${forms === undefined && html`<p class="soft">Answer in the run's Slack thread, or in a terminal.</p>`}
    <div class="actions"><details id="help" class="choice"><summary id="help-summary">Not working?</summary>${help}</details>
      ${forms}
      <details id="commands" class="choice"><summary id="commands-summary">In a terminal</summary>${commandList(run)}</details></div>
    ${forms !== undefined && html`<noscript><p><a href="/runs/${encodeURIComponent(run.id)}">Reload this page</a> to see how the run goes on.</p></noscript>`}`;
}

/** A command to copy for each thing that people may do now. */
function commandList(run: OpenRun): Html {
  const view = viewRun(run);
  const { gate, choices } = view;
  const labelled = labelledChoices(run);
  const commands = [
    ...labelled.map(({ label, choice, value }) => [label, choiceCommand(choice, view, value)]),
    ...choices
      .filter((choice) => labelled.every((each) => each.choice !== choice))
      .map((choice) => [CHOICE_LABELS[choice], choiceCommand(choice, view)]),
  ].map(([label, command]) => html`<dt>${label}</dt><dd><pre>${command}</pre></dd>`);
  return html`<dl class="commands">${commands}
      ${gate !== undefined && choices.includes("approve") && html`<dt>bypass the gate alone (break-glass, if it is allowed)</dt><dd><pre>${breakGlass(view)}</pre></dd>`}
      <dt>take charge of the run</dt><dd><pre>sealwatch take-over ${view.id}</pre></dd>
      <dt>add a note</dt><dd><pre>sealwatch note ${view.id} 'TEXT'</pre></dd></dl>`;
}

const CHOICE_LABELS: Readonly<Record<RunChoice, string>> = {
  approve: "approve",
  reject: "reject, with a reason",
  answer: "answer",
  "confirm-manual": "confirm that it is done",
  retry: "try again",
  reopen: "re-open the run: its calls are needed although the alert is resolved",
  skip: "skip, with a reason",
  "mark-done": "mark it as done, with a reason",
  abort: "abort, with a reason",
};

function breakGlass({ id, gate, cluster }: RunView): string {
  return `sealwatch approve ${shellWord(id)} ${shellWord(gate?.id ?? "")} --break-glass --phrase ${shellWord(cluster)} --reason 'WHY'`;
}
