import type { ConfigSettings } from "../../app/load-settings.ts";
import type { Config } from "../../config/schema.ts";
import type { SecretSource } from "../../config/sections/values.ts";
import type { Failure } from "../../lib/failure.ts";
import { readSecret } from "../../lib/files/read-secret.ts";
import { DEFAULT_COMMAND } from "../../vocabulary/slash-command.ts";
import type { SlackAccount } from "../../people/access/sources.ts";
import type { ApiResult, SlackCheckResults, TokenHolder, DirectoryResult } from "../../slack/setup/examine-slack.ts";
import { requestUrl } from "../../slack/setup/manifest.ts";
import {
  channelsOf,
  membersOf,
  requirementsOf,
  SCOPES,
  userGroupsOf,
  type ChannelKinds,
  type NamedChannel,
  type ScopeRequirement,
  type SlackRequirements,
  type SlackTokenKind,
} from "../../slack/setup/needs.ts";
import { EXIT, type Io } from "../io.ts";
import type { Env } from "../settings.ts";
import { ok, problem, totalLine, verdictLines, warning, type Level, type Verdict } from "../verdict.ts";
import { evaluateMembers, evaluateOutsiders } from "./slack-check-members.ts";

export type SlackCheckOptions = { readonly env: Env; readonly json: boolean; readonly timeoutMs?: number };

export type Configured = Pick<Config, "access" | "clusters" | "externalUrl"> & {
  readonly slack: NonNullable<Config["slack"]>;
};

/** A row of `sealwatch slack check --json`. Scripts read it: keys may be added, but never renamed or removed. */
export type CheckRow = {
  readonly check:
    "token" | "scope" | "connection" | "channel" | "members" | "log-text" | "user-group" | "person" | "deletion";
  readonly level: Level;
  /** A scope, a channel id or a person's name; null for the app as a whole. */
  readonly about: string | null;
  /** What the check observed. */
  readonly seen: string;
  /** Null if there is nothing to do. */
  readonly fix: string | null;
};

export function checkRow(check: CheckRow["check"], about: string | undefined, { level, seen, fix }: Verdict): CheckRow {
  return { check, level, about: about ?? null, seen, fix: fix ?? null };
}

/**
 * Checks the Slack app against the configuration; exit code 1 if there is a problem. Posts nothing and reads no
 * messages.
 */
export async function slackCheck(io: Io, settings: ConfigSettings, options: SlackCheckOptions): Promise<number> {
  const { slack } = settings.config;
  if (slack === undefined) {
    io.err("sealwatch slack check: no Slack is configured; docs/slack.md says how");
    return EXIT.badInput;
  }
  // Unreadable secrets were already reported when the configuration was loaded.
  if (!(await areReadable([slack.botToken, slack.appToken, slack.signingSecret, slack.deletionToken], options.env)))
    return EXIT.badInput;
  const rows = await checkSlackApp({ ...settings.config, slack }, options);
  if (options.json) io.out(JSON.stringify(rows, undefined, 2));
  else
    for (const line of [...verdictLines(rows, ({ check, about }) => [check, about ?? ""]), "", totalLine(rows)])
      io.out(line);
  return rows.some(({ level }) => level === "problem") ? EXIT.failed : EXIT.fine;
}

async function areReadable(secrets: readonly (SecretSource | undefined)[], env: Env): Promise<boolean> {
  const reads = secrets.flatMap((source) => (source === undefined ? [] : [readSecret(source, { env })]));
  return (await Promise.allSettled(reads)).every(({ status }) => status === "fulfilled");
}

