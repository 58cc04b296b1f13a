/* Chooses the policy for a stanza, so that the caller alone gets it and no other client loses a right (P22). */
import { toId } from "../../audit-log/activity/flows.ts";
import { MAX_POLICIES, toName } from "../../audit-log/activity/names.ts";
import { MAX_ENTITIES, type PolicyHolder } from "../../audit-log/activity/policy-holders.ts";
import { policyNames } from "../../vault/endpoints/policies.ts";
import type { ClientFix } from "../../vocabulary/client-fixes.ts";
import { entityById } from "../../vault/endpoints/identity.ts";
import { codeList } from "../audit/describe-change.ts";
import type { AclRequest } from "../policies/evaluate-request.ts";
import { changesNothingElse, takesNothing, type Proposal } from "../policies/propose-stanza.ts";
import { quote } from "../policies/quote-policy.ts";
import { rulesOf } from "../policies/rules.ts";
import type { Remedy } from "./answer.ts";
import { within } from "./lookups.ts";
import { identityFor, readPolicies, readPolicy, type PolicyContext } from "./read-policies.ts";

/** A stanza for a token whose policies are in `namespace`. */
export type Grant = { readonly proposal: Proposal; readonly request: AclRequest; readonly namespace: string };

/** `entity` is empty if the caller's token has none. */
type Caller = { readonly name: string; readonly entity: string; readonly policies: readonly string[] };

type Placement = Remedy & { readonly facts: readonly string[] };

type Context = PolicyContext & { readonly holders: readonly PolicyHolder[] };

const OWNER_DECIDES = "Ask the owner of this path whether the caller should have this right.";

/** How `callerOf` names a token without a display name. */
const NAMELESS = /^token with /u;

/** Each of them costs a read. */
const MAX_UNSEEN_POLICIES = 25;

/** A policy with one of these words is meant for several clients, whatever else its name says. */
const SHARED_WORDS: ReadonlySet<string> = new Set(["all", "base", "common", "default", "global", "shared", "team"]);

/** Prefers the caller's own policy, and then a new policy for its entity. A shared policy is never changed. */
export function placeStanza(grant: Grant, caller: Caller, context: Context): Placement {
  const { proposal, namespace } = grant;
  const tokens = context.holders.filter((holder) => holder.caller === caller.name && mayHave(holder, caller.entity));
  const current = tokens.find(({ policies }) => policies.join() === caller.policies.join());
  const inUse = tokens.filter((each) => current === undefined || !isSuperseded(each, current));
  if (caller.policies.length >= MAX_POLICIES || !inUse.every((each) => isHarmless(grant, each, caller, context)))
    return {
      facts: ["sealwatch cannot rule out that a stanza for this path changes the caller's other rights."],
      advice: `${OWNER_DECIDES} If so, compare all policies of the caller before you add a rule: a rule for an exact path overrides every wildcard there.`,
      fixes: [],
    };
  const hasOwnEntity = current !== undefined && current.kind !== "token" && isSoleUser(caller, namespace, context);
  const own = current && findOwnPolicy(grant, caller, current.kind, context);
  const risk = own && riskToUnseenClients(grant, own.name, context);
  if (own && (risk === "none" || (risk === "unknown" && !hasOwnEntity)))
    return {
      facts: [`The audit log shows no other caller with the policy ${quote(own.name)}.`],
      advice: `${OWNER_DECIDES} If so, add the stanza to the caller's own policy.`,
      stanza: proposal.text,
      fixes: [{ kind: own.kind, namespace, names: [own.name, proposal.path, proposal.capabilities.join()] }],
    };
  return inNewPolicy(grant, caller, hasOwnEntity, context);
}

function inNewPolicy(
  { proposal, namespace }: Grant,
  caller: Caller,
  hasOwnEntity: boolean,
  context: Context,
): Placement {
  const name = newPolicyName(caller, proposal);
  const { value: existing } = readPolicy(name, namespace, context);
  const names = [name, proposal.path, proposal.capabilities.join()];
  const fixes: readonly ClientFix[] = [
    ...(existing ? [] : [{ kind: "create-policy", namespace, names } as const]),
    ...(hasOwnEntity ? [{ kind: "give-policy", namespace, names: [name, caller.entity] } as const] : []),
  ];
  const step = hasOwnEntity
    ? "give the stanza to the caller's entity in a new policy, which applies at once"
    : "put the stanza in a new policy. Then give the caller a new token that also has this policy, or a role of its own that does";
  return {
    facts: [describeSharing(caller, context.holders)],
    advice: `${OWNER_DECIDES} If so, ${step}. Do not add the stanza to a policy that others have.`,
    stanza: proposal.text,
    // If the policy has another text by now, it grants more than the stanza.
    fixes: existing === undefined || existing.source.trim() === proposal.text ? fixes : [],
  };
}

function mayHave({ entities }: PolicyHolder, entity: string): boolean {
  return entities.includes(entity) || entities.length >= MAX_ENTITIES;
}

/** The caller has gained a policy, and has not been seen without it since. */
function isSuperseded({ policies, lastAt }: PolicyHolder, current: PolicyHolder): boolean {
  return lastAt < current.firstAt && policies.every((policy) => current.policies.includes(policy));
}

