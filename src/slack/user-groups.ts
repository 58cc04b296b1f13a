import type { webApi } from "@slack/bolt";
import { z } from "zod";
import { cacheFirstSuccess } from "../lib/cache.ts";
import { FailureError, type FailureReason } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import type { Secret } from "../lib/secret.ts";
import type { SlackAccountKind, SlackDirectory } from "../people/access/sources.ts";
import { createWebClient, classifySlackError, type SlackRoute } from "./web-client.ts";

/** The bot token needs the scopes `usergroups:read` and `users:read`. */
export type SlackDirectoryOptions = SlackRoute & {
  readonly botToken: Secret;
  readonly logger: Logger;
  /** For each call; default: 2,000, because a person is waiting for the reply to a click. */
  readonly timeoutMs?: number;
};

/**
 * If the workspace's plan has no user groups, that is logged once, and every call for a group fails with that reason.
 */
export function createSlackDirectory(options: SlackDirectoryOptions): SlackDirectory {
  const { botToken, logger, timeoutMs = 2000 } = options;
  const client = createWebClient(botToken, { ...options, timeoutMs });
  let saidPlan = false;
  const logPlanLimit = (): void => {
    if (!saidPlan) logger.warn("this slack workspace's plan has no user groups; only people who are listed hold roles");
    saidPlan = true;
  };
  const ourTeam = cacheFirstSuccess(async () => Team.parse(await client.auth.test()));
  return {
    members: async (userGroup) =>
      await callSlack(`the members of user group ${userGroup}`, "usergroups:read", logPlanLimit, async () => {
        const group = await findGroup(client, userGroup, await ourTeam());
        return Members.parse(await client.usergroups.users.list(group)).users;
      }),
    account: async (memberId) =>
      await callSlack(`the account of ${memberId}`, "users:read", logPlanLimit, async () => {
        const [response, team] = await Promise.all([client.users.info({ user: memberId }), ourTeam()]);
        const { user } = Account.parse(response);
        return { kind: kindOf(user, team), name: nameOf(user) };
      }),
  };
}

const GROUP_ID = /^S[A-Z0-9]{5,}$/u;

// Slack leaves out fields that are empty or false, and sends others as null.
const Flag = z.boolean().nullish();
const Text = z.string().nullish();

const Members = z.object({ users: z.array(z.string()).default([]) });
const Groups = z.object({
  usergroups: z.array(z.object({ id: z.string(), handle: Text, is_external: Flag })).default([]),
});
const Team = z.object({ team_id: Text, enterprise_id: Text, is_enterprise_install: Flag });
const Teams = z.object({ teams: z.array(z.object({ id: z.string() })).default([]) });
const Account = z.object({
  user: z.object({
    id: Text,
    team_id: Text,
    enterprise_id: Text,
    name: Text,
    real_name: Text,
    deleted: Flag,
    is_bot: Flag,
    is_stranger: Flag,
    is_restricted: Flag,
    is_ultra_restricted: Flag,
    enterprise_user: z.object({ enterprise_id: Text }).nullish(),
  }),
});

/** `is_stranger` is false for people of another company in a channel that we share, so the team is checked too. */
function kindOf(user: z.infer<typeof Account>["user"], team: z.infer<typeof Team>): SlackAccountKind {
  const organisation = user.enterprise_user?.enterprise_id ?? user.enterprise_id ?? user.team_id;
  const isOurs = isSameId(user.team_id, team.team_id) || isSameId(organisation, team.enterprise_id);
  if (user.is_stranger === true || !isOurs) return "stranger";
  if (user.deleted === true) return "deactivated";
  if (user.is_bot === true) return "bot";
  return user.is_restricted === true || user.is_ultra_restricted === true ? "guest" : "member";
}

/** Two missing ids prove nothing. */
function isSameId(left: z.infer<typeof Text>, right: z.infer<typeof Text>): boolean {
  return Boolean(left) && left === right;
}

