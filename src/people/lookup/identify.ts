import type { Clock } from "../../lib/clock.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import { listedAccounts, splitAccount } from "../access/accounts.ts";
import type { Identity } from "../access/identity.ts";
import type { Actor, Login, Person } from "../access/person.ts";
import { evaluate, findListed, type Evidence, type GroupClaim, type ListedPerson } from "../access/roster.ts";
import { readSessionKey, readTokenAccounts, whyTokenEnded, type TokenHolder } from "../identity/personal-tokens.ts";
import type { FreshSlackDirectory } from "../identity/slack-cache.ts";
import { isOnCall, readSchedules, type ReadOnCall } from "./on-call.ts";
import type { AccessSettings } from "./settings.ts";
import { fetchSlackEvidence, fetchSlackEvidenceForListed } from "./slack-evidence.ts";

export type Sources = {
  /** The current configuration. */
  readonly access: () => AccessSettings;
  /** Undefined when no Slack is configured. */
  readonly slack: FreshSlackDirectory | undefined;
  /** Where personal tokens with `{ env }` are looked up; empty by default. */
  readonly env?: SecretEnvironment["env"];
  readonly sessionKey?: TokenHolder["token"];
  /** Why the session with this id was revoked, if it was. Not needed for a session that was just accepted. */
  readonly whyRevoked?: (session: string) => Promise<string | undefined>;
  readonly clock: Clock;
  /** Default: no schedule is read, and none grants anything. */
  readonly onCall?: ReadOnCall;
  /**
   * For a terminal, which may lack the tokens for Slack and the pager: where it cannot read a group, the membership
   * that was recorded with a vote stands. So does the vote's personal token, if it cannot read the session key.
   */
  readonly keepsUnreadGroups?: boolean;
};

/** Who has this login now, with their role and groups. `known` is who they are if the list does not have them. */
export async function identify(sources: Sources, known: Person, login: Login): Promise<Actor> {
  const { access, slack, onCall, env = {}, sessionKey, keepsUnreadGroups = false } = sources;
  const [kind, value] = splitAccount(login.account);
  const [found, schedules, tokenAccounts] = await Promise.all([
    kind === "slack"
      ? fetchSlackEvidence(access(), value, slack)
      : fetchSlackEvidenceForListed(access(), findOwner(access(), login), slack),
    readSchedules(access(), onCall),
    readTokenAccounts(access().people, sessionKey, { env }),
  ]);
  // Read again: a reload may have happened meanwhile. A user group that it added grants nothing yet.
  const roster = access();
  const listed = findOwner(roster, login);
  const person =
    listed === undefined
      ? withSlackName(known, value, found.name)
      : asListed(known, listed, tokenAccounts.get(listed.name));
  const barred = found.barred ?? (await whyLoginEnded(sources, login, listed, tokenAccounts));
  if (barred !== undefined)
    return { ...person, role: undefined, groups: [], standing: { source: undefined, untold: [barred] } };
  const evidence: Evidence = {
    ...found,
    person,
    listed,
    hasClaim: holdsClaim(login),
    isOnCall: isOnCall(schedules, listed),
    ifUnread: keepsUnreadGroups ? login.groups : undefined,
  };
  const actor = evaluate(roster, evidence);
  return { ...actor, login: { ...login, groups: actor.groups } };
}

async function whyLoginEnded(
  { whyRevoked, keepsUnreadGroups, sessionKey, env = {}, clock }: Sources,
  { session, credential }: Login,
  listed: TokenHolder | undefined,
  tokenAccounts: ReadonlyMap<string, readonly string[]>,
): Promise<string | undefined> {
  const revoked = session === undefined ? undefined : await whyRevoked?.(session);
  if (revoked !== undefined) return `the sign-in was revoked, because ${revoked}`;
  if (credential === undefined) return undefined;
  if (keepsUnreadGroups === true && (await readSessionKey(sessionKey, { env })) === undefined) return undefined;
  return whyTokenEnded(credential, listed, tokenAccounts, clock);
}

export function loginOf({ via, subject, claims, credential, session }: Identity): Login {
  const account = via === "token" ? { account: subject } : { account: `${via}:${subject}`, claims };
  return { ...account, ...(credential !== undefined && { credential }), ...(session !== undefined && { session }) };
}

export function holdsClaim({ claims = [] }: Pick<Login, "claims">): (claim: GroupClaim) => boolean {
  return (claim) => claims.some((held) => held.name === claim.name && held.value === claim.value);
}

/** Only e-mail addresses and the names from a proxy are compared case-insensitively: this grants the person's rights. */
export function findOwner(access: AccessSettings, { account }: Login): (ListedPerson & TokenHolder) | undefined {
  const [kind, value] = splitAccount(account);
  if (kind === "proxy" || (kind === "oidc" && access.oidc?.subjectClaim === "email")) {
    const people = access.people.map((person) => ({ ...person, oidc: person.oidc?.toLowerCase() }));
    return findListed({ ...access, people }, "oidc", value);
  }
  if (kind === "slack" || kind === "cli" || kind === "oidc") return findListed(access, kind, value);
  return access.people.find(({ name }) => name === account);
}

function asListed({ accounts = [] }: Person, listed: ListedPerson, ofToken: readonly string[] = []): Person {
  return {
    id: listed.name,
    name: listed.name,
    accounts: [...new Set([...accounts, ...listedAccounts(listed), ...ofToken])],
  };
}

/** Users choose their own display names (anyone can be "alice"), so the member id is always shown too. */
function withSlackName(person: Person, memberId: string, chosen: string | undefined): Person {
  if (chosen === undefined) return person;
  return {
    ...person,
    name: `${chosen} (${memberId})`,
    accounts: [...(person.accounts ?? [person.id]), `user:${chosen}`],
  };
}
