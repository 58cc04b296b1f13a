import { exhaustive } from "../../lib/exhaustive.ts";
import type { Failure } from "../../lib/failure.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { guardOf, isWithdrawn } from "../../runs/engine/guard.ts";
import { printedNow } from "../../runs/engine/printed.ts";
import type { Asking, LockHolder, Manual, OpenRun, Phase, Unknown } from "../../runs/engine/run.ts";
import { answerWords, viewRun, type RunChoice } from "../../runs/engine/view.ts";
import { ACTIONS, KEYS, writeValue, type OpenKind } from "../ids.ts";
import { buttons, context, say, section, type Block, type Button, type Content, type Wanted } from "./content.ts";
import { isAsked, shortageWords } from "./gate.ts";
import { bold, code, codeBlock, escape, line, mentions, time } from "./mrkdwn.ts";
import { printedBlocks } from "./printed.ts";
import type { Question } from "./reminders.ts";
import type { RunContext } from "./run-context.ts";
import { resultWords, stepSign, stepTitle, type AnyRun } from "./run-words.ts";
import { runText } from "./runbook-text.ts";

/** `question` is set if the message gets a reminder when it is not answered. */
type Asked = { readonly message: Wanted; readonly question: Question | undefined };

/** The message for what the run is waiting for a person to do, if anything. Gates have their own message. */
// oxlint-disable-next-line complexity -- one case a phase
export function askedNow(run: OpenRun, draw: RunContext): Asked | undefined {
  const { phase } = run;
  // A run that is being aborted asks no more questions.
  if (run.cancelling !== undefined) return undefined;
  const mention = mentionAssignee(run, draw);
  const asks = (kind: AskingKind, which: string, content: Content): Asked =>
    asked({ run, kind, which, mention }, content);
  switch (phase.name) {
    case "manual": {
      const { message, question } = asks("manual", attemptOf(run, phase.step), manualMessage(run, phase, mention));
      return { message: { ...message, urgent: isWithdrawn(phase) }, question };
    }
    case "stuck":
      return asks("stuck", attemptOf(run, phase.step), stuckMessage(run, phase.step, phase.failure, mention));
    case "unknown":
      return asks("unknown", phase.attempt.id, unknownMessage(run, phase, mention));
    case "asking":
      return asks("asking", attemptOf(run, phase.step), askMessage(run, phase, mention));
    case "held":
      return asks("held", `${attemptOf(run, phase.step)}.${run.gates.length}`, heldMessage(run, phase, mention));
    case "locking": {
      if (phase.heldBy === undefined) return undefined;
      // No reminder: it waits for another run, not for a person.
      const { message } = asks("locked", phase.heldBy.runId, lockedMessage(run, phase.step, phase.heldBy));
      return { message, question: undefined };
    }
    case "between":
    case "checking":
    case "waiting":
    case "planning":
    case "gate":
    case "rechecking":
    case "attempted":
    case "probing":
      return undefined;
    default:
      return exhaustive(phase);
  }
}

export function gateQuestions(run: OpenRun, { approversOf }: RunContext): readonly Question[] {
  return run.gates
    .filter((record) => isAsked(run, record))
    .map(({ gate }) => ({
      key: KEYS.gate(run.id, gate.id),
      asks: `*approval needed:* ${line(stepTitle(run, gate.step))}`,
      mention: mentions(approversOf(run, gate).all),
      shortage: shortageWords(gate, approversOf(run, gate)),
      expiresAt: gate.expiresAt,
    }));
}

type AskingKind = Exclude<OpenKind, "calling">;
type QuestionParts = {
  readonly run: OpenRun;
  readonly kind: AskingKind;
  readonly which: string;
  readonly mention: string;
};

const KIND_WORDS: Readonly<Record<AskingKind, string>> = {
  manual: "*manual step:*",
  stuck: "*a step failed and needs a decision:*",
  unknown: "*did it happen?*",
  asking: "*a question:*",
  locked: "*the cluster is locked:*",
  held: "*held back, the alert is resolved:*",
};

function asked({ run, kind, which, mention }: QuestionParts, content: Content): Asked {
  const step = stepOf(run.phase);
  const key = KEYS.open(run.id, kind, step, which);
  const asks = `${KIND_WORDS[kind]} ${line(stepTitle(run, step))}`;
  return { message: { key, mode: "open", urgent: true, ...content }, question: { key, asks, mention } };
}

function stepOf(phase: Phase): string {
  return "step" in phase ? phase.step : "";
}

/** Mentions the person in charge. A person who is not in the configuration has the id `slack:<member id>`. */
function mentionAssignee({ assignee, startedBy, origin }: OpenRun, { memberOf }: RunContext): string {
  if (origin.mention !== undefined && assignee.id === startedBy.id) return mentions(origin.mention);
  const unlisted = /^slack:(?<member>.+)$/u.exec(assignee.id)?.groups?.["member"];
  const member = memberOf?.(assignee) ?? unlisted;
  return member === undefined ? "" : mentions([member]);
}

