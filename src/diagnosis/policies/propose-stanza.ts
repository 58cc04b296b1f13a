/*
 * The stanza that allows a denied request and changes nothing else. A stanza for an exact path overrides every wildcard
 * there, for everyone who has it, so its effect is compared with the present rules.
 */
import { renderPolicyRule } from "../../vocabulary/vault-policy.ts";
import { evaluateRequest, type AclRequest } from "./evaluate-request.ts";
import { findDecidingRules, hasWildcard, otherSlash, type RulePath } from "./match-rules.ts";
import { mergeCapabilities, parsePolicy } from "./parse-policy.ts";
import { possibleReleases } from "./releases.ts";
import { rulesOf, type Rule } from "./rules.ts";
import { mayMatch } from "./templates.ts";

export type Proposal = {
  /** Relative to the namespace of the token's policies. */
  readonly path: string;
  readonly capabilities: readonly string[];
  readonly text: string;
  /** The stanza as the evaluator reads its text. */
  readonly rules: readonly Rule[];
};

const LISTS: readonly string[] = ["list", "scan"];
const OPERATIONS: readonly string[] = ["create", "read", "update", "patch", "delete", ...LISTS];

/** The narrowest such stanza for a token with these rules; undefined if there is none. `home` is their namespace. */
export function proposeStanza(rules: readonly Rule[], request: AclRequest, home: string): Proposal | undefined {
  const path = (request.namespace + request.path).slice(home.length);
  const isLiteral = /^[\w@:=,~+/. -]+$/u.test(path) && !hasWildcard(path) && !path.startsWith("/");
  if (!isLiteral) return undefined;
  const needed = operationsOf(request);
  const held = probesOf(request)
    .filter((probe) => accessOf(rules, probe).isAllowed)
    .map(({ operation }) => operation);
  const repeated = [...new Set([...held, ...needed])];
  const allows = (proposal: Proposal): boolean =>
    evaluateRequest([...rules, ...proposal.rules], request).verdict === "allowed";
  const sent = { path: request.namespace + request.path, operation: request.operation };
  const hasSudo = possibleReleases(request).every((release) => accessOf(rules, { ...sent, release }).hasSudo);
  // `sudo` is added only if the token has it at this path already, or if the request needs it.
  const withSudo = hasSudo || !allows(toProposal(path, repeated, home)) ? [needed, repeated] : [];
  return [needed, repeated, ...withSudo.map((capabilities) => [...capabilities, "sudo"])]
    .values()
    .map((capabilities) => toProposal(path, capabilities, home))
    .find((proposal) => allows(proposal) && changesNothingElse(proposal, rules, request));
}

/** Whether a token with these rules gains at most the request's operation, and loses nothing. */
export function changesNothingElse(proposal: Proposal, rules: readonly Rule[], request: AclRequest): boolean {
  const needed = operationsOf(request);
  return holdsForEachProbe(proposal, rules, request, (before, after, operation) => {
    // A `deny` or a limit is meant to restrict the caller, so the stanza must not take its place.
    if (after.isAllowed && (before.isDenied || !hasSameLimits(before, after))) return false;
    return before.isAllowed ? isKept(before, after) : !after.isAllowed || needed.includes(operation);
  });
}

/** Whether a token with these rules can still do all that it can do now. */
export function takesNothing(proposal: Proposal, rules: readonly Rule[], request: AclRequest): boolean {
  return holdsForEachProbe(proposal, rules, request, (before, after) => !before.isAllowed || isKept(before, after));
}

/** The first write to a path is a `create`, and the same write is an `update` from then on. */
function operationsOf({ operation }: AclRequest): readonly string[] {
  return operation === "create" ? ["create", "update"] : [operation];
}

function toProposal(path: string, capabilities: readonly string[], namespace: string): Proposal {
  const text = renderPolicyRule({ path, capabilities });
  const { stanzas = [] } = parsePolicy(text) ?? {};
  return { path, capabilities, text, rules: rulesOf([{ stanzas, isJson: false, name: "", namespace }], "none", 0) };
}

/** The requests that the stanza can decide. A rule for `a/b` also decides the list of `a/b/`. */
function probesOf(request: AclRequest): readonly RulePath[] {
  const sent = request.namespace + request.path;
  return possibleReleases(request).flatMap((release) =>
    OPERATIONS.flatMap((operation) => {
      const usual = LISTS.includes(operation) === sent.endsWith("/") ? sent : otherSlash(sent);
      const paths = new Set(LISTS.includes(operation) ? [usual] : [usual, sent]);
      return [...paths].map((path) => ({ path, operation, release }));
    }),
  );
}

type Access = {
  readonly isAllowed: boolean;
  readonly isDenied: boolean;
  readonly hasSudo: boolean;
  /** The deciding rules that limit parameters, wrapping or their own lifetime. */
  readonly limiting: readonly Rule[];
};

function accessOf(rules: readonly Rule[], probe: RulePath): Access {
  const deciding = findDecidingRules(
    rules.filter(({ applies }) => applies),
    probe,
  );
  const held = mergeCapabilities(deciding);
  return {
    isAllowed: held.includes(probe.operation),
    isDenied: held.includes("deny"),
    hasSudo: held.includes("sudo"),
    limiting: deciding.filter(({ limits }) => limits.length > 0),
  };
}

/** False if a rule with an unknown template may decide one of the requests. */
function holdsForEachProbe(
  proposal: Proposal,
  rules: readonly Rule[],
  request: AclRequest,
  holds: (before: Access, after: Access, operation: string) => boolean,
): boolean {
  const open = rules.filter(({ missing, unknown }) => missing === undefined && unknown !== undefined);
  const sent = request.namespace + request.path;
  if (open.some(({ pattern }) => mayMatch(pattern, sent) || mayMatch(pattern, otherSlash(sent)))) return false;
  const extended = [...rules, ...proposal.rules];
  return probesOf(request).every((probe) => holds(accessOf(rules, probe), accessOf(extended, probe), probe.operation));
}

function isKept(before: Access, after: Access): boolean {
  const hasNewLimit = after.limiting.some((rule) => !before.limiting.includes(rule));
  return after.isAllowed && (after.hasSudo || !before.hasSudo) && !hasNewLimit;
}

function hasSameLimits(before: Access, after: Access): boolean {
  return before.limiting.every((rule) => after.limiting.includes(rule));
}
