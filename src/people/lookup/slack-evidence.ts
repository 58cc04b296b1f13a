import { NOBODY } from "../access/person.ts";
import type { Evidence, ListedPerson, Roster } from "../access/roster.ts";
import type { SlackAccountKind, LookupResult } from "../access/sources.ts";
import type { FreshSlackDirectory } from "../identity/slack-cache.ts";

/** Slack's data about an account. `barred` is the reason why it may do nothing at all. */
type SlackEvidence = Pick<Evidence, "inSlackGroup" | "notes"> & {
  readonly name?: string;
  readonly barred?: string;
};

const BARRED: Readonly<Partial<Record<SlackAccountKind, string>>> = {
  deactivated: "Slack says that this account is deactivated",
  bot: "Slack says that this account is a bot",
  stranger: "Slack says that this account belongs to another company",
};

/** Looks up in Slack what kind of account this is, and which of the configured user groups it is in. */
export async function fetchSlackEvidence(
  roster: Roster,
  memberId: string,
  slack: FreshSlackDirectory | undefined,
): Promise<SlackEvidence> {
  // Without user groups Slack is not queried, so the app needs no scopes for it.
  if (slack === undefined || userGroupsOf(roster).length === 0) return {};
  const [account, members] = await Promise.all([slack.account(memberId), readMembers(roster, slack)]);
  if (!account.ok) return { inSlackGroup: () => account };
  const { kind, name } = account.value;
  const barred = BARRED[kind];
  if (barred !== undefined) return { name, barred };
  if (kind === "guest") return { name, notes: ["Slack guests get no role from user groups"] };
  return { name, inSlackGroup: (userGroup) => isMember(members, userGroup, memberId) };
}

/**
 * For a listed person at a terminal or with an ID token: the user groups of their Slack account count there too. A
 * barred Slack account grants nothing, but takes no other role away.
 */
export async function fetchSlackEvidenceForListed(
  roster: Roster,
  listed: ListedPerson | undefined,
  slack: FreshSlackDirectory | undefined,
): Promise<SlackEvidence> {
  const memberId = listed?.slack;
  if (memberId === undefined || memberId === NOBODY || userGroupsOf(roster).length === 0) return {};
  const { barred, ...found } = await fetchSlackEvidence(roster, memberId, slack);
  return barred === undefined ? found : { notes: [barred] };
}

/** The members of each user group, or why they could not be read. */
export type Members = ReadonlyMap<string, LookupResult<ReadonlySet<string>>>;

function userGroupsOf({ groups }: Roster): readonly string[] {
  return [...new Set(groups.flatMap(({ slackUserGroup }) => slackUserGroup ?? []))];
}

export async function readMembers(roster: Roster, slack: FreshSlackDirectory): Promise<Members> {
  return new Map(
    await Promise.all(
      userGroupsOf(roster).map(async (userGroup) => [userGroup, await slack.members(userGroup)] as const),
    ),
  );
}

export function isMember(members: Members, userGroup: string, memberId: string): LookupResult<boolean> {
  const list = members.get(userGroup);
  if (list === undefined) return { ok: false, why: "has not been read from Slack yet" };
  return list.ok ? { ok: true, value: list.value.has(memberId) } : list;
}
