import { z } from "zod";
import { alertId, findOccurrence } from "../alerting/records/read-alerts.ts";
import { toFailure } from "../lib/failure.ts";
import { redact } from "../lib/secret.ts";
import type { Actor } from "../people/access/person.ts";
import type { LoadedRun } from "../runs/runner/ports.ts";
import { DELETE_YOURSELF, rememberPasted } from "./actions/delete-message.ts";
import type { Bot } from "./bot.ts";
import { buttons, context, expanded, section, textContent, type Content } from "./render/content.ts";
import { mentions } from "./render/mrkdwn.ts";
import { ACTIONS, KEYS } from "./ids.ts";
import { findPastedSecret, rotation } from "./secrets.ts";

type ScanDependencies = Pick<
  Bot,
  | "outgoing"
  | "messages"
  | "runs"
  | "alerts"
  | "observer"
  | "channel"
  | "channelOf"
  | "clusters"
  | "logger"
  | "directMessages"
>;

/**
 * If a new or edited message in one of our channels contains a secret, tells its author privately what to do. The text
 * is NEVER stored or logged. Messages from bots are ignored. Never rejects.
 */
export async function readMessage(bot: ScanDependencies, event: unknown): Promise<void> {
  const found = pastedSecretIn(bot, event);
  if (found === undefined) return;
  const { message, kind } = found;
  bot.observer.refused("secret");
  bot.logger.warn("a person pasted something that looks like a secret into slack", { kind, channel: message.channel });
  const wasWarned = await warnAuthor(bot, message, kind);
  await noteInRun(bot, message, { kind, wasWarned });
}

/** Does no I/O, because it runs for every message and nearly all of them are harmless. */
export function pastedSecretIn(
  bot: Pick<ScanDependencies, "channel" | "channelOf" | "clusters">,
  event: unknown,
): { readonly message: PersonMessage; readonly kind: string } | undefined {
  const message = readPersonMessage(event);
  if (message === undefined || !isOurs(bot, message.channel)) return undefined;
  const kind = findPastedSecret(message.text, message.before);
  return kind === undefined ? undefined : { message, kind };
}

/** Watches every channel with cards as a whole: a key share leaks outside a run's thread just as it does inside. */
function isOurs(
  { channel, channelOf, clusters }: Pick<ScanDependencies, "channel" | "channelOf" | "clusters">,
  where: string,
): boolean {
  return where === channel || clusters.some(({ name }) => channelOf(name) === where);
}

/**
 * Returns whether the author was warned. Slack does not promise to deliver an ephemeral message, so only the direct
 * message or the mention counts.
 */
async function warnAuthor(bot: ScanDependencies, message: PersonMessage, kind: string): Promise<boolean> {
  const { author, channel, threadTs } = message;
  const content = expanded(warning(kind, channel, await deletionOf(bot, message)));
  const results = await Promise.allSettled([
    bot.directMessages === false
      ? bot.outgoing.post({ channel, threadTs }, [], mentionOf(author, kind), false)
      : bot.outgoing.direct(author, content),
    bot.outgoing.postEphemeral({ channel, threadTs }, author, content),
  ]);
  for (const result of results)
    if (result.status === "rejected")
      bot.logger.warn("cannot tell a person that they pasted a secret", {
        kind,
        error: redact(toFailure(result.reason).message),
      });
  return results[0].status === "fulfilled";
}

function mentionOf(author: string, kind: string): Content {
  return textContent(
    `${mentions([author])} :rotating_light: One of your messages seems to contain a ${kind}. Invalidate it: ${rotation(kind)}. Then delete the message.`,
  );
}

/** The value for the delete button; undefined if the author must delete the message by hand. */
async function deletionOf(bot: ScanDependencies, message: PersonMessage): Promise<string | undefined> {
  if (bot.outgoing.deleteAsUser === undefined) return undefined;
  try {
    return await rememberPasted(bot.messages, message);
  } catch (error) {
    // The warning is urgent, so it is sent without the button.
    bot.logger.warn("cannot offer to delete a message with a secret", { error: redact(toFailure(error).message) });
    return undefined;
  }
}

