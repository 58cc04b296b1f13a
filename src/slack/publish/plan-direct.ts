import type { Timestamp } from "../../lib/clock.ts";
import type { SentMessage } from "../../runs/runner/ports.ts";
import type { Audience } from "../audience.ts";
import { KEYS } from "../ids.ts";
import type { Content, DesiredMessage } from "../render/content.ts";
import { isMemberId } from "../render/mrkdwn.ts";
import { classifySlackError, TRANSIENT_ERRORS } from "../web-client.ts";
import { postLane } from "./lanes.ts";
import { postedAt, type Records } from "./ledger.ts";
import type { SlackCall } from "./plan.ts";
import { LaterError, LostLockError, refusalOf, type Sender } from "./sender.ts";

/** A message that is older than this gets no direct messages, so that an upgrade or a new approver causes no flood. */
const RECENT_MS = 5 * 60_000;
const RETRY_MS = 10_000;

type DirectMessages = {
  readonly isOff: boolean;
  readonly wanted: readonly DesiredMessage[];
  readonly records: Records;
  readonly now: Timestamp;
  readonly audience: Audience;
  readonly render: (text: string, about: SentMessage | undefined) => Promise<Content>;
};

/**
 * One call for each person who has not yet had the direct message about a recent post. Each person has a separate lane.
 */
export function planDirect(
  sender: Sender,
  { isOff, wanted, records, now, audience, render }: DirectMessages,
): readonly SlackCall[] {
  if (isOff) return [];
  return wanted.flatMap(({ key, direct }) => {
    const at = postedAt(records.get(key));
    if (direct === undefined || at === undefined || now - at > RECENT_MS) return [];
    return [...new Set(direct.to)]
      .filter((member) => isMemberId(member) && !records.has(KEYS.direct(key, member)))
      .map((member): SlackCall => {
        const id = KEYS.direct(key, member);
        const send = async (): Promise<void> => {
          const { text, quoting = text, about = key } = direct;
          const mayQuote = quoting !== text && (await audience(member)) === undefined;
          await sendDirect(sender, id, member, await render(mayQuote ? quoting : text, records.get(about)));
        };
        return { id, lane: postLane(member), rank: 0, order: 0, notBefore: 0, send };
      });
  });
}

/**
 * If Slack refuses a person, the message is not retried. If Slack's response is lost, the message is sent again:
 * searching for it would need the scope `im:history`, and a duplicate is better than no message.
 */
async function sendDirect(sender: Sender, key: string, member: string, content: Content): Promise<void> {
  const { outgoing, ledger, logger } = sender;
  if ((await ledger.get(key)) !== undefined) return;
  if (!sender.isOurs()) throw new LostLockError();
  let digest = "sent";
  try {
    await outgoing.direct(member, content);
  } catch (error) {
    const failure = classifySlackError(error);
    if (failure.kind !== "refused" || refusalOf(error) === "token") throw error;
    if (TRANSIENT_ERRORS.has(failure.error)) throw new LaterError(RETRY_MS);
    logger.warn("slack refuses a direct message; run sealwatch slack check", { key, error: failure.error });
    digest = `refused:${failure.error}`;
  }
  await ledger.remember({ key, channel: member, ts: undefined, digest });
}
