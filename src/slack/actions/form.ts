import type { types } from "@slack/bolt";
import { z } from "zod";
import { toFailure } from "../../lib/failure.ts";
import { redact } from "../../lib/secret.ts";
import type { Actor } from "../../people/access/person.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import type { RunRequest } from "../../runs/runner/ports.ts";
import type { Bot } from "../bot.ts";
import { section, type Block, type Content } from "../render/content.ts";
import { line } from "../render/mrkdwn.ts";
import { describeRunStatus, stepTitle } from "../render/run-status.ts";
import { ACTIONS, BLOCKS } from "../ids.ts";
import type { OpenedView, MessageLocation } from "../outgoing.ts";
import { inputValue, type SubmitBody } from "../payloads.ts";
import { classifySlackError } from "../web-client.ts";

/** Slack's trigger is valid for three seconds and opens one modal. */
type FormToOpen = { readonly triggerId: string; readonly title: string };

/** Returns the form, or the reason (mrkdwn) why there is none. It may be slow. */
type RenderForm = () => Promise<types.ModalView | string>;

const TOO_LATE = "Slack did not open the form in time. Nothing happened; press again.";
const NOT_SHOWN = "The form could not be shown. Nothing happened; press again.";
const FAILED = "Something failed here; see sealwatch's log. Nothing happened; press again, or use the web UI.";

/**
 * Opens a placeholder at once, because loading the form can outlast Slack's trigger, then replaces it with the result
 * of `render`. The placeholder shows no data: the person is not identified yet. Returns a message if Slack shows
 * nothing.
 */
export async function openForm(
  bot: Pick<Bot, "outgoing" | "logger" | "whyNoRuns">,
  { triggerId, title }: FormToOpen,
  render: RenderForm,
): Promise<string | undefined> {
  let opened: OpenedView;
  try {
    opened = await bot.outgoing.openView(
      triggerId,
      noticeModal(title, [section(":hourglass_flowing_sand: One moment…")]),
    );
  } catch (error) {
    const failure = classifySlackError(error);
    // Slack sometimes delivers a click twice; the other delivery has used the trigger and opened the form.
    if (failure.kind === "refused" && failure.error === "exchanged_trigger_id") return undefined;
    return failed(bot, "cannot open a form in slack", error, TOO_LATE);
  }
  const form = await tryRender(bot, render);
  try {
    await bot.outgoing.updateView(opened, typeof form === "string" ? noticeModal(title, [section(form)]) : form);
    return undefined;
  } catch (error) {
    // The person has closed the modal meanwhile and needs no message.
    const failure = classifySlackError(error);
    if (failure.kind === "refused" && failure.error === "not_found") return undefined;
    return failed(bot, "cannot show a form in slack", error, NOT_SHOWN);
  }
}

async function tryRender(
  bot: Pick<Bot, "logger" | "whyNoRuns">,
  render: RenderForm,
): Promise<types.ModalView | string> {
  try {
    return await render();
  } catch (error) {
    return failed(bot, "cannot render a form for slack", error, bot.whyNoRuns?.() ?? FAILED);
  }
}

function failed({ logger }: Pick<Bot, "logger">, what: string, error: unknown, say: string): string {
  logger.warn(what, { error: redact(toFailure(error).message) });
  return say;
}

export function noticeModal(title: string, blocks: readonly Block[]): types.ModalView {
  return {
    type: "modal",
    title: { type: "plain_text", text: title },
    close: { type: "plain_text", text: "Close" },
    blocks: [...blocks],
  };
}

export function modal(
  callbackId: string,
  labels: { readonly title: string; readonly submit: string },
  metadata: FormMetadata,
  blocks: readonly Block[],
): types.ModalView {
  return {
    type: "modal",
    callback_id: callbackId,
    private_metadata: JSON.stringify(withoutEmpty(metadata)),
    title: { type: "plain_text", text: labels.title },
    submit: { type: "plain_text", text: labels.submit },
    close: { type: "plain_text", text: "Cancel" },
    blocks: [...blocks],
  };
}

export function field(
  blockId: string,
  label: string,
  options: { readonly multiline?: boolean; readonly hint?: string; readonly initial?: string } = {},
): Block {
  return {
    type: "input",
    block_id: blockId,
    label: { type: "plain_text", text: label },
    ...(options.hint === undefined ? {} : { hint: { type: "plain_text", text: options.hint } }),
    element: {
      type: "plain_text_input",
      action_id: ACTIONS.input,
      multiline: options.multiline === true,
      ...(options.initial === undefined ? {} : { initial_value: options.initial }),
      max_length: 1000,
    },
  };
}