/** It does not link to the message, because a preview of the link would repeat the secret. */
function warning(kind: string, channel: string, deletion: string | undefined): Content {
  const head = `:rotating_light: *Your message seems to contain a ${kind}.* Everybody in <#${channel}> can read it, and Slack keeps it.`;
  const remove =
    deletion === undefined ? `Delete the message: ${DELETE_YOURSELF}.` : "Delete the message with the button below.";
  const steps = `*1.* Invalidate it: ${rotation(kind)}.\n*2.* ${remove} Deleting is not enough: it may have been read, sent in notifications or exported.`;
  return {
    text: `Your message seems to contain a ${kind}: invalidate it now, and delete the message.`,
    blocks: [
      section(head),
      section(steps),
      ...(deletion === undefined
        ? []
        : [buttons({ action: ACTIONS.deleteMessage, text: "Delete my message", value: deletion, style: "danger" })]),
      context(
        "only you see this; sealwatch did not store your message and never asks for secrets",
        "if this is a false alarm, you can ignore it",
      ),
    ],
  };
}

const MessageFields = z.object({
  user: z.string().optional(),
  bot_id: z.string().optional(),
  text: z.string().default(""),
  ts: z.string(),
  thread_ts: z.string().optional(),
});

/** The fields that we read of a `message` event. */
const MessageEvent = MessageFields.partial({ ts: true }).extend({
  channel: z.string(),
  subtype: z.string().optional(),
  message: MessageFields.extend({ subtype: z.string().optional() }).optional(),
  previous_message: z.object({ text: z.string().default("") }).optional(),
});

/** `before` is the text before an edit, otherwise empty. */
type PersonMessage = {
  readonly author: string;
  readonly channel: string;
  readonly ts: string;
  readonly threadTs: string | undefined;
  readonly text: string;
  readonly before: string;
};

/** The subtypes of messages that people write; an ordinary message has none. */
const BY_PEOPLE: ReadonlySet<string | undefined> = new Set([undefined, "file_share", "thread_broadcast", "me_message"]);

/** Undefined unless a person wrote or edited a message: bots, joins and deletions are ignored. */
function readPersonMessage(event: unknown): PersonMessage | undefined {
  const read = MessageEvent.safeParse(event);
  if (!read.success) return undefined;
  const { channel, subtype, message, previous_message: previous } = read.data;
  const said = subtype === "message_changed" ? message : { ...read.data, subtype };
  if (said?.user === undefined || said.ts === undefined) return undefined;
  if (said.bot_id !== undefined || !BY_PEOPLE.has(said.subtype)) return undefined;
  const { user: author, ts, thread_ts: threadTs, text } = said;
  // A thread's root has its own ts as `thread_ts`, but is shown in the channel.
  return { author, channel, ts, threadTs: threadTs === ts ? undefined : threadTs, text, before: previous?.text ?? "" };
}

/** How sealwatch appears in a timeline. Adding a note needs the role responder. */
const SEALWATCH: Actor = { id: "sealwatch", name: "sealwatch", role: "responder", groups: [] };

/** Upper limit for loading open runs; this happens once for each pasted secret. */
const OPEN_RUNS = 200;

type NoteDependencies = Pick<Bot, "runs" | "alerts" | "messages" | "logger">;

/**
 * If the secret was pasted into an open run's thread, notes that in the run's timeline, with neither the secret nor its
 * author. Never rejects.
 */
async function noteInRun(
  bot: NoteDependencies,
  { channel, threadTs }: PersonMessage,
  { kind, wasWarned }: { readonly kind: string; readonly wasWarned: boolean },
): Promise<void> {
  if (threadTs === undefined) return;
  try {
    const outcome = wasWarned ? "they were told to rotate it" : "they could not be notified: ask them to rotate it";
    const text = `a person pasted something that looks like a ${kind} into this thread; ${outcome}`;
    for (const { run } of await bot.runs.list({ open: true, limit: OPEN_RUNS }))
      if (await isRunThread(bot, run, { channel, threadTs }))
        await bot.runs.request({ type: "note", runId: run.id, by: SEALWATCH, text });
  } catch (error) {
    bot.logger.warn("cannot note in a run that a secret was pasted", { error: redact(toFailure(error).message) });
  }
}

/** A run's thread is below its own card or below its alert's card. */
async function isRunThread(
  { alerts, messages }: NoteDependencies,
  { id, origin, startedAt }: LoadedRun["run"],
  thread: { readonly channel: string; readonly threadTs: string },
): Promise<boolean> {
  const keys = [KEYS.runCard(id)];
  if (origin.alertGroup !== undefined) {
    const group = await alerts.get(origin.alertGroup);
    const occurrence = group === undefined ? undefined : (findOccurrence(group, startedAt) ?? group);
    keys.push(KEYS.alertCard(await alertId(origin.alertGroup), occurrence?.incidentAt));
  }
  const roots = await Promise.all(keys.map(async (key) => await messages.get(key)));
  return roots.some((root) => root?.channel === thread.channel && root.ts === thread.threadTs);
}
