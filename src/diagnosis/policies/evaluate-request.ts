import { findParameterViolation, findUncheckedLimits } from "./limits.ts";
import { findDecidingRules, matches, otherSlash } from "./match-rules.ts";
import { possibleSpellings, possibleSudo, type MountedPath } from "./mount-traits.ts";
import { findNearestRule } from "./nearest-rule.ts";
import { mergeCapabilities } from "./parse-policy.ts";
import { quote, quotePolicy, quoteRule } from "./quote-policy.ts";
import { possibleReleases, type Server } from "./releases.ts";
import type { Rule } from "./rules.ts";
import { mayMatch } from "./templates.ts";

export type AclRequest = Server &
  MountedPath & {
    readonly namespace: string;
    /** The request needs the capability of the same name. The server decides whether a write is a `create`. */
    readonly operation: string;
    /** The names of the request's parameters; undefined if they are not known. */
    readonly parameters: readonly string[] | undefined;
    readonly hasEntity: boolean;
  };

export type AclDecision = {
  /**
   * `limited`: a parameter is refused. `template`: a rule would match for another identity. `unknown`: the result
   * depends on something that cannot be read.
   */
  readonly verdict: "allowed" | "no-rule" | "template" | "deny" | "lacks" | "limited" | "unknown";
  /** Whole sentences. Text of a policy is in backticks. */
  readonly facts: readonly string[];
  /** The rule that decides, or else the nearest one. */
  readonly rule?: Rule | undefined;
};

/** One way in which the server may treat a request. */
type Reading = {
  /** The path that is compared with the rules, with its namespace. */
  readonly path: string;
  readonly needs: readonly string[];
  readonly deciding: readonly Rule[];
};

/**
 * Evaluates a request as the server does, and says which rule decides. If the server's version or the mount's type is
 * not known, every possibility is evaluated, and the verdict is `unknown` unless they agree.
 */
export function evaluateRequest(rules: readonly Rule[], request: AclRequest): AclDecision {
  const readings = readingsOf(rules, request);
  const open = findOpenRule(rules, [...new Set(readings.map(({ path }) => path))]);
  if (open !== undefined) {
    const doubt = open.isTooMany
      ? `sealwatch does not evaluate ${quotePolicy(open.policy)}, because its rules for this path are too many or too long.`
      : `The value of ${quote(open.unknown ?? "")} is not known, so it is unknown whether ${quoteRule(open)} decides.`;
    return { verdict: "unknown", rule: open, facts: [doubt] };
  }
  const results = readings.map((reading) => ({ ...reading, decision: evaluateReading(reading, request, rules) }));
  const denied = results.find(({ decision }) => decision.verdict !== "allowed" && decision.verdict !== "unknown");
  const allowed = results.find(({ decision }) => decision.verdict === "allowed" || decision.verdict === "unknown");
  if (denied !== undefined && allowed !== undefined) {
    const facts = [describeDoubt([denied, allowed], request), ...denied.decision.facts];
    return { verdict: "unknown", rule: denied.decision.rule, facts };
  }
  const result = denied ?? results.find(({ decision }) => decision.verdict === "unknown") ?? allowed;
  if (result === undefined) throw new Error("a request has at least one reading");
  const { path, decision } = result;
  const isAsSent = path === request.namespace + request.path;
  const facts = [...(isAsSent ? [] : [`The server compares the rules with ${quote(path)}.`]), ...decision.facts];
  return { ...decision, facts };
}

/** The distinct readings, with the most likely first. */
function readingsOf(rules: readonly Rule[], request: AclRequest): readonly Reading[] {
  const { namespace, operation } = request;
  const applying = rules.filter(({ applies }) => applies);
  const readings = possibleReleases(request).flatMap((release) =>
    possibleSpellings(request, release).flatMap((spelling) => {
      const path = namespace + spelling;
      const deciding = findDecidingRules(applying, { path, operation, release });
      return possibleSudo(request, release).map((isSudo) => ({
        path,
        deciding,
        needs: isSudo ? [operation, "sudo"] : [operation],
      }));
    }),
  );
  const alike = Map.groupBy(readings, ({ path, needs, deciding }) => `${needs.length} ${path} ${deciding[0]?.pattern}`);
  return [...alike.values()].flatMap((each) => each.slice(0, 1));
}

/** A rule that may decide, depending on the value of a template. */
function findOpenRule(rules: readonly Rule[], paths: readonly string[]): Rule | undefined {
  return rules.find(({ pattern, missing, unknown, capabilities }) => {
    if (missing !== undefined || unknown === undefined) return false;
    const isDeny = capabilities.includes("deny");
    return paths.some((path) => {
      const [own, given] = isDeny ? [pattern.toLowerCase(), path.toLowerCase()] : [pattern, path];
      return mayMatch(own, given) || ((path.endsWith("/") || !own.endsWith("*")) && mayMatch(own, otherSlash(given)));
    });
  });
}

function describeDoubt([denied, allowed]: readonly [Reading, Reading], request: AclRequest): string {
  const { product, version, mount } = request;
  const end = "The request is denied in one of the possible cases:";
  const releases = possibleReleases(request);
  const isOfMount = releases.some(
    (release) =>
      (denied.path !== allowed.path && possibleSpellings(request, release).length > 1) ||
      (denied.needs.length !== allowed.needs.length && possibleSudo(request, release).length > 1),
  );
  if (isOfMount && mount?.type !== undefined)
    return `sealwatch does not know which paths of the plugin ${quote(mount.type)} need \`sudo\`. ${end}`;
  if (isOfMount) return `The result depends on the mount's type, which is not known. ${end}`;
  if (product === "unknown" || version === undefined)
    return `The result depends on the server's product and version, which are not known. ${end}`;
  return `The result depends on the server's version, and sealwatch does not know the rules of ${quote(version)}. ${end}`;
}

function evaluateReading(reading: Reading, request: AclRequest, rules: readonly Rule[]): AclDecision {
  const {
    path,
    deciding: [rule, ...alike],
  } = reading;
  if (rule !== undefined) return evaluateDeciding({ ...reading, deciding: [rule, ...alike] }, request, rules);
  const nearest = findNearestRule(rules, path, request.hasEntity);
  const facts = [`No rule matches ${quote(path)}.`, ...(nearest ? [nearest.says] : [])];
  return { verdict: nearest?.isOfIdentity ? "template" : "no-rule", rule: nearest?.rule, facts };
}

function evaluateDeciding(
  { path, needs, deciding }: Reading & { readonly deciding: readonly [Rule, ...Rule[]] },
  request: AclRequest,
  all: readonly Rule[],
): AclDecision {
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
      matches(each.pattern, path) &&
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
  };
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
