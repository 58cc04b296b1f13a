import type { Audience, LogRestriction } from "../audience.ts";
import type { DesiredMessage } from "../render/content.ts";
import { hiddenLogsNote } from "../render/log-quotes.ts";

/** The same messages, rendered with log text and without. */
type Versions = { readonly quoting: readonly DesiredMessage[]; readonly plain: readonly DesiredMessage[] };

type Readers = {
  readonly audience: Audience;
  /** The channels in which the messages are, or will be. */
  readonly channels: readonly string[];
  /** A sentence of mrkdwn that says how a person with a role gets the log text. */
  readonly pointer: string;
};

/** Why any of these channels must get no log text. */
export async function restrictionOf({
  audience,
  channels,
}: Omit<Readers, "pointer">): Promise<LogRestriction | undefined> {
  return (await Promise.all([...new Set(channels)].map(audience))).find(Boolean);
}

/**
 * Chooses the version that the channels may read. A message that lacks something says so. An escalation to another
 * channel never has log text, and a direct message keeps both texts, because its readers differ.
 */
export async function forAudience({ quoting, plain }: Versions, readers: Readers): Promise<readonly DesiredMessage[]> {
  if (JSON.stringify(quoting) === JSON.stringify(plain)) return plain;
  const restriction = await restrictionOf(readers);
  const [quotingByKey, plainByKey] = [byKey(quoting), byKey(plain)];
  return (restriction === undefined ? quoting : plain).map((message) => {
    const [full, bare] = [quotingByKey.get(message.key), plainByKey.get(message.key)];
    const direct = bare?.direct && { direct: { ...bare.direct, quoting: full?.direct?.text } };
    if (message.channel !== undefined) return { ...(bare ?? message), ...direct };
    if (restriction === undefined || isAlike(message, full)) return { ...message, ...direct };
    return { ...message, ...direct, blocks: [...message.blocks, hiddenLogsNote(restriction, readers.pointer)] };
  });
}

function byKey(messages: readonly DesiredMessage[]): ReadonlyMap<string, DesiredMessage> {
  return new Map(messages.map((message) => [message.key, message]));
}

function isAlike({ blocks }: DesiredMessage, other: DesiredMessage | undefined): boolean {
  return JSON.stringify(blocks) === JSON.stringify(other?.blocks);
}
