import { bytesOf } from "../render/mrkdwn.ts";
import type { SentMessage } from "../../runs/runner/ports.ts";
import type { Content, DesiredMessage } from "../render/content.ts";
import { KEYS } from "../ids.ts";
import { MAX, textSum } from "../render/limits.ts";
import { classifySlackError } from "../web-client.ts";
import { digestOf, partial } from "./ledger.ts";
import { sendWithFallback, type SentForm } from "./plainer-forms.ts";
import { isFormerChannel, lookUp, refusalOf, writableThread, type Sender, type Thread } from "./sender.ts";

type PostRequest = { readonly batch: readonly DesiredMessage[]; readonly thread: Thread };

/**
 * Posts missing messages without posting any twice. A record is stored before the post, so a record without a ts means
 * that an earlier attempt may have succeeded; such a message is looked up in Slack first. Does nothing if one of them
 * has been posted since it was planned, as several plans may contain it. Throws what the Web API client throws.
 */
export async function post(sender: Sender, request: PostRequest): Promise<void> {
  const { ledger } = sender;
  const posting = { ...request, thread: await writableThread(sender, request.thread) };
  const { batch, thread } = posting;
  const known = await Promise.all(batch.map(async ({ key }) => await ledger.get(key)));
  if (known.some((record) => record?.ts !== undefined)) return;
  if (await findSome(sender, posting, known)) return;
  for (const { key } of batch) ledger.posting.add(key);
  try {
    for (const [index, { key }] of batch.entries()) await ledger.begin(key, thread.location, known[index]);
    // They were known to be absent before this attempt; after it, they may not be.
    for (const { key } of batch) ledger.absent.delete(key);
    const sent = await attempt(sender, posting);
    if (sent !== undefined) await rememberAll(sender, posting, sent);
  } finally {
    for (const { key } of batch) ledger.posting.delete(key);
  }
}

/** Remembers them concurrently, so that this process knows of each even if the store fails on the first. */
async function rememberAll(
  { ledger, recent }: Sender,
  { batch, thread }: PostRequest,
  { response: ts, againMs }: SentForm<string>,
): Promise<void> {
  const { channel } = thread.location;
  const digests = await Promise.all(batch.map(digestOf));
  const stored = batch.map(async (wanted, index) => {
    const digest = digests[index] ?? "";
    const record = { key: wanted.key, channel, ts, digest: againMs === undefined ? digest : partial(digest) };
    const storing = ledger.remember(record);
    recent.expect(wanted.key, againMs);
    await storing;
  });
  await Promise.all(stored);
}

/** True if a post that we thought lost is in Slack after all; the plan must then be made again. */
async function findSome(
  sender: Sender,
  { batch, thread }: PostRequest,
  known: readonly (SentMessage | undefined)[],
): Promise<boolean> {
  const { ledger } = sender;
  const doubtful = known.filter((record) => record !== undefined).filter(({ key }) => !ledger.absent.has(key));
  const found = await lookUp(sender, doubtful, thread.location);
  for (const record of doubtful) {
    const ts = found.get(record.key);
    if (ts === undefined) continue;
    // Unless the message never changes, its content is unknown; the digest "found" makes the next plan edit it.
    const wanted = batch.find(({ key }) => key === record.key);
    const digest = wanted?.mode === "once" ? await digestOf(wanted) : "found";
    await ledger.remember({ ...record, ts, digest });
  }
  return found.size > 0;
}

/** Undefined if the thread is gone or takes no replies, and the plan must be made again. */
async function attempt(sender: Sender, { batch, thread }: PostRequest): Promise<SentForm<string> | undefined> {
  const { outgoing, ledger } = sender;
  const keys = batch.map(({ key }) => key);
  const [head] = batch;
  const wanted = batch.length === 1 && head !== undefined ? head : merged(batch);
  const broadcast = head?.broadcast === true;
  const { location } = thread;
  try {
    const send = async (content: typeof wanted): Promise<string> =>
      await outgoing.post(location, keys, content, broadcast);
    return await sendWithFallback(sender, { wanted, location, send });
  } catch (error) {
    if (classifySlackError(error).kind !== "uncertain") for (const key of keys) ledger.absent.add(key);
    await leaveThread(sender, thread, error);
    return undefined;
  }
}

/** Records that the thread cannot be used any more. Rethrows an error that is not about the thread. */
async function leaveThread({ ledger, logger }: Sender, thread: Thread, error: unknown): Promise<void> {
  const { root } = thread;
  const { channel, threadTs } = thread.location;
  if (root === undefined) throw error;
  if (refusalOf(error) === "no-replies" && threadTs !== undefined) {
    logger.warn("slack refuses replies in a thread; posting them in the channel", { key: root.key });
    return await ledger.remember({ key: KEYS.noReplies(root.key), channel, ts: undefined, digest: threadTs });
  }
  if (refusalOf(error) !== "no-thread" && !isFormerChannel(error, channel, thread)) throw error;
  logger.warn("a thread is gone from slack; its first message is posted again", { key: root.key });
  await ledger.giveUp(root);
}

/** At most this many messages are combined into one post; people would not read a longer one. */
const MAX_BATCH = 10;

/** The leading messages that can go out as one post, within the limits; at least the first. */
export function batchOf(missing: readonly DesiredMessage[]): readonly DesiredMessage[] {
  const [head, ...rest] = missing;
  if (head === undefined || !canBeBatched(head)) return missing.slice(0, 1);
  const batch = [head];
  for (const next of rest) {
    if (batch.length >= MAX_BATCH || !canBeBatched(next) || !fits([...batch, next])) break;
    batch.push(next);
  }
  return batch;
}

function merged(batch: readonly DesiredMessage[]): Content {
  return { text: batch.map(({ text }) => text).join("\n"), blocks: batch.flatMap(({ blocks }) => blocks) };
}

/** Messages can share a post only if they are never edited, not urgent and have no attachments. */
function canBeBatched({ mode, urgent, broadcast, charts, file }: DesiredMessage): boolean {
  return mode === "once" && urgent !== true && broadcast !== true && charts === undefined && file === undefined;
}

/** True if the combined message needs no cutting. */
function fits(batch: readonly DesiredMessage[]): boolean {
  const { text, blocks } = merged(batch);
  return (
    blocks.length <= MAX.blocks &&
    textSum(blocks) <= MAX.textSum &&
    bytesOf(JSON.stringify(blocks)) <= MAX.json &&
    bytesOf(text) <= MAX.fallbackBytes
  );
}
