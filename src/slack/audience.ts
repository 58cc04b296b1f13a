/* Who reads a channel decides whether log text, callers and paths may be posted there (P18). */
import type { webApi } from "@slack/bolt";
import { lru } from "tiny-lru";
import { z } from "zod";
import { cachedRead } from "../lib/cache.ts";
import { cacheAge, type Clock, type Timestamp } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { covers, LOG_READER_ROLE, type Actor } from "../people/access/person.ts";
import { isMemberId } from "./render/mrkdwn.ts";
import { createSlackDirectory, type SlackDirectoryOptions } from "./user-groups.ts";
import { classifySlackError, createWebClient } from "./web-client.ts";

/** `outsiders` are guests, other companies, or a person without a role. `off` is `slack.quoteLogs: false`. */
export type LogRestriction = "outsiders" | "unknown" | "off";

/** Why a channel or a member must get no log text; undefined if it may. Never rejects. */
export type Audience = (channelOrMember: string) => Promise<LogRestriction | undefined>;

type AudienceOptions = SlackDirectoryOptions & {
  readonly quoteLogs?: boolean | undefined;
  readonly identify: (memberId: string) => Promise<Actor>;
  readonly clock: Clock;
};

const CHANNEL_CACHE_MS = 10_000;

export function createAudience(options: AudienceOptions): Audience {
  const { quoteLogs, identify, clock, logger } = options;
  const hasOutsiders = createOutsiderCheck(options);
  const logFailure = createFailureLog(logger);
  const channels = new Map<string, () => Promise<boolean>>();
  const isBarred = async (id: string): Promise<boolean> => {
    if (isMemberId(id)) return !covers((await identify(id)).role, LOG_READER_ROLE);
    const cache = { clock, forMs: CHANNEL_CACHE_MS, keepsFailure: true };
    return await channels.getOrInsertComputed(id, () => cachedRead(async () => await hasOutsiders(id), cache))();
  };
  return async (id) => {
    if (quoteLogs === false) return "off";
    try {
      return (await isBarred(id)) ? "outsiders" : undefined;
    } catch (error) {
      logFailure(id, error);
      return "unknown";
    }
  };
}

/** Logs each channel's cause once, until it changes. */
function createFailureLog(logger: Logger): (channel: string, error: unknown) => void {
  const logged = new Map<string, string>();
  return (channel, error) => {
    const failure = classifySlackError(error);
    const why = failure.kind === "rate-limited" ? failure.kind : failure.error;
    if (logged.get(channel) !== why)
      logger.warn("cannot tell who is in a slack channel, so it gets no log text; run sealwatch slack check", {
        channel,
        why,
      });
    logged.set(channel, why);
  };
}

const Flag = z.boolean().nullish();
const ChannelInfo = z.object({ channel: z.object({ is_ext_shared: Flag, is_pending_ext_shared: Flag }) });
const MemberPage = z.object({ members: z.array(z.string()) });

export async function listMembers(client: webApi.WebClient, channel: string): Promise<readonly string[]> {
  const members: string[] = [];
  for await (const page of client.paginate("conversations.members", { channel, limit: 500 }))
    members.push(...MemberPage.parse(page).members);
  return members;
}

const MINUTE_MS = 60_000;
/** Slack allows about 100 a minute, and the roles of people who press a button need the rest. */
const ACCOUNTS_PER_MINUTE = 60;
const ACCOUNTS_AT_ONCE = 10;
const MAX_ACCOUNTS = 20_000;

/**
 * Whether a channel has a guest, or is shared with another company. Throws if that is not known. Each account is read
 * again after a minute; in a large channel they take turns, and the first reading takes several calls of the function.
 */
export function createOutsiderCheck(
  options: SlackDirectoryOptions & { readonly clock: Clock },
): (channel: string) => Promise<boolean> {
  const { botToken, clock, timeoutMs = 2000 } = options;
  const client = createWebClient(botToken, { ...options, timeoutMs });
  const directory = createSlackDirectory(options);
  const accounts = lru<{ readonly isOutsider: boolean; readonly at: Timestamp }>(MAX_ACCOUNTS);
  const mayRead = createAllowance(clock);
  const ageOf = (id: string): number => cacheAge(accounts.get(id)?.at ?? 0, clock.now());
  const read = async (id: string): Promise<void> => {
    const { kind } = await directory.account(id);
    accounts.set(id, { isOutsider: kind === "guest" || kind === "stranger", at: clock.now() });
  };
  return async (channel) => {
    const [info, members] = await Promise.all([client.conversations.info({ channel }), listMembers(client, channel)]);
    const shared = ChannelInfo.parse(info).channel;
    if (shared.is_ext_shared === true || shared.is_pending_ext_shared === true) return true;
    const due = members
      .filter((id) => !accounts.has(id) || ageOf(id) >= MINUTE_MS)
      .toSorted((left, right) => ageOf(right) - ageOf(left))
      .filter(mayRead);
    while (due.length > 0) await Promise.all(due.splice(0, ACCOUNTS_AT_ONCE).map(read));
    if (members.some((id) => accounts.get(id)?.isOutsider === true)) return true;
    const unread = members.filter((id) => !accounts.has(id)).length;
    if (unread === 0) return false;
    const message = `${unread} of its ${members.length} accounts are not read yet, at ${ACCOUNTS_PER_MINUTE} a minute`;
    throw new FailureError({ reason: "rate-limited", retryable: true, message });
  };
}

/** Each call that returns true takes one of this minute's readings. */
function createAllowance(clock: Clock): () => boolean {
  let minute = { from: clock.now(), left: ACCOUNTS_PER_MINUTE };
  return () => {
    if (cacheAge(minute.from, clock.now()) >= MINUTE_MS) minute = { from: clock.now(), left: ACCOUNTS_PER_MINUTE };
    return minute.left-- > 0;
  };
}