/** Throws if a secret cannot be read. */
export async function checkSlackApp(
  config: Configured,
  { env, timeoutMs }: Omit<SlackCheckOptions, "json">,
): Promise<readonly CheckRow[]> {
  const { slack } = config;
  const read = async (source: SecretSource | undefined) =>
    source === undefined ? undefined : await readSecret(source, { env });
  if (slack.mode === "http") await read(slack.signingSecret);
  // Bolt is heavy, so it is loaded only when Slack is really called.
  const { examineSlack } = await import("../../slack/setup/examine-slack.ts");
  const exam = await examineSlack({
    apiUrl: slack.apiUrl,
    proxies: env,
    botToken: await readSecret(slack.botToken, { env }),
    appToken: slack.mode === "socket" ? await read(slack.appToken) : undefined,
    deletionToken: await read(slack.deletionToken),
    channels: channelsOf(slack).map(({ id }) => id),
    userGroups: userGroupsOf(config).map(([group]) => group),
    people: membersOf(config).map(([id]) => id),
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
  });
  return [...(slack.mode === "http" ? [SIGNED] : []), ...evaluate(config, exam)];
}

const SIGNED = checkRow(
  "token",
  "signing secret",
  ok("it is set; only a request from Slack can show that it is right"),
);

function evaluate(config: Configured, exam: SlackCheckResults): readonly CheckRow[] {
  const needs = requirementsOf(config, channelKinds(exam));
  return [
    evaluateBot(exam),
    ...evaluateScopes(needs, "bot", exam.bot),
    ...evaluateConnection(config, exam),
    ...evaluateChannels(config, exam),
    ...[...evaluateMembers(config, exam)].map(([channel, verdict]) => checkRow("members", channel, verdict)),
    ...[...evaluateOutsiders(config, exam)].map(([channel, verdict]) => checkRow("log-text", channel, verdict)),
    ...evaluateUserGroups(config, exam),
    ...evaluatePeople(config, exam),
    ...evaluateDeletionToken(exam),
    ...(exam.deletion === undefined ? [] : evaluateScopes(needs, "user", exam.deletion)),
  ];
}

/** Infers the kind of channels from the history scopes that the bot has or that Slack says it needs. */
function channelKinds({ bot, channels }: SlackCheckResults): ChannelKinds {
  const granted = "value" in bot ? (bot.value.scopes ?? []) : [];
  const neededScopes = [...channels.values()].flatMap((response) => ("needed" in response ? [response.needed] : []));
  const has = (scope: string): boolean => granted.includes(scope) || neededScopes.includes(scope);
  if (!has("groups:history")) return "public";
  return has("channels:history") ? "both" : "private";
}

const INVALID_TOKEN_ERRORS: ReadonlySet<string> = new Set([
  "invalid_auth",
  "not_authed",
  "token_revoked",
  "token_expired",
  "account_inactive",
  "not_allowed_token_type",
]);

export function evaluateBot({ bot }: SlackCheckResults): CheckRow {
  return checkRow("token", "bot", evaluateTokenHolder(bot));
}

function evaluateTokenHolder(bot: ApiResult<TokenHolder>): Verdict {
  if (!("value" in bot)) return tokenRefused(bot, "slack.botToken");
  const { team, teamId, user, userId, botId } = bot.value;
  if (botId === undefined)
    return problem(`it is a user token, of ${user}`, "put the bot token (xoxb-…, OAuth & Permissions) there");
  return ok(`${user} (${userId}) in workspace ${team} (${teamId})`);
}

export function tokenRefused(
  { error, unclear }: { readonly error: string; readonly unclear: boolean },
  setting: string,
): Verdict {
  if (unclear)
    return problem(`Slack gave no clear answer: ${error}`, "check the connection to slack.apiUrl, and try again");
  if (INVALID_TOKEN_ERRORS.has(error))
    return problem(`Slack refuses it: ${error}`, `install the app again and put its token where ${setting} points`);
  return problem(`Slack refuses: ${error}`, "look up this error in Slack's API documentation");
}