function attemptOf(run: OpenRun, step: string): string {
  const attempt = String(run.steps.find((record) => record.id === step)?.attempts ?? 1);
  // An edit notifies nobody, so an instruction that is withdrawn or comes back gets a new message.
  const revision = guardOf(run.phase)?.revision ?? 0;
  return revision > 1 ? `${attempt}.${revision}` : attempt;
}

/** The mentions (mrkdwn) in front of a question; empty if the person's Slack id is unknown. */
type Mention = string;

function manualMessage(run: OpenRun, phase: Manual, mention: Mention): Content {
  const title = head(
    mention,
    `${isWithdrawn(phase) ? ":no_entry:" : ":wrench: *Your turn:*"} ${line(stepTitle(run, phase.step))}`,
  );
  const watching =
    phase.watch === undefined || isWithdrawn(phase)
      ? undefined
      : `watching ${code(phase.watch.call.name)}; the run continues automatically once it sees the effect`;
  const blocks: Block[] = [
    section(`${title}\n${runText(run, phase.text, phase.step)}`),
    ...phase.commands.slice(0, 10).map((command) => section(codeBlock(command))),
    ...(phase.progress === undefined
      ? []
      : [section(`:hourglass_flowing_sand: ${runText(run, phase.progress, phase.step)}`)]),
    context(
      "enter key shares and tokens only on the node or in your own terminal when Vault asks, never here; sealwatch never asks for one",
      watching,
    ),
    choices(run, phase.step),
  ];
  return { text: title, blocks };
}

function stuckMessage(run: OpenRun, step: string, failure: Failure, mention: Mention): Content {
  const title = head(mention, `:raised_hand: *Failed:* ${line(stepTitle(run, step))}`);
  const blocks: Block[] = [
    section(`${title}\n${escape(failure.message)}`),
    ...printedBlocks(printedNow(run)),
    context(
      `reason ${code(failure.reason)}`,
      failure.retryable ? "trying again may help" : "trying again is unlikely to help until something changes",
    ),
    choices(run, step),
  ];
  return { text: `${title}: ${line(failure.message)}`, blocks };
}

/** A call whose outcome is unknown. sealwatch never repeats it by itself. */
function unknownMessage(run: OpenRun, phase: Unknown, mention: Mention): Content {
  const title = head(mention, `:question: *Did it happen?* ${line(stepTitle(run, phase.step))}`);
  const printed = printedNow(run);
  const sent = phase.output === undefined && printed === undefined ? "may have been sent" : "was sent";
  const blocks: Block[] = [
    section(
      `${title}\n${code(phase.plan.explain.call)} ${sent} ${time(phase.attempt.at)}, but sealwatch cannot tell whether it took effect.`,
    ),
    ...printedBlocks(printed),
    section(`*Evidence*\n${escape(phase.evidence)}\n*What would prove it*\n${escape(phase.plan.explain.proof)}`),
    context("check the cluster yourself first: trying again needs a new approval and repeats the call"),
    choices(run, phase.step),
  ];
  return { text: title, blocks };
}

function askMessage(run: OpenRun, { step, text, answer }: Asking, mention: Mention): Content {
  const title = head(mention, `:speech_balloon: *A question:* ${line(stepTitle(run, step))}`);
  const blocks: Block[] = [
    section(`${title}\n${runText(run, text, step)}`),
    context(`answer with ${line(answerWords(answer), 900)}`, "never a token or a key share"),
    choices(run, step),
  ];
  return { text: title, blocks };
}

/** Another run holds the cluster's lock. */
function lockedMessage(run: OpenRun, step: string, { runId, since }: LockHolder): Content {
  const title = `:no_entry_sign: *The cluster is locked:* ${line(stepTitle(run, step))}`;
  const blocks: Block[] = [
    section(`${title}\nRun ${code(runId)} has held the lock on ${code(run.cluster)} since ${time(since)}.`),
    context("this run continues automatically when the other one ends; the lock is never taken over silently"),
    choices(run, step),
  ];
  return { text: title, blocks };
}

/** A call that is held back because the alert is resolved. */
function heldMessage(run: OpenRun, phase: Extract<Phase, { name: "held" }>, mention: Mention): Content {
  const title = head(mention, `:double_vertical_bar: *Held back:* ${line(stepTitle(run, phase.step))}`);
  const blocks: Block[] = [
    section(`${title}\nThe alert is resolved, so ${code(phase.call.name)} is on hold.`),
    context("the run continues if the alert fires again or you re-open it here; otherwise abort it"),
    choices(run, phase.step),
  ];
  return { text: title, blocks };
}

