import { FailureError } from "../lib/failure.ts";
import type { KubernetesNeed } from "../vocabulary/kubernetes-role.ts";
import { REMEDY_CHECK } from "../vocabulary/manual-remedy.ts";
import { suggestion } from "../lib/nearest.ts";
import { mergePolicy, withinScope, type PolicyRule, type PolicyScope } from "../vocabulary/vault-policy.ts";
import { goalSteps } from "../runbook/goal.ts";
import type { Runbook } from "../runbook/schema.ts";
import { calledBy } from "../runbook/scope.ts";
import { allSteps } from "../runbook/steps.ts";
import type { Action, Check } from "./action.ts";
import { PERMITTED_POLICY } from "./shared/preconditions.ts";

export type PolicySources = {
  readonly runbooks: Iterable<Runbook>;
  readonly checks: ReadonlyMap<string, Check>;
  readonly actions: ReadonlyMap<string, Action>;
  /** Without a configuration, the policy has every rule that any cluster may need. */
  readonly config?: { readonly clusters: readonly PolicyScope[]; readonly calls: readonly { readonly name: string }[] };
};

export type ActionPolicy = { readonly action: string; readonly rules: readonly PolicyRule[] };

/**
 * The policy for one token that both reads and acts for these runbooks. Throws `not-found` for an unknown check or
 * action.
 */
export function policyFor(sources: PolicySources): PolicyRule[] {
  const calls = actionPolicies(sources).flatMap(({ rules }) => rules);
  // A static token's capabilities are checked before a call. A minted one's are not, so this is not part of `grants`.
  return mergePolicy([...readingPolicyFor(sources), ...calls, ...(calls.length === 0 ? [] : [PERMITTED_POLICY])]);
}

/** The policy for checks, preconditions and probes. It allows no change. */
export function readingPolicyFor(sources: PolicySources): PolicyRule[] {
  return mergePolicy(usedBy(sources).flatMap(({ name, policy }) => inScope(sources, name, policy)));
}

/** One policy for each action that these runbooks use, sorted by name. Actions that do not call Vault are left out. */
export function actionPolicies(sources: PolicySources): readonly ActionPolicy[] {
  return usedBy(sources)
    .filter((used) => used.kind === "action")
    .flatMap((used) =>
      (used.minting?.policies ?? [{ name: used.name, rules: used.grants }]).map(({ name, rules }) => ({
        action: name,
        rules: mergePolicy(inScope(sources, used.name, rules)),
      })),
    )
    .filter(({ rules }) => rules.length > 0)
    .sort((left, right) => (left.action < right.action ? -1 : 1));
}

/** The Kubernetes permissions that these runbooks need. A read-only installation needs only what their checks do. */
export function kubernetesNeedsFor(
  sources: PolicySources,
  { readOnly }: { readonly readOnly: boolean },
): readonly KubernetesNeed[] {
  return usedBy(sources).flatMap(({ kind, kubernetes = [] }) => (readOnly && kind === "action" ? [] : kubernetes));
}

/** A call of the configuration keeps its rules, because its author has asked for exactly that path. */
function inScope({ config }: PolicySources, name: string, rules: readonly PolicyRule[]): readonly PolicyRule[] {
  if (config === undefined || config.calls.some((call) => call.name === name)) return rules;
  return withinScope(rules, config.clusters);
}

function usedBy({ runbooks, checks, actions }: PolicySources): readonly (Check | Action)[] {
  const known = new Map<string, Check | Action>([...checks, ...actions]);
  const used = [...runbooks].flatMap((runbook) =>
    namesIn(runbook).map((name) => known.get(name) ?? unknownName(runbook, name, known)),
  );
  return [...new Set(used)];
}

/** Skips included runbooks: each of them is among the sources itself. */
function namesIn(runbook: Runbook): readonly string[] {
  const steps = [...allSteps({ runbook, included: {} }).map(({ step }) => step), ...goalSteps(runbook)];
  return [
    ...steps.flatMap((step) => calledBy(step)?.name ?? []),
    ...(steps.some((step) => "remedy" in step) ? [REMEDY_CHECK] : []),
  ];
}

function unknownName(runbook: Runbook, name: string, known: ReadonlyMap<string, unknown>): never {
  throw new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot tell the policy of runbook ${runbook.id}: there is no "${name}"${suggestion(name, [...known.keys()])}`,
  });
}