/** Checks that the token has the scopes that this configuration needs, and none that sealwatch never uses. */
export function evaluateScopes(
  needs: SlackRequirements,
  token: SlackTokenKind,
  holder: ApiResult<TokenHolder>,
): readonly CheckRow[] {
  if (!("value" in holder)) return [];
  const { scopes, enterpriseId } = holder.value;
  if (scopes === undefined)
    return [checkRow("scope", undefined, warning("Slack did not say which scopes the token has", "ask again later"))];
  const wanted = SCOPES.filter((each) => each.token === token && each.isNeeded(needs)).map((each) =>
    each.isEssential?.(needs, enterpriseId !== undefined) === true ? { ...each, spare: false } : each,
  );
  const known = new Set(SCOPES.filter((each) => each.token === token).map(({ scope }) => scope));
  const unneeded = scopes.filter((scope) => !known.has(scope));
  return [
    ...wanted.map((each) => checkRow("scope", each.scope, evaluateScope(each, scopes, needs.command))),
    ...(unneeded.length === 0
      ? []
      : [
          checkRow(
            "scope",
            undefined,
            warning(
              `the token has scopes that sealwatch does not need: ${unneeded.join(", ")}`,
              "remove them from the app",
            ),
          ),
        ]),
  ];
}

function evaluateScope(
  { scope, why, without, spare }: ScopeRequirement,
  scopes: readonly string[],
  command = DEFAULT_COMMAND,
): Verdict {
  // A terminal does not render backticks.
  const plain = (text: string): string => text.replaceAll("`", "").replace(DEFAULT_COMMAND, command);
  if (scopes.includes(scope)) return ok(plain(why));
  const fix = `add the scope ${scope} (OAuth & Permissions) and install the app again`;
  return spare ? warning(`missing: ${plain(without)}`, fix) : problem(`missing: ${plain(without)}`, fix);
}

export function evaluateConnection(
  { slack, externalUrl }: Configured,
  { connection }: SlackCheckResults,
): readonly CheckRow[] {
  if (slack.mode === "http") return [checkRow("connection", "http", evaluateUrl(externalUrl))];
  if (connection === undefined) return [];
  if ("value" in connection) return [checkRow("connection", "socket", ok("Socket Mode accepts connections"))];
  const lacks = connection.error === "missing_scope" || connection.error === "not_allowed_token_type";
  const verdict = lacks
    ? problem(
        `Slack refuses the connection: ${connection.error}`,
        "make an app-level token with connections:write (Basic Information) and switch Socket Mode on",
      )
    : tokenRefused(connection, "slack.appToken");
  return [checkRow("connection", "socket", verdict)];
}

function evaluateUrl(externalUrl: string | undefined): Verdict {
  if (externalUrl === undefined)
    return problem("Slack needs an address to post to", "write externalUrl into the configuration");
  const url = requestUrl(externalUrl);
  if (!url.startsWith("https://")) return problem(`${url} is not https`, "Slack posts to https addresses only");
  return ok(
    `the Request URL of commands, interactivity and events must be ${url}; Slack says there whether it answers`,
  );
}

export function evaluateChannels({ slack }: Configured, { channels }: SlackCheckResults): readonly CheckRow[] {
  return channelsOf(slack).map((channel) =>
    checkRow("channel", channel.id, evaluateChannel(channel, channels.get(channel.id))),
  );
}

function evaluateChannel({ uses }: NamedChannel, response: ApiResult<undefined> | undefined): Verdict {
  const of = uses.join(", ");
  if (response === undefined) return problem(`${of}: not checked`, "correct the bot token first");
  if ("value" in response) return ok(`${of}: the bot is in it`);
  if (response.error === "not_in_channel")
    return problem(`${of}: the bot is not in it`, "in the channel: /invite @sealwatch");
  if (response.error === "channel_not_found")
    return problem(
      `${of}: there is no such channel, or it is private and the bot is not in it`,
      "compare the id (channel details, at the bottom), then: /invite @sealwatch",
    );
  if (response.error === "is_archived") return problem(`${of}: it is archived`, "name another channel");
  if (response.error === "missing_scope") return withoutHistory(of, response.needed);
  return tokenRefused(response, "slack.botToken");
}

