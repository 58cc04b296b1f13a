/* A rule's limits on the parameters of a request. */
import { shortList } from "../../lib/short-list.ts";
import { quote } from "./quote-policy.ts";
import type { Rule } from "./rules.ts";

/** Describes how the deciding rules refuse a request with these parameter names; undefined if the names are allowed. */
export function findParameterViolation(deciding: readonly Rule[], names: readonly string[]): string | undefined {
  const sent = names.map((name) => name.toLowerCase());
  const lacking = deciding
    .flatMap(({ requiredParameters }) => requiredParameters)
    .filter((name) => !sent.includes(name));
  if (lacking.length > 0) return `requires ${listOf(lacking)} in \`required_parameters\`, and the request lacks it`;
  const denied = sent.filter((name) =>
    deciding.some(({ deniedParameters }) => deniedParameters.has("*") || deniedParameters.get(name)?.length === 0),
  );
  if (denied.length > 0) return `refuses ${listOf(denied)} in \`denied_parameters\``;
  const allowed = deciding.flatMap(({ allowedParameters }) => [...allowedParameters.keys()]);
  const others = allowed.length === 0 || allowed.includes("*") ? [] : sent.filter((name) => !allowed.includes(name));
  return others.length === 0 ? undefined : `does not list ${listOf(others)} in \`allowed_parameters\``;
}

/**
 * The limits that cannot be checked against the audit log, because the log hashes values. Without `names`, no limit can
 * be checked.
 */
export function findUncheckedLimits(
  deciding: readonly Rule[],
  names: readonly string[] | undefined,
): string | undefined {
  const limited = (names ?? []).filter((name) =>
    deciding.some(({ allowedParameters, deniedParameters }) =>
      [allowedParameters, deniedParameters].some((values) => values.get(name.toLowerCase())?.length),
    ),
  );
  if (limited.length > 0) return `limits the values of ${listOf(limited)}`;
  const keys = deciding
    .flatMap(({ limits }) => limits)
    .filter((key) => key !== "expiration" && (names === undefined || !key.endsWith("_parameters")));
  return keys.length === 0 ? undefined : `has ${listOf(keys)}`;
}

function listOf(names: readonly string[]): string {
  return shortList([...new Set(names)].map(quote), 3);
}