function isStranger(holder: PolicyHolder, { name, entity }: Caller): boolean {
  return holder.caller !== name || holder.entities.some((each) => each !== entity);
}

/** The caller may have tokens with other policies, for example from a second role. */
function isHarmless(grant: Grant, { policies: names }: PolicyHolder, { entity }: Caller, context: Context): boolean {
  const { proposal, request, namespace } = grant;
  const policies = readPolicies(names, namespace, context);
  if (policies === undefined) return false;
  const rules = rulesOf(
    policies,
    identityFor(policies, entity, namespace, context),
    context.now,
    request.namespace + request.path,
  );
  return changesNothingElse(proposal, rules, request);
}

/** Each further alias of an entity is another login, with policies that may be unknown. */
function isSoleUser({ name, entity }: Caller, namespace: string, { holders, lookup }: Context): boolean {
  if (entity === "" || holders.some(({ caller, entities }) => caller !== name && entities.includes(entity)))
    return false;
  return (lookup(within(namespace, entityById(entity))).value?.aliases.length ?? 1) <= 1;
}

/**
 * Vault cannot say who has a policy, and a job may not have run since the log began. So a policy is the caller's own
 * only if it is named after the caller, and if nobody else was seen with it.
 */
function findOwnPolicy(
  { namespace }: Grant,
  caller: Caller,
  kind: PolicyHolder["kind"],
  context: Context,
): { readonly name: string; readonly kind: ClientFix["kind"] } | undefined {
  // The name of a role, or of a token without a name of its own, may stand for many clients.
  if (kind === "role" || NAMELESS.test(caller.name)) return undefined;
  const shared = new Set(context.holders.flatMap((holder) => (isStranger(holder, caller) ? holder.policies : [])));
  return caller.policies
    .filter((name) => !shared.has(name) && isNamedAfter(name, caller.name))
    .toSorted((left, right) => left.length - right.length)
    .flatMap((name): { name: string; kind: ClientFix["kind"] }[] => {
      const { value } = readPolicy(name, namespace, context);
      if (value === undefined) return [{ name, kind: "create-policy" }];
      // A stanza cannot be appended to JSON, and a template exists to serve many clients.
      if (value.isJson || value.stanzas.some(({ path }) => path.includes("{{"))) return [];
      return [{ name, kind: value.hasSettings ? "add-stanza-with-settings" : "add-stanza" }];
    })[0];
}

/** A service account is named without its Kubernetes namespace. */
function isNamedAfter(policy: string, caller: string): boolean {
  const [words, wanted] = [wordsOf(policy), wordsOf(caller.slice(caller.lastIndexOf("/") + 1))];
  return wanted.length > 0 && wanted.every((word) => words.includes(word)) && !words.some((w) => SHARED_WORDS.has(w));
}

function wordsOf(name: string): readonly string[] {
  return name.toLowerCase().match(/[a-z\d]+/gu) ?? [];
}

/**
 * A policy that nobody was seen with belongs to a client that has not run yet, and that client may have the caller's
 * policy too. Says whether the stanza would then override one of its rules.
 */
function riskToUnseenClients(grant: Grant, own: string, context: Context): "none" | "some" | "unknown" {
  const { proposal, request, namespace } = grant;
  const seen = new Set(["root", ...context.holders.flatMap(({ policies }) => policies)]);
  const changedAt = context.changes.find(({ path }) => path.startsWith("sys/polic"))?.at;
  const names = context.lookup(within(namespace, policyNames), { changedAt }).value;
  const unseen = names?.filter((name) => !seen.has(name) && !name.startsWith("sealwatch"));
  if (unseen === undefined || unseen.length > MAX_UNSEEN_POLICIES) return "unknown";
  const [policies, base = []] = [unseen, [own]].map((each) => readPolicies(each, namespace, context));
  if (policies === undefined) return "unknown";
  const isSafe = policies.every((each) =>
    takesNothing(proposal, rulesOf([...base, each], "unknown", context.now, request.namespace + request.path), request),
  );
  return isSafe ? "none" : "some";
}

/** The same caller and stanza always get the same name, so that a repeated command adds nothing. */
function newPolicyName({ name, entity, policies }: Caller, { text }: Proposal): string {
  const digest = Number.parseInt(toId([name, entity || policies.join(), text].join("\n")), 16);
  const number = String(digest % 1_000_000).padStart(6, "0");
  const named = [...wordsOf(name.replace(NAMELESS, "")).slice(0, 4), number].join("-");
  // A name that looks like a secret would be hidden in the audit log's summary.
  return named.length <= 48 && toName(named) === named && named !== number ? named : `client-${number}`;
}

function describeSharing(caller: Caller, holders: readonly PolicyHolder[]): string {
  const [shared] = caller.policies
    .filter((policy) => policy !== "default")
    .flatMap((policy) => {
      const others = holders.filter((holder) => holder.caller !== caller.name && holder.policies.includes(policy));
      return others.length === 0 ? [] : { policy, callers: others.slice(0, 1).map((holder) => holder.caller) };
    });
  return shared === undefined
    ? "Other clients may have the caller's policies too."
    : `${codeList(shared.callers)} also has the policy ${quote(shared.policy)}.`;
}