function head(mention: Mention, title: string): string {
  return `${mention} ${title}`.trim();
}

/** The same choices as in the terminal; those without a button here are left out. */
function choices(run: OpenRun, step: string): Block {
  const value = writeValue(run.id, step);
  return buttons(
    ...viewRun(run).choices.flatMap((choice) => {
      const button = buttonOf(run, choice);
      return button === undefined ? [] : [{ ...button, value }];
    }),
  );
}

/** Undefined for a choice that is not offered on a question's message. */
export function buttonOf(run: OpenRun, choice: RunChoice): Omit<Button, "value"> | undefined {
  if (choice === "retry" && run.phase.name === "unknown") return RETRY_UNKNOWN;
  return BUTTONS[choice];
}

const RETRY_UNKNOWN = { action: ACTIONS.retryUnknown, text: "Try again…", style: "danger" } as const;

const BUTTONS: Readonly<Partial<Record<RunChoice, Omit<Button, "value">>>> = {
  "confirm-manual": {
    action: ACTIONS.manualDone,
    text: "I have done it",
    style: "primary",
    confirm: { title: "Is it done?", text: "The run will continue on the assumption that it is.", yes: "It is done" },
  },
  answer: { action: ACTIONS.answer, text: "Answer…", style: "primary" },
  retry: { action: ACTIONS.retry, text: "Try again", style: "primary" },
  reopen: {
    action: ACTIONS.reopen,
    text: "Re-open",
    confirm: {
      title: "Re-open the run?",
      text: "The run will continue even though the alert is resolved. Each call still needs its approvals.",
      yes: "Re-open",
    },
  },
  "mark-done": { action: ACTIONS.markDone, text: "It took effect…" },
  skip: { action: ACTIONS.skip, text: "Skip…" },
  abort: { action: ACTIONS.abort, text: "Abort run…", style: "danger" },
};

const CLOSED_KIND_WORDS: Readonly<Record<Exclude<OpenKind, "calling">, string>> = {
  manual: "Manual step",
  stuck: "Failed step",
  unknown: "Unknown outcome",
  asking: "Question",
  locked: "Waiting for the lock",
  held: "Held back",
};

const LONGEST = 800;

/**
 * A question that is no longer open: its text without the buttons, and the outcome. `before` is known only if this
 * process sent the question; otherwise a title replaces it.
 */
export function closedMessage(run: AnyRun, kind: OpenKind, step: string, before: Content | undefined): Content {
  if (kind === "calling")
    return say(`:stopwatch: *Took a while:* ${line(stepTitle(run, step))}; the result follows below.`);
  const outcome = outcomeWords(run, step);
  const title = `*${CLOSED_KIND_WORDS[kind]}, closed:* ${line(stepTitle(run, step))}`;
  // Nothing guards the commands of a closed message any more.
  const isGuarded = "remedy" in (stepAtPath(run, step) ?? {});
  const kept: readonly Block[] =
    before === undefined || isGuarded ? [section(title)] : before.blocks.filter((block) => block.type !== "actions");
  return { text: `${title}: ${outcome}`, blocks: [...kept, section(`*Closed:* ${outcome}`), ...noteBlocks(run, step)] };
}

function outcomeWords(run: AnyRun, step: string): string {
  const approved = approvedBy(run, step);
  if (approved !== undefined) return `:unlock: approved by ${approved}`;
  const record = run.steps.find((held) => held.id === step);
  const text = record?.text === undefined ? "" : `: ${line(record.text, LONGEST)}`;
  if (record?.status === "done" || record?.status === "failed" || record?.status === "skipped") {
    return `${stepSign(record.status)} the step is ${record.status}${text}`;
  }
  if (run.status === "finished") return `${resultWords(run.result)}, the run ended: ${line(run.text, LONGEST)}`;
  return "the run has moved on; see the latest message in this thread";
}

function approvedBy(run: AnyRun, step: string): string | undefined {
  if (run.status !== "open") return undefined;
  const { phase } = run;
  const made = phase.name === "attempted" || phase.name === "probing" || phase.name === "unknown";
  if (!made || phase.step !== step) return undefined;
  return phase.attempt.approvedBy.map((person) => bold(person.name)).join(", ");
}

/** The latest note by a person since the step began, such as the reason for skipping it. */
function noteBlocks(run: AnyRun, step: string): readonly Block[] {
  const since = run.steps.find((held) => held.id === step)?.startedAt ?? run.startedAt;
  const note = run.notes.findLast((held) => held.by !== undefined && held.at >= since);
  if (note?.by === undefined) return [];
  return [context(`${bold(note.by.name)} ${time(note.at)}: ${line(note.text, LONGEST)}`)];
}
