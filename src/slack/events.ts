import { z } from "zod";
import { claimDelivery, workspaceRefusal, type Admission } from "./admission.ts";
import { homeOpened } from "./home/update-home.ts";
import { pastedSecretIn, readMessage } from "./pasted-secrets.ts";

/** The fields that we read of an event of the Events API. */
const EventBody = z.object({
  event_id: z.string(),
  event: z.looseObject({
    type: z.string(),
    user: z.unknown().optional(),
    tab: z.string().optional(),
    channel: z.unknown().optional(),
    ts: z.string().optional(),
    event_ts: z.string().optional(),
  }),
});
type EventBody = z.infer<typeof EventBody>;

/** Handles an event that is already acked. Ignores duplicates, and events from people outside our organisation. */
export async function handleEvent(admission: Admission, body: unknown): Promise<void> {
  const heard = EventBody.parse(body);
  await admission.bot.refreshPersonalTokens?.();
  const act = actionFor(admission, heard);
  if (act === undefined) return;
  if ((await workspaceRefusal(admission, body)) !== undefined) return;
  if (await claimDelivery(admission.bot, idsOf(heard))) await act();
}

function actionFor({ bot }: Admission, { event }: EventBody): (() => Promise<void>) | undefined {
  const { type, user, tab = "home" } = event;
  if (type === "app_home_opened" && tab === "home" && typeof user === "string")
    return async () => await homeOpened(bot, user);
  // Every message in the bot's channels arrives here. Check it first, so that only one with a secret is claimed.
  if (type === "message" && pastedSecretIn(bot, event) !== undefined) return async () => await readMessage(bot, event);
  if (type === "subteam_members_changed" || type === "subteam_updated")
    return async () => await Promise.resolve(bot.forgetGroups?.());
  if (type === "app_uninstalled" || type === "tokens_revoked")
    return async () =>
      await Promise.resolve(
        bot.logger.error("the slack app was uninstalled or its tokens were revoked; install it again", { type }),
      );
  return undefined;
}

/** Slack has been seen to redeliver an event under a new id, so a message is also identified by channel and time. */
function idsOf({ event_id: eventId, event }: EventBody): readonly string[] {
  const { type, channel, ts, event_ts: eventTs = ts } = event;
  const ids = [`event:${eventId}`];
  return type === "message" && typeof channel === "string" && eventTs !== undefined
    ? [...ids, `message:${channel}:${eventTs}`]
    : ids;
}
