import { DIAGNOSIS_POLICY } from "../../../src/diagnosis/diagnosis.ts";
import { outcomes } from "../../../src/diagnosis/facts/outcomes.ts";
import { mergePolicy, type PolicyRule } from "../../../src/lib/vault-policy.ts";

/** What is wrong with a policy for these calls: calls that it does not permit, and rules that no call needs, whole or in part. */
export type PolicyEvaluation = { readonly uncovered: readonly PolicyRule[]; readonly unused: readonly PolicyRule[] };

/** Compares a declared policy with what calls need, as Vault does: of the rules that fit a path the most specific one decides alone. */
export function evaluatePolicy(declared: readonly PolicyRule[], needed: readonly PolicyRule[]): PolicyEvaluation {
  const matched = mergePolicy(needed).map((call) => ({ call, rule: ruleFor(mergePolicy(declared), call.path) }));
  const uncovered = matched.filter(
    ({ call, rule }) => !call.capabilities.every((one) => rule?.capabilities.includes(one)),
  );
  const unused = mergePolicy(declared).flatMap((rule) => {
    const used = new Set(
      matched.filter((each) => each.rule?.path === rule.path).flatMap(({ call }) => call.capabilities),
    );
    const capabilities = rule.capabilities.filter((capability) => !used.has(capability));
    return capabilities.length === 0 ? [] : [{ path: rule.path, capabilities }];
  });
  return { uncovered: uncovered.map(({ call }) => call), unused };
}

function ruleFor(declared: readonly PolicyRule[], path: string): PolicyRule | undefined {
  const exact = declared.find((rule) => rule.path === path);
  const fitting = declared.filter((rule) => fits(rule.path, path));
  return exact ?? fitting.toSorted((left, right) => byPriority(left.path, right.path)).at(-1);
}

/** `+` is a wildcard only as a whole segment, and `*` only at the end. */
function fits(pattern: string, path: string): boolean {
  const isPrefix = pattern.endsWith("*");
  const wanted = (isPrefix ? pattern.slice(0, -1) : pattern).split("/");
  const given = path.split("/");
  if (!isPrefix && given.length !== wanted.length) return false;
  return wanted.every((segment, at) => {
    const actual = given[at];
    if (actual === undefined) return false;
    return segment === "+" || (isPrefix && at === wanted.length - 1 ? actual.startsWith(segment) : actual === segment);
  });
}

/** The lowest first: https://developer.hashicorp.com/vault/docs/concepts/policies#priority-matching */
function byPriority(left: string, right: string): number {
  const differences = [
    firstWildcard(left) - firstWildcard(right),
    Number(right.endsWith("*")) - Number(left.endsWith("*")),
    countPluses(right) - countPluses(left),
    left.length - right.length,
  ];
  return differences.find((difference) => difference !== 0) ?? (left < right ? -1 : 1);
}

function firstWildcard(pattern: string): number {
  return pattern.search(/[+*]/u);
}

function countPluses(pattern: string): number {
  return pattern.split("/").filter((segment) => segment === "+").length;
}

/** For fakes with few mounts and no namespace. test/system/deployments/namespaces.slow.test.ts uses the rules that they do not. */
export function evaluateWithoutNamespaces(
  declared: readonly PolicyRule[],
  needed: readonly PolicyRule[],
): PolicyEvaluation {
  const { uncovered, unused } = evaluatePolicy(declared, needed);
  const diagnoses = DIAGNOSIS_POLICY.every(({ path }) => declared.some((rule) => rule.path === path));
  return { uncovered, unused: unused.filter((rule) => isUsedByFakes(rule) && !(diagnoses && isOnSuspicion(rule))) };
}

/** The diagnosis reads these only for a mount that fails or hangs: test/diagnosis/outcomes. */
export function isOnSuspicion({ path }: PolicyRule): boolean {
  return outcomes.policy.some((rule) => rule.path === path && rule.isOptional === true);
}

export function isUsedByFakes({ path }: PolicyRule): boolean {
  // test/actions/checks/mount-status.test.ts has the other kinds of mount.
  if (/^(?:sys\/mounts\/)?pki|^auth\/\+\/config$|^sys\/locked-users$/u.test(path)) return false;
  return !/^\+\/|^sys\/(?:namespaces|leases\/lookup)\/$/u.test(path);
}
