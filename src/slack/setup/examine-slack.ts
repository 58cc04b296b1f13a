import { webApi } from "@slack/bolt";
import pMap from "p-map";
import { z } from "zod";
import { toFailure, type Failure } from "../../lib/failure.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { Secret } from "../../lib/secret.ts";
import type { SlackAccount } from "../../people/access/sources.ts";
import { createOutsiderCheck, listMembers } from "../audience.ts";
import { createSlackDirectory } from "../user-groups.ts";
import { createWebClient, classifySlackError, type SlackRoute } from "../web-client.ts";

/** Slack's response or its error code. `unclear` means that Slack gave no definite response. */
export type ApiResult<T> =
  { readonly value: T } | { readonly error: string; readonly unclear: boolean; readonly needed?: string };

/** The result of the `SlackDirectory`, or why it failed. */
export type DirectoryResult<T> = { readonly value: T } | { readonly failure: Failure };

export type TokenHolder = {
  readonly team: string;
  readonly teamId: string;
  /** Undefined outside Enterprise Grid. */
  readonly enterpriseId: string | undefined;
  readonly user: string;
  readonly userId: string;
  /** Undefined for a person's token. */
  readonly botId: string | undefined;
  /** From a response header; undefined if Slack did not send it. */
  readonly scopes: readonly string[] | undefined;
};

/** The results for `sealwatch slack check`. To get them, nothing is posted and no message is read. */
export type SlackCheckResults = {
  readonly bot: ApiResult<TokenHolder>;
  /** Undefined in HTTP mode. */
  readonly connection: ApiResult<undefined> | undefined;
  readonly channels: ReadonlyMap<string, ApiResult<undefined>>;
  /** Member ids, by channel. */
  readonly members: ReadonlyMap<string, ApiResult<readonly string[]>>;
  /** Whether it has guests or other companies, by channel. */
  readonly outsiders: ReadonlyMap<string, ApiResult<boolean>>;
  readonly userGroups: ReadonlyMap<string, DirectoryResult<readonly string[]>>;
  readonly people: ReadonlyMap<string, DirectoryResult<SlackAccount>>;
  /** Undefined without a deletion token. */
  readonly deletion: ApiResult<TokenHolder> | undefined;
};

/** A token that is undefined is not checked. */
export type SlackCheckOptions = SlackRoute & {
  readonly botToken: Secret;
  readonly appToken: Secret | undefined;
  readonly deletionToken: Secret | undefined;
  readonly channels: readonly string[];
  readonly userGroups: readonly string[];
  readonly people: readonly string[];
  /** For each call; default: 10,000. */
  readonly timeoutMs?: number;
};

const TIMEOUT_MS = 10_000;

/** Sends all requests in parallel, so that one failure does not hold up the others. Never rejects. */
export async function examineSlack(options: SlackCheckOptions): Promise<SlackCheckResults> {
  const { botToken, appToken, deletionToken } = options;
  const timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
  const open = (token: Secret): webApi.WebClient =>
    createWebClient(token, { ...options, timeoutMs, logger: silentLogger });
  const directory = createSlackDirectory({ ...options, timeoutMs, logger: silentLogger });
  const client = open(botToken);
  const [bot, connection, deletion, channels, members, userGroups, people] = await Promise.all([
    readHolder(client),
    appToken === undefined ? undefined : openConnection(open(appToken)),
    deletionToken === undefined ? undefined : readHolder(open(deletionToken)),
    eachOf(options.channels, async (id) => await readChannel(client, id)),
    eachOf(options.channels, async (id) => await tryApi(async () => await listMembers(client, id))),
    eachOf(options.userGroups, async (group) => await tryDirectory(async () => await directory.members(group))),
    eachOf(options.people, async (id) => await tryDirectory(async () => await directory.account(id))),
  ]);
  // These come last, so that a large channel does not use up the rate limit that the people's accounts need.
  const hasOutsiders = createOutsiderCheck({ ...options, timeoutMs, logger: silentLogger, clock: { now: () => 0 } });
  const outsiders = await eachOf(options.channels, async (id) => await tryApi(async () => await hasOutsiders(id)));
  return { bot, connection, deletion, channels, members, outsiders, userGroups, people };
}

const Holder = z.object({
  team: z.string().nullish(),
  team_id: z.string().nullish(),
  enterprise_id: z.string().nullish(),
  user: z.string().nullish(),
  user_id: z.string().nullish(),
  bot_id: z.string().nullish(),
  response_metadata: z.object({ scopes: z.array(z.string()).optional() }).optional(),
});

async function readHolder(client: webApi.WebClient): Promise<ApiResult<TokenHolder>> {
  return await tryApi(async () => {
    const read = Holder.parse(await client.auth.test());
    return {
      team: read.team ?? "",
      teamId: read.team_id ?? read.enterprise_id ?? "",
      enterpriseId: read.enterprise_id ?? undefined,
      user: read.user ?? "",
      userId: read.user_id ?? "",
      botId: read.bot_id ?? undefined,
      scopes: read.response_metadata?.scopes,
    };
  });
}

/** Requests a Socket Mode URL but does NOT connect: Slack would send clicks here instead of to the running bot. */
async function openConnection(client: webApi.WebClient): Promise<ApiResult<undefined>> {
  return await tryApi(async () => {
    await client.apps.connections.open();
    return undefined;
  });
}

/** Requests messages up to the first second of 1970, which tests access to the channel without reading anything. */
async function readChannel(client: webApi.WebClient, channel: string): Promise<ApiResult<undefined>> {
  return await tryApi(async () => {
    await client.conversations.history({ channel, latest: "1", limit: 1 });
    return undefined;
  });
}

async function tryApi<T>(request: () => Promise<T>): Promise<ApiResult<T>> {
  try {
    return { value: await request() };
  } catch (error) {
    const failure = classifySlackError(error);
    if (failure.kind === "rate-limited") return { error: "ratelimited", unclear: true };
    const needed = neededScope(error);
    return {
      error: failure.error,
      unclear: failure.kind === "uncertain",
      ...(needed === undefined ? {} : { needed }),
    };
  }
}

function neededScope(error: unknown): string | undefined {
  if (!(error instanceof webApi.WebAPIPlatformError)) return undefined;
  const { needed } = z.object({ needed: z.string().optional() }).parse(error.data);
  return needed;
}

async function tryDirectory<T>(request: () => Promise<T>): Promise<DirectoryResult<T>> {
  try {
    return { value: await request() };
  } catch (error) {
    return { failure: toFailure(error) };
  }
}

/** Limit for parallel calls, because Slack limits calls per minute. */
const AT_ONCE = 4;

async function eachOf<T>(
  keys: readonly string[],
  request: (key: string) => Promise<T>,
): Promise<ReadonlyMap<string, T>> {
  const entryOf = async (key: string) => [key, await request(key)] as const;
  return new Map(await pMap(new Set(keys), entryOf, { concurrency: AT_ONCE }));
}
