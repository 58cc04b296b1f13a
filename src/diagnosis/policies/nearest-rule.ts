import { findSegmentDifference, isSlip, type SegmentDifference } from "./near-path.ts";
import { quote, quoteRule } from "./quote-policy.ts";
import type { Rule } from "./rules.ts";
import { mayMatch } from "./templates.ts";

export type NearestRule = {
  readonly rule: Rule;
  readonly says: string;
  /** The rule would match for another identity. */
  readonly isOfIdentity?: boolean;
};

/** The rule that was probably meant for a path that no rule matches, and why that rule does not match. */
export function findNearestRule(rules: readonly Rule[], path: string, hasEntity: boolean): NearestRule | undefined {
  const spellings = path.endsWith("/") ? [path, path.slice(0, -1)] : [path];
  const meant = rules.find(
    (rule) =>
      (!rule.applies || rule.path.includes("{{")) &&
      spellings.some((each) => mayMatch(rule.policy.namespace + rule.path, each, { inOneSegment: true })),
  );
  if (meant !== undefined)
    return {
      rule: meant,
      says: `The rule ${quoteRule(meant)} ${whyNot(meant, hasEntity)}.`,
      isOfIdentity: meant.path.includes("{{"),
    };
  const [nearest] = rules
    .flatMap((rule) => {
      const difference = findSegmentDifference(rule.pattern, path);
      // Every token has the rules of `default`, and they are near to much of `sys/` and `auth/token/`.
      return difference && (rule.policy.name !== "default" || isSlip(difference)) ? { rule, ...difference } : [];
    })
    .toSorted((left, right) => right.nearness - left.nearness);
  if (nearest !== undefined)
    return { rule: nearest.rule, says: `The nearest is ${quoteRule(nearest.rule)}, ${describe(nearest)}.` };
  const [rule] = rules
    .filter((each) => each.policy.name !== "default" && sharedSegments(each.pattern, path) > 0)
    .toSorted((left, right) => sharedSegments(right.pattern, path) - sharedSegments(left.pattern, path));
  return rule && { rule, says: `The nearest is ${quoteRule(rule)}.` };
}

function whyNot({ missing, applies }: Rule, hasEntity: boolean): string {
  if (applies) return "has other values in its templates than the request needs";
  if (missing === undefined) return "has passed its `expiration`";
  return `does not count, because ${hasEntity ? `the caller's entity has no ${quote(missing)}` : "the token has no entity"}`;
}

function describe({ written, wanted }: SegmentDifference): string {
  if (written === undefined) return `which lacks ${quote(`${wanted}`)}`;
  if (wanted === undefined)
    return written === "*" ? "which matches only the paths below it" : `which has an extra ${quote(written)}`;
  const hint = /\*/u.test(written) ? ". A `*` is a wildcard only at the end, and `+` stands for one segment" : "";
  return `which has ${quote(written)} where the request has ${quote(wanted)}${hint}`;
}

function sharedSegments(pattern: string, path: string): number {
  const given = path.split("/");
  return [...pattern.split("/", given.length), undefined].findIndex(
    (segment, index) => segment === undefined || segment !== given[index],
  );
}
