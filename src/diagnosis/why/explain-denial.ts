import { policyOf, type Change } from "../../audit-log/activity/change.ts";
import type { ClientFix } from "../../lib/client-fixes.ts";
import { shortList } from "../../lib/short-list.ts";
import { renderPolicyRule } from "../../lib/vault-policy.ts";
import { policySource } from "../../vault/endpoints/hardening.ts";
import { entityById, groupById } from "../../vault/endpoints/identity.ts";
import { evaluateRequest, renderStanza, type AclDecision, type AclRequest } from "../policies/evaluate-request.ts";
import { parsePolicy } from "../policies/parse-policy.ts";
import { quote, quotePolicy } from "../policies/quote-policy.ts";
import { rulesOf, type NamedPolicy } from "../policies/rules.ts";
import type { Identity } from "../policies/templates.ts";
import type { Remedy } from "./answer.ts";
import type { WhyContext } from "./context.ts";
import { within, type Looked } from "./lookups.ts";

export type Denial = Omit<AclRequest, "product" | "version" | "hasEntity"> & {
  readonly policies: readonly string[];
  /** The namespace of the token's policies; undefined if the log has not shown the token being issued. */
  readonly tokenNamespace: string | undefined;
  /** The id of the token's entity. Empty if the token has none, and undefined if that is not known. */
  readonly entity: string | undefined;
  /** The best policies to add a stanza to, in order of preference. */
  readonly preferred: readonly string[];
};

export type PolicyContext = Pick<WhyContext, "now" | "product" | "version" | "lookup"> & {
  readonly changes: readonly Change[];
};

export type DenialAccount = Omit<Remedy, "advice"> & {
  /** `unread`: a policy could not be read. `elsewhere`: the token is of another namespace. */
  readonly verdict: AclDecision["verdict"] | "unread" | "elsewhere";
  readonly facts: readonly string[];
};

const MAX_GROUPS = 20;

/** A name that was redacted or shortened is not the policy's real name. */
const ALTERED = /[?…]|^\.+$/u;

/** Reads the token's policies, and says which rule decides and which stanza would allow the request. */
export function explainDenial(denial: Denial, context: PolicyContext): DenialAccount {
  const home = denial.tokenNamespace ?? guessNamespace(denial, context);
  const full = denial.namespace + denial.path;
  if (!full.startsWith(home)) {
    const sent = denial.namespace === "" ? "no namespace" : `the namespace ${quote(denial.namespace)}`;
    return {
      verdict: "elsewhere",
      fixes: [],
      facts: [`Its token belongs to the namespace ${quote(home)}, but the request names ${sent}.`],
    };
  }
  const readings = denial.policies.map((name) => ({ name, ...readPolicy(name, home, context) }));
  const unread = readings.find(({ value, why }) => value === undefined && why !== "not-found");
  if (unread !== undefined) return { verdict: "unread", fixes: [], facts: describeUnread(unread, home, denial) };
  const policies = readings.flatMap(({ value }) => value ?? []);
  const missing = readings.filter(({ why }) => why === "not-found").map(({ name }) => name);
  const request = { ...denial, product: context.product, version: context.version, hasEntity: denial.entity !== "" };
  const decision = evaluateRequest(
    rulesOf(policies, identityFor(policies, denial, home, context), context.now),
    request,
  );
  const { verdict, grant } = decision;
  const stanza = grant && renderStanza(full.slice(home.length), grant);
  const held = `Its policies are ${shortList(denial.policies.map(quote), 5)}.`;
  return {
    verdict,
    facts: [
      ...(verdict === "no-rule" && decision.rule === undefined ? [held] : []),
      ...(verdict === "allowed"
        ? []
        : missing.map((name) => `There is no policy ${quote(name)}, although the token names it.`)),
      ...decision.facts,
    ],
    stanza,
    // A `deny` or a template is meant to keep callers out, so no command overrides it.
    fixes:
      stanza && grant && verdict !== "deny" && verdict !== "template"
        ? fixesFor({ policies, missing, decision, denial }, home, [full.slice(home.length), grant.join()])
        : [],
  };
}

function readPolicy(
  name: string,
  namespace: string,
  { lookup, changes }: PolicyContext,
): Looked<NamedPolicy> | { readonly value?: never; readonly why: "unparsed" } {
  const changedAt = changes.find((change) => change.namespace === namespace && policyOf(change) === name)?.at;
  const { value, why } = ALTERED.test(name)
    ? { value: undefined, why: "unread" as const }
    : lookup(within(namespace, policySource(name)), { changedAt });
  if (value === undefined) return { why: why ?? "unread" };
  const policy = parsePolicy(value);
  return policy === undefined ? { why: "unparsed" } : { value: { ...policy, name, namespace } };
}

