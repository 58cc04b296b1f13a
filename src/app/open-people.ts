import type { Config } from "../config/schema.ts";
import type { Oidc } from "../config/sections/access.ts";
import { cacheFirstSuccess } from "../lib/cache.ts";
import { readSecret } from "../lib/files/read-secret.ts";
import type { Logger } from "../lib/logger.ts";
import type { Secret } from "../lib/secret.ts";
import type { Actor, Person } from "../people/access/person.ts";
import type { SlackDirectory } from "../people/access/sources.ts";
import type { IdTokens } from "../people/identity/id-tokens.ts";
import { createFreshSlackDirectory } from "../people/identity/slack-cache.ts";
import type { Sources } from "../people/lookup/identify.ts";
import { createOnCall } from "../people/lookup/on-call.ts";
import { createPeople, type People } from "../people/lookup/people.ts";
import { monotonicClock, systemClock } from "./system.ts";

type OpenPeopleOptions = Pick<Sources, "keepsUnreadGroups" | "whyRevoked"> & {
  /** The current configuration: `access` follows reloads. */
  readonly config: () => Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
};

/** Makes no request and loads nothing of Slack until a person has to be identified. */
export function openPeople({ config, env, logger, ...more }: OpenPeopleOptions): People {
  const { slack, signIn } = config();
  const clocks = { clock: systemClock, steady: monotonicClock };
  return createPeople({
    ...more,
    env,
    clock: systemClock,
    sessionKey: signIn?.sessionKey,
    access: () => config().access,
    slack:
      slack === undefined
        ? undefined
        : createFreshSlackDirectory({
            directory: openDirectory(slack, env, logger),
            ...clocks,
            logger,
          }),
    idTokens: (oidc) => openIdTokens(oidc, env),
    onCall: createOnCall({ env, logger, ...clocks }),
  });
}

/** Uses no cached response from Slack or an on-call schedule, because a call depends on the result. */
export async function identifyAgain(options: OpenPeopleOptions, persons: readonly Person[]): Promise<readonly Actor[]> {
  return await Promise.all(persons.map(openPeople(options).again));
}

/**
 * Loads Bolt on first use, because it is heavy and a terminal rarely needs it. The bot token is read for every request,
 * because it may be rotated.
 */
function openDirectory(
  slack: NonNullable<Config["slack"]>,
  env: OpenPeopleOptions["env"],
  logger: Logger,
): SlackDirectory {
  let opened: { readonly botToken: Secret; readonly directory: SlackDirectory } | undefined;
  const open = async (): Promise<SlackDirectory> => {
    const { createSlackDirectory } = await import("../slack/user-groups.ts");
    const botToken = await readSecret(slack.botToken, { env });
    if (opened?.botToken.reveal() !== botToken.reveal())
      opened = { botToken, directory: createSlackDirectory({ botToken, apiUrl: slack.apiUrl, proxies: env, logger }) };
    return opened.directory;
  };
  return {
    members: async (userGroup) => await (await open()).members(userGroup),
    account: async (memberId) => await (await open()).account(memberId),
  };
}

/** Loads the JWT library with the first token. */
function openIdTokens(oidc: Oidc, env: OpenPeopleOptions["env"]): IdTokens {
  const open = cacheFirstSuccess(async () => {
    const { createIdTokens } = await import("../people/identity/id-tokens.ts");
    return createIdTokens({ oidc, clock: systemClock, proxies: env });
  });
  return { verify: async (token, more) => await (await open()).verify(token, more) };
}
