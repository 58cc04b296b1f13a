import { renderPolicyRule } from "../../lib/vault-policy.ts";
import type { Product } from "../../vault/cluster.ts";
import { findParameterViolation, findUncheckedLimits, needsSudo } from "./limits.ts";
import { findDecidingRules, hasWildcard, matches } from "./match-rules.ts";
import { findNearestRule, mayMatch } from "./nearest-rule.ts";
import { mergeCapabilities } from "./parse-policy.ts";
import { quote, quoteRule } from "./quote-policy.ts";
import type { Rule } from "./rules.ts";

export type AclRequest = {
  readonly product: Product;
  readonly namespace: string;
  /** Within the namespace. */
  readonly path: string;
  /** The request needs the capability of the same name. The first write to a path is a `create`. */
  readonly operation: string;
  /** The names of the request's parameters; undefined if they are not known. */
  readonly parameters: readonly string[] | undefined;
  readonly hasEntity: boolean;
};

export type AclDecision = {
  /**
   * `grant`, if it is set, fixes `no-rule`, `deny` and `lacks`. `limited`: a parameter is refused. `template`: a rule
   * would match for another identity. `unknown`: the result depends on something that cannot be read.
   */
  readonly verdict: "allowed" | "no-rule" | "template" | "deny" | "lacks" | "limited" | "unknown";
  /** Whole sentences. Text of a policy is in backticks. */
  readonly facts: readonly string[];
  /** The rule that decides, or else the nearest one. */
  readonly rule?: Rule | undefined;
  /** The capabilities of the narrowest stanza that allows the request. Its path is the request's own. */
  readonly grant?: readonly string[] | undefined;
};

/** Evaluates a request as the server does, and says which rule decides. */
export function evaluateRequest(rules: readonly Rule[], request: AclRequest): AclDecision {
  const { product, namespace, operation, hasEntity } = request;
  const target = { path: namespace + request.path, isList: operation === "list" || operation === "scan", product };
  const deciding = findDecidingRules(
    rules.filter(({ applies }) => applies),
    target,
  );
  const open = rules.find((each) => each.missing === undefined && each.unknown && mayMatch(each, target.path));
  if (open !== undefined) {
    const doubt = `The value of ${quote(open.unknown ?? "")} is not known, so it is unknown whether ${quoteRule(open)} decides.`;
    return { verdict: "unknown", rule: open, facts: [doubt] };
  }
  const [rule] = deciding;
  if (rule !== undefined) return evaluateDeciding([rule, ...deciding.slice(1)], request, rules);
  const nearest = findNearestRule(rules, target.path, hasEntity);
  const facts = [`No rule matches ${quote(target.path)}.`, ...(nearest ? [nearest.says] : [])];
  return {
    verdict: nearest?.isOfIdentity ? "template" : "no-rule",
    rule: nearest?.rule,
    facts,
    grant: capabilitiesFor(request),
  };
}

function capabilitiesFor({ operation, path }: AclRequest): readonly string[] {
  return needsSudo(path) ? [operation, "sudo"] : [operation];
}

function evaluateDeciding(
  deciding: readonly [Rule, ...Rule[]],
  request: AclRequest,
  all: readonly Rule[],
): AclDecision {
  const { namespace, path } = request;
  const needs = capabilitiesFor(request);
  const held = mergeCapabilities(deciding);
  const lacking = needs.filter((capability) => !held.includes(capability));
  const rule = deciding.find(({ capabilities }) => capabilities.includes("deny")) ?? deciding[0];
  if (lacking.length === 0) return evaluateLimits(deciding, request);
  const isDenied = held.includes("deny");
  const allows = held.length === 0 ? "nothing" : `only ${held.map(quote).join(", ")}`;
  const says = isDenied
    ? "denies every request"
    : `allows ${allows}, but the request needs ${lacking.map(quote).join(" and ")}`;
  const outranked = all.find(
    (each) =>
      each.applies &&
      each.pattern !== rule.pattern &&
      matches(each.pattern, namespace + path) &&
      needs.every((capability) => mergeCapabilities([each]).includes(capability)),
  );
  return {
    verdict: isDenied ? "deny" : "lacks",
    rule,
    facts: [
      `The rule that decides is ${quoteRule(rule)}. It ${says}.`,
      ...(outranked
        ? [`The rule ${quoteRule(outranked)} would allow it, but only the most specific rule counts.`]
        : []),
    ],
    grant: grantBeside(deciding, lacking, namespace + path),
  };
}

/**
 * A stanza for the exact path overrides every other pattern there. So the new stanza repeats their capabilities, and
 * none is offered if that would drop a limit.
 */
function grantBeside(
  deciding: readonly Rule[],
  lacking: readonly string[],
  path: string,
): readonly string[] | undefined {
  const held = mergeCapabilities(deciding);
  if (deciding[0]?.pattern === path) return held.includes("deny") ? undefined : lacking;
  if (deciding.some(({ limits }) => limits.length > 0)) return undefined;
  return [...held.filter((capability) => capability !== "deny"), ...lacking];
}

const TAKE_PARAMETERS: ReadonlySet<string> = new Set(["read", "create", "update", "patch"]);

function evaluateLimits(deciding: readonly [Rule, ...Rule[]], { operation, parameters }: AclRequest): AclDecision {
  const rule =
    deciding.find(({ limits }) => limits.length > 0) ??
    deciding.find(({ capabilities }) => capabilities.includes(operation)) ??
    deciding[0];
  const subject = `The rule that decides is ${quoteRule(rule)}.`;
  const takesParameters = TAKE_PARAMETERS.has(operation);
  const violation = takesParameters && parameters ? findParameterViolation(deciding, parameters) : undefined;
  if (violation !== undefined) return { verdict: "limited", rule, facts: [`${subject} It ${violation}.`] };
  const limits = findUncheckedLimits(deciding, takesParameters ? parameters : []);
  return limits === undefined
    ? { verdict: "allowed", rule, facts: [`${subject} It allows ${quote(operation)}.`] }
    : {
        verdict: "unknown",
        rule,
        facts: [`${subject} It ${limits}, and it is unknown whether the request meets that.`],
      };
}

/**
 * `path` is relative to the policy's namespace. Returns undefined unless the path is certainly literal, without a
 * wildcard or a template.
 */
export function renderStanza(path: string, capabilities: readonly string[]): string | undefined {
  const isLiteral = /^[\w@:=,~+/. -]+$/u.test(path) && !hasWildcard(path) && !path.startsWith("/");
  return isLiteral ? renderPolicyRule({ path, capabilities }) : undefined;
}
