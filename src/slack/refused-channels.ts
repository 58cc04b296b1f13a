import { z } from "zod";
import type { Timestamp } from "../lib/clock.ts";
import type { MessageStore, SentMessage } from "../runs/runner/ports.ts";
import { code, mentions, time } from "./render/mrkdwn.ts";
import { KEYS } from "./ids.ts";

/** A refused message is retried within ten minutes, so an older refusal than this affects no waiting message. */
const CURRENT_MS = 15 * 60_000;

const Refusal = z.object({
  channel: z.string(),
  kind: z.enum(["channel", "token"]),
  /** Slack's error code. */
  error: z.string(),
  method: z.enum(["post", "update"]),
  since: z.number(),
  lastAt: z.number(),
  /** True once a later message got through. */
  isOver: z.boolean(),
});

/** Slack refuses every message for a channel. This is stored, so that every replica can report it. */
export type ChannelRefusal = z.infer<typeof Refusal>;

export function toRecord(refusal: ChannelRefusal): SentMessage {
  const { channel } = refusal;
  return { key: KEYS.refusal(channel), channel, ts: undefined, digest: JSON.stringify(refusal) };
}

export function fromRecord(record: SentMessage | undefined): ChannelRefusal | undefined {
  return record === undefined ? undefined : Refusal.parse(JSON.parse(record.digest));
}

export function isRecent({ lastAt }: ChannelRefusal, now: Timestamp): boolean {
  return now - lastAt < CURRENT_MS;
}

/** One line (mrkdwn) for each channel that Slack currently refuses, with the remedy. Throws if the store fails. */
export async function refusalLines(messages: MessageStore, now: Timestamp): Promise<readonly string[]> {
  const refusals = (await messages.list(KEYS.refusal(""))).flatMap((record) => fromRecord(record) ?? []);
  return refusals.filter((refusal) => !refusal.isOver && isRecent(refusal, now)).map(refusalLine);
}

const UNARCHIVE = "The channel is archived: unarchive it, or configure another one.";
const REMEDIES: Readonly<Record<string, string>> = {
  is_archived: UNARCHIVE,
  is_inactive: UNARCHIVE,
  not_in_channel: "Invite the bot to the channel.",
  channel_not_found: "Invite the bot to the channel, or correct the channel's id in the configuration.",
  missing_scope: "Add the scope that `sealwatch slack check` names, and reinstall the app.",
  ekm_access_denied: "Ask the administrators of the workspace's encryption keys.",
};

export function refusalLine({ channel, kind, error, since }: ChannelRefusal): string {
  const usual = kind === "token" ? "Give sealwatch a valid bot token." : "Allow the bot to post in the channel.";
  // `escalateTo` may be a person.
  const where = /^[UW]/u.test(channel) ? `to ${mentions([channel])}` : `in <#${channel}>`;
  const what = `:warning: *sealwatch cannot post ${where}* since ${time(since)}: Slack answers ${code(error, 60)}.`;
  return `${what} Alerts and runs are not shown there. ${REMEDIES[error] ?? usual}`;
}