/**
 * A form's `private_metadata`: where it was opened and what it is about. It comes back from Slack and is not trusted.
 */
export const FormMetadata = z.object({
  runId: z.string().default(""),
  what: z.string().default(""),
  runbook: z.string().default(""),
  /** Digest of the runbook that the person was shown. */
  digest: z.string().default(""),
  /** Hash of the plan that the person was shown. */
  plan: z.string().default(""),
  dryRun: z.boolean().default(false),
  drill: z.boolean().default(false),
  /** The short id of the alert group, with `alert:` in front. */
  alert: z.string().default(""),
  inputs: z.record(z.string(), z.string()).default({}),
  channel: z.string(),
  thread: z.string().optional(),
});
export type FormMetadata = z.infer<typeof FormMetadata>;

export const NO_METADATA = {
  runId: "",
  what: "",
  plan: "",
  runbook: "",
  digest: "",
  alert: "",
  dryRun: false,
  drill: false,
  inputs: {},
} as const;

/** Empty values are left out; `FormMetadata` restores them as defaults. */
function withoutEmpty(metadata: FormMetadata): Partial<FormMetadata> {
  const isEmpty = (value: unknown): boolean =>
    value === "" || value === false || (typeof value === "object" && value !== null && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(metadata).filter(([, value]) => !isEmpty(value)));
}

/** Undefined if the text is not our metadata. */
export function readMetadata(text: string): FormMetadata | undefined {
  try {
    return FormMetadata.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

export function locationOf(metadata: FormMetadata): MessageLocation {
  return { channel: metadata.channel, threadTs: metadata.thread };
}

export function metadataOf(location: MessageLocation): Pick<FormMetadata, "channel" | "thread"> {
  return location.threadTs === undefined
    ? { channel: location.channel }
    : { channel: location.channel, thread: location.threadTs };
}

/** The prefix keeps the hash from being redacted: a bare SHA-256 looks like a key share. */
export function writePlan(planHash: string): string {
  return `sha256:${planHash}`;
}

export function readPlan({ plan }: FormMetadata): string {
  return plan.replace(/^sha256:/u, "");
}

/**
 * Handles a submitted form; its typed values were already checked for secrets. It has about two seconds; after that the
 * form closes and the outcome is sent as a message.
 */
export type ModalHandler = (bot: Bot, submission: Submission) => Promise<Outcome>;

type Submission = {
  readonly actor: Actor;
  readonly slackId: string;
  readonly body: SubmitBody;
  readonly metadata: FormMetadata;
};

/** The form closes, optionally with a message for the person, or it stays open with errors by block id. */
export type Outcome = { readonly say?: Content | string } | { readonly errors: Readonly<Record<string, string>> };

/** Closes the form without a message: the visible change is enough feedback. */
export const CLOSED: Outcome = {};

type ReasonQuestion = {
  readonly callbackId: string;
  readonly title: string;
  readonly ask: string;
  readonly consequence?: string | undefined;
  readonly run: OpenRun;
  /** The id of the step or gate; empty if the question is about the whole run. */
  readonly what: string;
  readonly location: MessageLocation;
};

/** Asks for a reason, below the run's current state. */
export function reasonModal({
  callbackId,
  title,
  ask,
  run,
  what,
  location,
  consequence,
}: ReasonQuestion): types.ModalView {
  const step = "step" in run.phase ? `*${line(stepTitle(run, run.phase.step))}*\n` : "";
  return modal(callbackId, { title, submit: title }, { ...NO_METADATA, runId: run.id, what, ...metadataOf(location) }, [
    section(`${line(run.runbook.title)} on ${line(run.cluster)}\n${step}${describeRunStatus(run)}`),
    ...(consequence === undefined ? [] : [section(line(consequence, 1000))]),
    field(BLOCKS.reason, ask, {
      multiline: true,
      hint: "It is posted in the thread and kept in the run's timeline.",
    }),
  ]);
}

/** Makes the handler for a `reasonModal`. The form stays open if the run service refuses. */
export function submitReason(request: (submission: Submission, reason: string) => RunRequest): ModalHandler {
  return async (bot, submission) => {
    const reason = inputValue(submission.body, BLOCKS.reason);
    if (reason === undefined) return { errors: { [BLOCKS.reason]: "Give a reason: others will ask." } };
    const result = await bot.runs.request(request(submission, reason));
    return result.ok ? CLOSED : { errors: { [BLOCKS.reason]: result.why } };
  };
}
