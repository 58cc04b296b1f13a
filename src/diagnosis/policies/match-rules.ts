/* Which rules of a token's policies decide a request: https://developer.hashicorp.com/vault/docs/concepts/policies#priority-matching */
import { mergeCapabilities } from "./parse-policy.ts";
import { hasChange, type Release } from "./releases.ts";

/** `pattern` begins with its policy's namespace, and has no templates left. */
type Patterned = { readonly pattern: string; readonly capabilities: readonly string[] };

export type RulePath = {
  /** The path with its namespace. The path of a list request ends in a slash. */
  readonly path: string;
  readonly operation: string;
  readonly release: Release;
};

/** The rules that share the pattern that decides. No other rule counts. Empty if no pattern matches. */
export function findDecidingRules<R extends Patterned>(rules: readonly R[], request: RulePath): readonly R[] {
  const { path, release } = request;
  const spellings = [path, otherSlash(path)];
  const matching = rules.filter(({ pattern }) => spellings.some((each) => matches(pattern, each)));
  const byPattern = Map.groupBy(matching, ({ pattern }) => pattern);
  const holds: Holds = (pattern, capability) => mergeCapabilities(byPattern.get(pattern) ?? []).includes(capability);
  const pattern = findPattern([...byPattern.keys()], request, holds);
  if (pattern === undefined) return [];
  const isOpen = hasChange(release, "looseSpelling") && !holds(pattern, "deny");
  return (isOpen ? findDenyInOtherCase(rules, request, pattern) : undefined) ?? byPattern.get(pattern) ?? [];
}

type Holds = (pattern: string, capability: string) => boolean;

function findPattern(patterns: readonly string[], request: RulePath, holds: Holds): string | undefined {
  const { path, operation, release } = request;
  const [other, isLoose] = [otherSlash(path), hasChange(release, "looseSpelling")];
  const isList = (operation === "list" || operation === "scan") && path.endsWith("/");
  const exact = (isList || isLoose ? [path, other] : [path]).find(
    (each) => !hasWildcard(each) && patterns.includes(each),
  );
  if (exact !== undefined) return exact;
  const [own, others] = [wildcardsFor(patterns, path), wildcardsFor(patterns, other)];
  if (isList) return findListWildcard([own, others], request, holds);
  const denies = isLoose ? others.filter((each) => !each.endsWith("*") && holds(each, "deny")) : [];
  return highest([...own, ...denies]);
}

/** `own` match the path with its final slash, and `others` match it without. */
function findListWildcard(
  [own, others]: readonly [readonly string[], readonly string[]],
  { operation, release }: RulePath,
  holds: Holds,
): string | undefined {
  if (hasChange(release, "listByMostSpecific")) {
    const all = [...own, ...others];
    return highest(all.filter((each) => holds(each, "deny") || holds(each, "list"))) ?? highest(all);
  }
  if (hasChange(release, "listWithSlashFirst")) return highest(own) ?? highest(others);
  const triesOther = operation === "list" && hasChange(release, "listWithoutSlash");
  return (triesOther ? highest(others) : undefined) ?? highest(own);
}

/** Of the patterns that have no wildcard but a final `*`, the server considers only the longest. */
function wildcardsFor(patterns: readonly string[], path: string): readonly string[] {
  const matching = patterns.filter((pattern) => hasWildcard(pattern) && matches(pattern, path));
  const longest = highest(matching.filter((pattern) => !hasSegmentWildcard(pattern)));
  return matching.filter((pattern) => pattern === longest || hasSegmentWildcard(pattern));
}

/** A `deny` that matches if letter case is ignored, and whose priority is at least that of `winner`. */
function findDenyInOtherCase<R extends Patterned>(
  rules: readonly R[],
  { path, operation }: RulePath,
  winner: string,
): readonly R[] | undefined {
  const lower = path.toLowerCase();
  const spellings = operation === "list" && lower.endsWith("/") ? [lower, otherSlash(lower)] : [lower];
  const denies = Map.groupBy(
    rules.filter(({ capabilities }) => capabilities.includes("deny")),
    ({ pattern }) => pattern.toLowerCase(),
  );
  const deny = highest([...denies.keys()].filter((pattern) => spellings.some((each) => matches(pattern, each))));
  if (deny === undefined) return undefined;
  // An exact rule that matches only with another final slash loses to every such `deny`.
  const isComparable = matches(winner, path) || spellings.length > 1;
  return isComparable && byPriority(deny, winner.toLowerCase()) < 0 ? undefined : denies.get(deny);
}

export function otherSlash(path: string): string {
  return path.endsWith("/") ? path.slice(0, -1) : `${path}/`;
}

/** `+` matches one whole segment, and a final `*` matches any rest. Elsewhere both are ordinary characters. */
export function matches(pattern: string, path: string): boolean {
  const isPrefix = pattern.endsWith("*");
  const body = isPrefix ? pattern.slice(0, -1) : pattern;
  if (!body.includes("+")) return isPrefix ? path.startsWith(body) : path === body;
  // A `+` can match an empty segment, so a pattern that matches is at most twice as long as the path.
  if (body.length > 2 * path.length + 1 || !path.startsWith(body.slice(0, body.indexOf("+")))) return false;
  const wanted = body.split("/");
  const given = path.split("/", wanted.length + 1);
  if (isPrefix ? given.length < wanted.length : given.length !== wanted.length) return false;
  return wanted.every((segment, index) => {
    const actual = given[index] ?? "";
    return (
      segment === "+" || (isPrefix && index === wanted.length - 1 ? actual.startsWith(segment) : actual === segment)
    );
  });
}

/** Decides as the server does, which also treats `a/+b` as a wildcard pattern. */
export function hasWildcard(pattern: string): boolean {
  return pattern.endsWith("*") || hasSegmentWildcard(pattern);
}

function hasSegmentWildcard(pattern: string): boolean {
  return pattern === "+" || pattern.startsWith("+/") || pattern.includes("/+");
}

function highest(patterns: readonly string[]): string | undefined {
  return patterns.reduce<string | undefined>(
    (best, each) => (best === undefined || byPriority(best, each) < 0 ? each : best),
    undefined,
  );
}

/** Negative if `left` has the lower priority. */
function byPriority(left: string, right: string): number {
  const [ofLeft, ofRight] = [priorityOf(left), priorityOf(right)];
  const differences = ofLeft.map((value, index) => value - (ofRight[index] ?? 0));
  return differences.find((difference) => difference !== 0) ?? Number(left > right) - Number(left < right);
}

/**
 * A pattern has a higher priority if it is exact, then if its first wildcard comes later, then if it has no `*`, then
 * if it has fewer `+`, and then if it is longer.
 */
function priorityOf(pattern: string): readonly number[] {
  const length = Buffer.byteLength(pattern);
  if (!hasWildcard(pattern)) return [Number.MAX_SAFE_INTEGER, 1, 0, length];
  const firstWildcard = hasSegmentWildcard(pattern) ? pattern.indexOf("+") : pattern.length - 1;
  const pluses = pattern.split("/").filter((segment) => segment === "+").length;
  return [firstWildcard, Number(!pattern.endsWith("*")), -pluses, length];
}
