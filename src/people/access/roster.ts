import { NOBODY, strongest, type Actor, type Person, type Role } from "./person.ts";
import type { LookupResult } from "./sources.ts";

export type ListedPerson = {
  readonly name: string;
  readonly role?: Role | undefined;
  readonly slack?: string | undefined;
  readonly cli?: string | undefined;
  readonly oidc?: string | undefined;
  readonly email?: string | undefined;
  readonly groups: readonly string[];
};

/** A claim of an ID token that makes its holder a member. Without `name`, the configured groups claim is used. */
export type GroupClaim = { readonly name?: string | undefined; readonly value: string };

export type ListedGroup = {
  readonly name: string;
  readonly role?: Role | undefined;
  readonly slackUserGroup?: string | undefined;
  readonly people: readonly string[];
  readonly claim?: GroupClaim | undefined;
  readonly onCall?: object | undefined;
};

/** The `access` section of the configuration. */
export type Roster = {
  readonly people: readonly ListedPerson[];
  readonly groups: readonly ListedGroup[];
  /** An invalid group was left out, and with it unlisted people would have had no role. */
  readonly isListedOnly?: true;
};

/** A way to reach sealwatch. People have a different name on each. */
export type Surface = "slack" | "cli" | "oidc";

/** The ids of unlisted people begin with their surface (`slack:U123`), so a listed name must not. */
export const SURFACES: readonly Surface[] = ["slack", "cli", "oidc"];

export function findListed({ people }: Roster, surface: Surface, id: string): ListedPerson | undefined {
  if (id === NOBODY && surface !== "cli") return undefined;
  return people.find((person) => person[surface] === id);
}

/** Which external sources add members to groups. */
export function openSources({ groups }: Roster): { readonly slack: boolean; readonly oidc: boolean } {
  return {
    slack: groups.some(({ slackUserGroup }) => slackUserGroup !== undefined),
    oidc: groups.some(({ claim }) => claim !== undefined),
  };
}

/**
 * Whether unlisted people can be members of groups. Not if both Slack and ID tokens add members: one human could then
 * appear under two ids and VOTE TWICE. Listed people are safe, because all their ids are known.
 */
export function unlistedMayBelong(roster: Roster): boolean {
  const { slack, oidc } = openSources(roster);
  return slack !== oidc && roster.isListedOnly !== true;
}

export type Evidence = {
  readonly person: Person;
  /** Undefined if the person is not listed. */
  readonly listed: ListedPerson | undefined;
  /** Undefined if no Slack account of the person is known. */
  readonly inSlackGroup?: ((userGroup: string) => LookupResult<boolean>) | undefined;
  /** Undefined if the person presented no ID token. */
  readonly hasClaim?: ((claim: GroupClaim) => boolean) | undefined;
  /** By the group's name; undefined for a group without a schedule. `note` explains an empty schedule. */
  readonly isOnCall?:
    ((group: string) => (LookupResult<boolean> & { readonly note?: string | undefined }) | undefined) | undefined;
  /** The groups that the person counts as a member of if their source cannot be read. Default: none. */
  readonly ifUnread?: readonly string[] | undefined;
  /** Further clauses for a refusal. */
  readonly notes?: readonly string[];
};

/** Works out a person's role and groups. A lookup that failed grants nothing. */
export function evaluate(roster: Roster, evidence: Evidence): Actor {
  const { person, listed, notes = [] } = evidence;
  const all = roster.groups.map((group) => ({ group, ...membership(group, evidence) }));
  const found = all.filter(({ by }) => by !== undefined);
  const shutOut = listed === undefined && !unlistedMayBelong(roster);
  const held = shutOut ? [] : found;
  const role = strongest([listed?.role, ...held.map(({ group }) => group.role)]);
  const giver = held.find(({ group }) => group.role === role);
  const source = listed?.role === role ? "access.people" : giver && `group ${giver.group.name} (${giver.by})`;
  const untold = [...(shutOut && found.length > 0 ? [UNLISTED] : []), ...all.flatMap(({ untold }) => untold ?? [])];
  return {
    ...person,
    role,
    groups: held.map(({ group }) => group.name),
    standing: { source: role === undefined ? undefined : source, untold: [...notes, ...untold] },
  };
}

const UNLISTED =
  "groups get members both from Slack and from ID tokens here, so only people listed under access.people with both ids belong to them: one human, one vote";

/** `by` is the source of the membership, and `untold` describes a lookup that failed. */
type Membership = { readonly by?: string; readonly untold?: string };

function membership(group: ListedGroup, evidence: Evidence): Membership {
  const { listed, hasClaim } = evidence;
  if (listed !== undefined && (listed.groups.includes(group.name) || group.people.includes(listed.name)))
    return { by: "the configuration" };
  if (group.claim !== undefined && hasClaim?.(group.claim) === true) return { by: "the ID token" };
  const { name, slackUserGroup } = group;
  const onCall = evidence.isOnCall?.(name);
  const readings = [
    {
      by: `Slack user group ${slackUserGroup}`,
      answer: slackUserGroup === undefined ? undefined : evidence.inSlackGroup?.(slackUserGroup),
    },
    { by: "on call now", answer: onCall },
  ];
  const found = readings.find(({ answer }) => answer?.ok === true && answer.value);
  if (found !== undefined) return { by: found.by };
  const [why] = readings.flatMap(({ answer }) => (answer?.ok === false ? [answer.why] : []));
  if (why !== undefined) return unread(name, why, evidence);
  return onCall?.note === undefined ? {} : { untold: onCall.note };
}

function unread(group: string, why: string, { ifUnread = [] }: Evidence): Membership {
  return ifUnread.includes(group)
    ? { by: "when they approved" }
    : { untold: `whether they are in group ${group} ${why}` };
}