function withoutHistory(of: string, needed = "channels:history"): Verdict {
  const kind = needed.startsWith("groups:") ? "it is private, and " : "";
  return warning(
    `${of}: ${kind}the bot's membership cannot be checked without the scope ${needed}`,
    `add ${needed} and install the app again (sealwatch slack manifest --channels)`,
  );
}

export function evaluateUserGroups(config: Configured, { userGroups }: SlackCheckResults): readonly CheckRow[] {
  return userGroupsOf(config).map(([group, name]) =>
    checkRow("user-group", name, evaluateGroup(group, userGroups.get(group))),
  );
}

function evaluateGroup(group: string, response: DirectoryResult<readonly string[]> | undefined): Verdict {
  if (response === undefined) return problem(`${group}: not checked`, "correct the bot token first");
  if ("failure" in response)
    return problem(`${group}: ${response.failure.message}`, "until it can be read, this group grants no role");
  const { length } = response.value;
  if (length === 0) return warning(`${group}: nobody is in it`, "add people to the group, or name another");
  return ok(`${group}: ${length} ${length === 1 ? "person" : "people"}`);
}

export function evaluatePeople(config: Configured, { bot, people }: SlackCheckResults): readonly CheckRow[] {
  const lacksScope = "value" in bot && bot.value.scopes?.includes("users:read") === false;
  return membersOf(config).map(([id, name]) =>
    checkRow("person", name, evaluatePerson(id, people.get(id), lacksScope)),
  );
}

/** Users choose their own names, so the id is printed too. */
function evaluatePerson(id: string, response: DirectoryResult<SlackAccount> | undefined, lacksScope: boolean): Verdict {
  if (response === undefined) return problem(`${id}: not checked`, "correct the bot token first");
  if ("failure" in response) return unread(id, response.failure, lacksScope);
  const { kind, name } = response.value;
  if (kind === "member") return ok(`${id}: ${name}`);
  const text = {
    guest: "a guest, who gets no role from user groups",
    deactivated: "deactivated",
    bot: "a bot's",
    stranger: "of another company",
  };
  return warning(`${id}: the account is ${text[kind]} (${name})`, "remove the entry, or correct the member id");
}

function unread(id: string, { reason, message }: Failure, lacksScope: boolean): Verdict {
  if (reason === "not-found") return problem(`${id}: there is no such account`, "copy the member id from the profile");
  // The row of the missing scope already says what to do.
  if (reason === "denied" && lacksScope) return ok(`${id}: not checked, because the app lacks users:read`);
  return problem(`${id}: ${message}`, "try again");
}

/** Checks who owns the deletion token. Whether they may delete others' messages, only a real deletion would show. */
export function evaluateDeletionToken({ deletion, people }: SlackCheckResults): readonly CheckRow[] {
  if (deletion === undefined) return [];
  if (!("value" in deletion)) return [checkRow("deletion", undefined, tokenRefused(deletion, "slack.deletionToken"))];
  const { user, userId, botId } = deletion.value;
  if (botId !== undefined)
    return [
      checkRow(
        "deletion",
        undefined,
        problem(
          "it is a bot's token, which deletes its own messages only",
          "put a user token (xoxp-…) of an admin there",
        ),
      ),
    ];
  const account = people.get(userId);
  const gone = account !== undefined && "value" in account && account.value.kind !== "member" ? account.value.kind : "";
  if (gone !== "")
    return [
      checkRow("deletion", user, problem(`the account is a ${gone}`, "use the token of an admin who is a full member")),
    ];
  return [
    checkRow(
      "deletion",
      user,
      ok(`deletes as ${user} (${userId}): only what that person may delete in Slack, so it must be an admin`),
    ),
  ];
}
