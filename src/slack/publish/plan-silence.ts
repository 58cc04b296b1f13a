import { readNotice } from "../../alerting/records/silences.ts";
import { noticeContent } from "../render/silences.ts";
import { KEYS } from "../ids.ts";
import { planMessages, UP_TO_DATE, type Plan } from "./plan.ts";
import type { AlertPlanner } from "./plan-alert.ts";

/** Plans the one message that tells the cluster's channel who made or removed a silence. */
export async function planSilenceNotice(
  { sender, records, channelOf }: Pick<AlertPlanner, "sender" | "records" | "channelOf">,
  subject: string,
): Promise<Plan> {
  const stored = await records.get(subject);
  if (stored === undefined) return UP_TO_DATE;
  const notice = readNotice(stored);
  const cluster = notice.silence.matchers.find(({ name, operator }) => name === "vault_cluster" && operator === "=");
  const calls = await planMessages(sender, {
    subject,
    wanted: [{ ...noticeContent(notice), key: KEYS.posted(subject), mode: "once", urgent: true }],
    records: await sender.ledger.records(subject),
    threadOf: () => ({ location: { channel: channelOf(cluster?.value), threadTs: undefined }, root: undefined }),
    order: 0,
    rankOf: () => 1,
  });
  return { calls, againAt: undefined };
}