/**
 * A token works in its own namespace and below, so its policies are sought there and upwards. `default` proves nothing,
 * because every namespace has it.
 */
function guessNamespace({ namespace, policies }: Denial, context: PolicyContext): string {
  const segments = namespace.split("/").slice(0, -1);
  const outward = [
    namespace,
    ...segments.map((_, index) =>
      segments
        .slice(0, -1 - index)
        .map((each) => `${each}/`)
        .join(""),
    ),
  ];
  const own = policies.filter((name) => name !== "default");
  return outward.find((each) => own.some((name) => readPolicy(name, each, context).why !== "not-found")) ?? namespace;
}

function describeUnread(
  { name, why }: { readonly name: string; readonly why?: string | undefined },
  namespace: string,
  { policies }: Denial,
): readonly string[] {
  const [policy, held] = [quotePolicy({ name, namespace }), `Its policies are ${shortList(policies.map(quote), 5)}.`];
  if (ALTERED.test(name))
    return [held, `The name of ${policy} has unusual characters, such as quotes, in place of each \`?\`.`];
  if (why === "unparsed") return [held, `sealwatch does not understand the text of ${policy}.`];
  if (why !== "denied") return [held, `sealwatch has not read ${policy}.`];
  const line = renderPolicyRule({ path: `${namespace}sys/policies/acl/*`, capabilities: ["read"] });
  return [held, `To name the rule that decides, the token that reads Vault needs this line: ${quote(line)}.`];
}

/** The token's identity, which is read only if a template needs it. */
function identityFor(
  policies: readonly NamedPolicy[],
  { entity: id }: Denial,
  namespace: string,
  { lookup }: PolicyContext,
): Identity {
  const paths = policies.flatMap(({ stanzas }) => stanzas.map(({ path }) => path));
  if (id === "") return "none";
  const entity =
    id !== undefined && paths.some((path) => path.includes("{{"))
      ? lookup(within(namespace, entityById(id))).value
      : undefined;
  if (entity === undefined) return "unknown";
  if (entity.groupIds.length > MAX_GROUPS || !paths.some((path) => path.includes("identity.groups.")))
    return { entity, groups: "unknown" };
  const groups = entity.groupIds.flatMap((each) => lookup(within(namespace, groupById(each))).value ?? []);
  return { entity, groups: groups.length === entity.groupIds.length ? groups : "unknown" };
}

type Findings = {
  readonly policies: readonly NamedPolicy[];
  readonly missing: readonly string[];
  readonly decision: AclDecision;
  readonly denial: Denial;
};

/**
 * No stanza is added to `default`, because every token has that policy. A stanza cannot be appended to a JSON policy
 * either.
 */
function fixesFor(
  { policies, missing, decision, denial }: Findings,
  namespace: string,
  stanza: readonly string[],
): readonly ClientFix[] {
  const own = policies.filter(({ name, isJson }) => name !== "default" && !isJson).map(({ name }) => name);
  const candidates = [decision.rule?.policy.name, ...denial.preferred, ...missing, ...(own.length === 1 ? own : [])];
  const name = candidates.find((each) => each !== undefined && (own.includes(each) || missing.includes(each)));
  if (name === undefined) return [];
  return [{ kind: missing.includes(name) ? "create-policy" : "add-stanza", namespace, names: [name, ...stanza] }];
}

const OWNER_DECIDES =
  "The policy's owner decides whether the caller, and everyone else with that policy, should have this right.";

export const DENIAL_ADVICE: Readonly<Record<DenialAccount["verdict"], string>> = {
  "no-rule": `Add a rule for this path to the caller's policy. ${OWNER_DECIDES}`,
  template:
    "The rule takes its path from the caller's identity. Correct that value, or the client's path. An alias has the metadata of its latest login, so clients that share a role overwrite each other's.",
  lacks: `Add the missing capability to the caller's policy. ${OWNER_DECIDES}`,
  deny: "A rule denies this path on purpose. Ask the policy's owner, who decides whether the caller should have this right.",
  limited: "Make the request's parameters fit the rule, or ask the policy's owner to change the rule.",
  unknown:
    "Compare the request with that rule. The audit log hashes the request's values, so take them from the client.",
  allowed:
    "Its policies allow this request now. Have the client try again. If it still fails, check Sentinel policies and MFA.",
  unread: "Its token is valid, but may not do this. Compare the request with its policies and its entity.",
  elsewhere: "Make the client send its token's namespace with every request.",
};