/** Names are user input: control characters, which could move a terminal's cursor, go, and the length is limited. */
function nameOf({ id, name, real_name: realName }: z.infer<typeof Account>["user"]): string {
  const shown = [realName, name, id].find((each) => each?.trim()) ?? "";
  return shown.replaceAll(/\p{C}/gu, " ").trim().slice(0, 60).toWellFormed();
}

/** The arguments of `usergroups.users.list`. */
type Group = { readonly usergroup: string; readonly team_id?: string };

/** An org-wide token must name a workspace in each call on user groups, so all of the app's workspaces are searched. */
async function findGroup(client: webApi.WebClient, written: string, team: z.infer<typeof Team>): Promise<Group> {
  const isOrgWide = team.is_enterprise_install === true;
  const isId = GROUP_ID.test(written);
  if (isId && !isOrgWide) return { usergroup: written };
  const workspaces = isOrgWide
    ? Teams.parse(await client.auth.teams.list({ limit: 1000 })).teams.map(({ id }) => ({ team_id: id }))
    : [{}];
  const name = written.replace(/^@/u, "");
  const lists = workspaces.map(async (workspace) =>
    Groups.parse(await client.usergroups.list(workspace))
      // Another company's group in a shared channel may have the same handle.
      .usergroups.filter((group) => (isId ? group.id === name : group.handle === name && group.is_external !== true))
      .map(({ id }) => ({ usergroup: id, ...workspace })),
  );
  return requireSingleGroup((await Promise.all(lists)).flat(), isId ? name : `@${name}`);
}

/** An organisation's group is listed in each workspace under the same id; different ids are different groups. */
function requireSingleGroup(found: readonly Group[], name: string): Group {
  const [first] = found;
  if (first === undefined)
    throw new FailureError({ reason: "not-found", retryable: false, message: `Slack has no user group ${name}` });
  const ids = new Set(found.map(({ usergroup }) => usergroup));
  if (ids.size === 1) return first;
  const message = `several workspaces have a user group ${name} (${[...ids].join(", ")}); write the id of the right one`;
  throw new FailureError({ reason: "refused", retryable: false, message });
}

async function callSlack<T>(
  what: string,
  scope: string,
  logPlanLimit: () => void,
  request: () => Promise<T>,
): Promise<T> {
  const fail = (reason: FailureReason, why: string, error: unknown): FailureError => {
    const retryable = reason === "rate-limited" || reason === "unreachable";
    return new FailureError({ reason, retryable, message: `cannot read ${what} from Slack: ${why}` }, { cause: error });
  };
  try {
    return await request();
  } catch (error) {
    if (error instanceof z.ZodError) throw fail("invalid-answer", "the answer has an unexpected form", error);
    if (error instanceof FailureError) throw fail(error.reason, error.message, error);
    const failure = classifySlackError(error);
    if (failure.kind === "rate-limited")
      throw fail("rate-limited", "the rate limit was reached; try again later", error);
    if (failure.kind === "uncertain") throw fail("unreachable", failure.error, error);
    if (PLAN_ERRORS.includes(failure.error)) logPlanLimit();
    const { reason, why } = refusalOf(failure.error, scope);
    throw fail(reason, why, error);
  }
}

/** Only the first is documented; the others have been seen in real workspaces. */
const PLAN_ERRORS: readonly string[] = ["plan_upgrade_required", "paid_teams_only", "paid_only"];
const NOT_THERE: readonly string[] = ["no_such_subteam", "subteam_not_found", "user_not_found", "user_not_visible"];

function refusalOf(error: string, scope: string): { readonly reason: FailureReason; readonly why: string } {
  if (PLAN_ERRORS.includes(error))
    return { reason: "refused", why: "the workspace's plan has no user groups; list people under access.people" };
  if (error === "missing_scope")
    return { reason: "denied", why: `the app lacks the scope ${scope}; add it and install the app again` };
  if (NOT_THERE.includes(error)) return { reason: "not-found", why: `it does not exist in Slack (${error})` };
  return { reason: "denied", why: `Slack refuses (${error})` };
}
