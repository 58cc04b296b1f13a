/* Which rules of a token's policies decide a request: https://developer.hashicorp.com/vault/docs/concepts/policies#priority-matching */
import type { Product } from "../../vault/cluster.ts";

/** `pattern` begins with its policy's namespace, and has no templates left. */
type Patterned = { readonly pattern: string };

export type RulePath = {
  /** The path with its namespace. The path of a list request ends in a slash. */
  readonly path: string;
  readonly isList: boolean;
  readonly product: Product;
};

/**
 * The rules that share the matching pattern with the highest priority. No other rule counts. Empty if no pattern
 * matches.
 */
export function findDecidingRules<R extends Patterned>(
  rules: readonly R[],
  { path, isList, product }: RulePath,
): readonly R[] {
  const patterns = [...new Set(rules.map(({ pattern }) => pattern))];
  const spellings = isList && path.endsWith("/") ? [path, path.slice(0, -1)] : [path];
  const exact = spellings.find((each) => !hasWildcard(each) && patterns.includes(each));
  // For a list, Vault tries the wildcards without the final slash first, and OpenBao with it.
  const wildcards = (product === "openbao" ? spellings : spellings.toReversed()).map((each) =>
    patterns
      .filter((pattern) => matches(pattern, each))
      .toSorted(byPriority)
      .at(-1),
  );
  const deciding = exact ?? wildcards.find((pattern) => pattern !== undefined);
  return rules.filter(({ pattern }) => pattern === deciding);
}

/** `+` matches one whole segment, and a final `*` matches any rest. Elsewhere both are ordinary characters. */
export function matches(pattern: string, path: string): boolean {
  const isPrefix = pattern.endsWith("*");
  const [wanted, given] = [(isPrefix ? pattern.slice(0, -1) : pattern).split("/"), path.split("/")];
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

/** Sorts the lowest priority first. */
function byPriority(left: string, right: string): number {
  const [ofLeft, ofRight] = [priorityOf(left), priorityOf(right)];
  const differences = ofLeft.map((value, index) => value - (ofRight[index] ?? 0));
  return differences.find((difference) => difference !== 0) ?? (left < right ? -1 : 1);
}

/**
 * A pattern has a higher priority if its first wildcard comes later, then if it has no `*`, then if it has fewer `+`,
 * and then if it is longer.
 */
function priorityOf(pattern: string): readonly number[] {
  const firstWildcard = hasSegmentWildcard(pattern) ? pattern.indexOf("+") : pattern.length - 1;
  const pluses = pattern.split("/").filter((segment) => segment === "+").length;
  return [firstWildcard, Number(!pattern.endsWith("*")), -pluses, pattern.length];
}
