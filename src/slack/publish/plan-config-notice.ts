import { z } from "zod";
import type { Bot } from "../bot.ts";
import { KEYS } from "../ids.ts";
import { section } from "../render/content.ts";
import { link } from "../render/mrkdwn.ts";
import { planMessages, UP_TO_DATE, type Plan } from "./plan.ts";
import type { AlertPlanner } from "./plan-alert.ts";

/** It quotes nothing from the configuration, because the channel may have guests. */
const ConfigNotice = z.object({ title: z.string(), effect: z.string() });
export type ConfigNotice = z.infer<typeof ConfigNotice>;

/** Queues the notice with this id, unless it was queued before. */
export async function queueConfigNotice(
  { records, outbox, clock }: Pick<Bot, "records" | "outbox" | "clock">,
  id: string,
  notice: ConfigNotice,
): Promise<void> {
  const subject = `config:${id}`;
  if ((await records.get(subject)) !== undefined) return;
  await records.put(subject, JSON.stringify(notice));
  await outbox.note(subject, clock.now());
}

/** Plans the one message that tells the default channel about errors in the configuration. */
export async function planConfigNotice(
  { sender, records, channelOf, externalUrl }: Pick<AlertPlanner, "sender" | "records" | "channelOf" | "externalUrl">,
  subject: string,
): Promise<Plan> {
  const stored = await records.get(subject);
  if (stored === undefined) return UP_TO_DATE;
  const { title, effect } = ConfigNotice.parse(JSON.parse(stored));
  const next = `Run \`sealwatch config check\`, correct the errors, and reload. ${link(externalUrl, "The overview")} lists the errors too.`;
  const blocks = [section(`:warning: *${title}*\n${effect}`), section(next)];
  const calls = await planMessages(sender, {
    subject,
    wanted: [{ text: title, blocks, key: KEYS.posted(subject), mode: "once", urgent: true }],
    records: await sender.ledger.records(subject),
    threadOf: () => ({ location: { channel: channelOf(undefined), threadTs: undefined }, root: undefined }),
    order: 0,
    rankOf: () => 1,
  });
  return { calls, againAt: undefined };
}
