import { KEYS } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";
import { section, type Content, type DesiredMessage } from "../render/content.ts";
import { cut } from "../render/mrkdwn.ts";
import { classifySlackError, TRANSIENT_ERRORS } from "../web-client.ts";
import type { ContentWithAttachments } from "./attachments.ts";
import { LostLockError, refusalOf, type Sender } from "./sender.ts";

type SendRequest<T> = {
  readonly wanted: Content | DesiredMessage;
  readonly location: MessageLocation;
  readonly send: (content: Content) => Promise<T>;
};

/** The call's response and, if images are still pending, the milliseconds until they are expected. */
export type SentForm<T> = { readonly response: T; readonly againMs: number | undefined };

/** For a message whose own words Slack refuses, such as a link that the channel forbids. */
const REFUSED = "Slack refuses the text of this message. sealwatch's web UI shows it.";

/** A refusal whose cause is unknown may pass, so a message loses text only when it was refused this often. */
const PATIENCE = 3;

/**
 * Tries ever plainer forms until Slack accepts one: with images, without, as a sentence with buttons, as a sentence,
 * and as a pointer to the web UI.
 */
export async function sendWithFallback<T>(
  sender: Sender,
  { wanted, location, send }: SendRequest<T>,
): Promise<SentForm<T>> {
  const withImages = await attach(sender, wanted, location);
  const forms = [
    ...(withImages ? [withImages] : []),
    wanted,
    minimal(wanted),
    sentence(wanted),
    { text: REFUSED, blocks: [] },
  ];
  const key = "key" in wanted ? wanted.key : wanted.text;
  let againMs = withImages?.againMs;
  let areImagesBarred = false;
  for (const form of forms) {
    if (!sender.isOurs()) throw new LostLockError();
    let response: T;
    try {
      response = await send(form);
    } catch (error) {
      const suspect = suspectOf(error, form, () => sender.recent.countRefusal(key) >= PATIENCE);
      if (suspect === undefined || form === forms.at(-1)) throw error;
      sender.logger.warn("slack refuses a message; sending a plainer form", { ...classifySlackError(error), suspect });
      areImagesBarred = suspect === "images";
      if (form === withImages && !areImagesBarred)
        againMs = await sender.attachments?.refused(wanted as DesiredMessage, location);
      continue;
    }
    if (areImagesBarred) await barImages(sender, location);
    return { response, againMs };
  }
  throw new LostLockError();
}

/**
 * What Slack may object to: any `images` in this channel, or this message's `content`. Undefined if a plainer form is
 * not worth trying now. Slack adds error codes without notice, so an unknown one counts too.
 */
function suspectOf(error: unknown, { blocks }: Content, isLasting: () => boolean): "images" | "content" | undefined {
  const [failure, refusal] = [classifySlackError(error), refusalOf(error)];
  if (refusal === "too-much") return "content";
  if (failure.kind !== "refused" || (refusal !== "other" && refusal !== "channel")) return undefined;
  if (blocks.some(({ type }) => type === "image"))
    return !TRANSIENT_ERRORS.has(failure.error) || isLasting() ? "images" : undefined;
  return refusal === "other" && isLasting() ? "content" : undefined;
}

/** After this long, images are tried again, because an administrator may have allowed them. */
const IMAGES_BARRED_MS = 60 * 60_000;

async function attach(
  { attachments, ledger, clock }: Sender,
  wanted: Content | DesiredMessage,
  location: MessageLocation,
): Promise<ContentWithAttachments | undefined> {
  if (attachments === undefined || !("key" in wanted)) return undefined;
  if (wanted.charts === undefined) return wanted.file && (await attachments.resolve(wanted, location));
  const barredAt = Number((await ledger.get(KEYS.noImages(location.channel)))?.digest);
  if (!(Math.abs(clock.now() - barredAt) < IMAGES_BARRED_MS)) return await attachments.resolve(wanted, location);
  return wanted.file && (await attachments.resolve({ ...wanted, charts: [] }, location));
}

/** The message is sent, so a failing store must not look like a failed call. The ledger stores the record later. */
async function barImages({ ledger, clock }: Sender, { channel }: MessageLocation): Promise<void> {
  const record = { key: KEYS.noImages(channel), channel, ts: undefined, digest: String(clock.now()) };
  await ledger.remember(record).catch(() => undefined);
}

function sentence(content: Content): Content {
  return { text: minimal(content).text, blocks: [] };
}

/** The message's text and its buttons. */
function minimal(content: Content): Content {
  const text = cut(content.text, 300);
  return { text, blocks: [section(text), ...content.blocks.filter((block) => block.type === "actions")] };
}
