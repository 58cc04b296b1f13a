/* A post carries its keys as metadata, by which it is found again if Slack's response was lost. */
import type { types, webApi } from "@slack/bolt";
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { METADATA_TYPE } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";

/** A post may combine several of our messages. Slack's metadata accepts lists of objects, but not of strings. */
export function metadataOf(keys: readonly string[], now: Timestamp): types.MessageMetadata {
  const [key] = keys;
  const named = keys.length === 1 && key !== undefined ? { key } : { keys: keys.map((each) => ({ key: each })) };
  return { event_type: METADATA_TYPE, event_payload: { ...named, sent: Math.floor(now / 1000) } };
}

const KeyEntry = z.object({ key: z.string() });
/** `sent` is the Unix time by the sender's clock. Version 1.0.0 did not write it. */
const Payload = z
  .union([KeyEntry, z.object({ keys: z.array(KeyEntry) })])
  .and(z.object({ sent: z.number().default(0) }));

type Page = Pick<webApi.ConversationsHistoryResponse, "messages" | "response_metadata">;
type Message = NonNullable<Page["messages"]>[number];

/** Slack lists a channel newest first, and a thread oldest first. */
export type ReadPage = (page: { limit: number; oldest?: string; cursor?: string }) => Promise<Page>;

const PAGES = 5;
const PAGE = 200;

/**
 * Finds what we have posted since a Unix time by the sender's clock: the newest ts for each key. Older posts do not
 * count, because the card of a pruned alert has the key of its next one.
 */
export async function findKeys(
  read: ReadPage,
  location: MessageLocation,
  since: number,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const { ts = "", metadata } of await candidates(read, location, since)) {
    const payload = metadata?.event_type === METADATA_TYPE ? Payload.safeParse(metadata.event_payload).data : undefined;
    if (payload === undefined || Math.max(Number(ts), payload.sent) < since) continue;
    for (const { key } of "keys" in payload ? payload.keys : [payload])
      if (ts > (found.get(key) ?? "")) found.set(key, ts);
  }
  return found;
}

/** The first page is read without `oldest`, which would hide the post if the sender's clock was ahead of Slack's. */
async function candidates(read: ReadPage, { threadTs }: MessageLocation, since: number): Promise<readonly Message[]> {
  const first = await read({ limit: PAGE });
  const messages = [...(first.messages ?? [])];
  const reachesBack = threadTs === undefined && messages.some(({ ts }) => Number(ts) < since);
  if (reachesBack || nextCursor(first) === "") return messages;
  let cursor = "";
  for (let count = 0; count < PAGES; count++) {
    const page = await read({ limit: PAGE, oldest: String(since), ...(cursor === "" ? {} : { cursor }) });
    messages.push(...(page.messages ?? []));
    cursor = nextCursor(page);
    if (cursor === "") break;
  }
  return messages;
}

function nextCursor(page: Page): string {
  return page.response_metadata?.next_cursor ?? "";
}
