import { sha256 } from "../../lib/sha256.ts";
import { covers } from "../../people/access/person.ts";
import type { MessageStore } from "../../runs/runner/ports.ts";
import { classifySlackError } from "../web-client.ts";
import type { ButtonHandler } from "./button.ts";

export const DELETE_YOURSELF = "hover over it (or hold it, on a phone), then *More actions* → *Delete message*";

const GONE = "message_not_found";

/** Deletes a message with a secret, for its author or for an admin. Uses an admin's user token (`chat.delete`). */
export const deleteMessage: ButtonHandler = async (bot, { identify, slackId, value }) => {
  const { deleteAsUser } = bot.outgoing;
  const pasted = await findPasted(bot.messages, value);
  if (pasted === undefined) {
    bot.observer.refused("unknown_action");
    return `This button no longer works. Delete the message yourself: ${DELETE_YOURSELF}.`;
  }
  if (pasted.author !== slackId && !covers((await identify()).role, "admin")) {
    bot.observer.refused("role");
    return "Only the author of the message, or someone with the role admin, may have it deleted.";
  }
  if (deleteAsUser === undefined)
    return `sealwatch no longer has a token for deleting messages. Delete it yourself: ${DELETE_YOURSELF}.`;
  try {
    await deleteAsUser(pasted.channel, pasted.ts);
  } catch (error) {
    const failure = classifySlackError(error);
    if (failure.kind === "refused" && failure.error === GONE)
      return "The message is already gone. You still need to rotate the secret.";
    bot.logger.warn("cannot delete a message with a secret", { kind: failure.kind });
    const why = failure.kind === "refused" ? `Slack refused (\`${failure.error}\`)` : "Slack gave no clear answer";
    return `The message could not be deleted: ${why}. Delete it yourself: ${DELETE_YOURSELF}.`;
  }
  return "The message is deleted. You still need to rotate the secret: it may have been read or exported.";
};

/** The location and author of a message with a secret. Its text is NEVER stored. */
type PastedSecretMessage = { readonly channel: string; readonly ts: string; readonly author: string };

/** Stores the message's location, so that its author can have it deleted. Returns the opaque value for the button. */
export async function rememberPasted(
  messages: MessageStore,
  { channel, ts, author }: PastedSecretMessage,
): Promise<string> {
  const id = (await sha256(`${channel}:${ts}`)).slice(0, 16);
  await messages.put({ key: keyOf(id), channel, ts, digest: `by:${author}` });
  return id;
}

/** Undefined for a value that `rememberPasted` did not return. */
async function findPasted(messages: MessageStore, id: string): Promise<PastedSecretMessage | undefined> {
  const found = await messages.get(keyOf(id));
  if (found?.ts === undefined || !found.digest.startsWith("by:")) return undefined;
  return { channel: found.channel, ts: found.ts, author: found.digest.slice("by:".length) };
}

function keyOf(id: string): string {
  return `pasted:${id}/message`;
}
