import type { Budget, Pod } from "../../../kubernetes/workload.ts";

type Verdict = { readonly allows: boolean; readonly why: string };

/** Predicts the Eviction API's response for this pod, by the rules of the API server. */
export function evaluateEviction(pod: Pod, budgets: readonly Budget[]): Verdict {
  const [budget, second] = budgets;
  if (budget === undefined) return { allows: true, why: `no PodDisruptionBudget covers ${pod.name}` };
  if (["Pending", "Succeeded", "Failed"].includes(pod.phase))
    return { allows: true, why: `${pod.name} is ${pod.phase}, so no PodDisruptionBudget protects it` };
  if (second !== undefined) {
    const names = budgets.map(({ name }) => name).join(" and ");
    return { allows: false, why: `${names} cover ${pod.name}, and Kubernetes evicts no pod with two budgets` };
  }
  const { name, healthy, desired, allowed, isObserved } = budget;
  const isFree = !pod.isReady && (budget.alwaysEvictsUnready || (desired > 0 && healthy >= desired));
  if (!isFree && !isObserved)
    return { allows: false, why: `Kubernetes has not yet counted the pods of the PodDisruptionBudget ${name}` };
  const allows = isFree || allowed > 0;
  const counts = `ready pods: ${healthy}, needed: ${desired}`;
  return { allows, why: `the PodDisruptionBudget ${name} ${allows ? "allows" : "forbids"} the eviction (${counts})` };
}
