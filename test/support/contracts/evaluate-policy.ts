import { DIAGNOSIS_POLICY } from "../../../src/diagnosis/diagnosis.ts";
import { outcomes } from "../../../src/diagnosis/facts/outcomes.ts";
import { findDecidingRules } from "../../../src/diagnosis/policies/match-rules.ts";
import { possibleReleases } from "../../../src/diagnosis/policies/releases.ts";
import { mergePolicy, type PolicyRule } from "../../../src/vocabulary/vault-policy.ts";

/**
 * `uncovered` lists the calls that a policy does not permit. `unused` lists the rules, or parts of rules, that no call
 * needs.
 */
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
  const [release] = possibleReleases({ product: "vault", version: "1.21.4" });
  const rules = declared.map((rule) => ({ ...rule, pattern: rule.path }));
  return findDecidingRules(rules, { path, operation: "read", release })[0];
}

/**
 * Like `evaluatePolicy`, for fake clusters with few mounts and no namespace. It ignores the rules that the fakes never
 * use. test/system/deployments/namespaces.slow.test.ts covers those rules.
 */
export function evaluateWithoutNamespaces(
  declared: readonly PolicyRule[],
  needed: readonly PolicyRule[],
): PolicyEvaluation {
  const { uncovered, unused } = evaluatePolicy(declared, needed);
  const diagnoses = DIAGNOSIS_POLICY.every(({ path }) => declared.some((rule) => rule.path === path));
  return { uncovered, unused: unused.filter((rule) => isUsedByFakes(rule) && !(diagnoses && isOnSuspicion(rule))) };
}

/**
 * Whether the diagnosis needs this rule only for a mount that fails or hangs. test/diagnosis/outcomes covers these
 * rules.
 */
export function isOnSuspicion({ path }: PolicyRule): boolean {
  return outcomes.policy.some((rule) => rule.path === path && rule.isOptional === true);
}

export function isUsedByFakes({ path }: PolicyRule): boolean {
  // The fakes lack these kinds of mount. test/actions/checks/mount-status.test.ts covers them.
  if (/^(?:sys\/mounts\/)?pki|^auth\/\+\/config$|^sys\/locked-users$/u.test(path)) return false;
  return !/^\+\/|^sys\/(?:namespaces|leases\/lookup)\/$/u.test(path);
}
