import type { SelfHealerState, Workload } from "../../../kubernetes/workload.ts";
import { FailureError } from "../../../lib/failure.ts";
import type { SelfHealer } from "../../../vocabulary/kubernetes-role.ts";
import type { ActionContext } from "../../action.ts";

export const READ_HEALERS = { on: "self-healers", verb: "get" } as const;
export const SWITCH_HEALERS = { on: "self-healers", verb: "patch" } as const;

const KINDS: Readonly<Record<SelfHealer["kind"], string>> = {
  argocd: "Argo CD's Application",
  "flux-helm-release": "Flux's HelmRelease",
  "flux-kustomization": "Flux's Kustomization",
  operator: "the operator",
};

export function healerName({ kind, namespace, name }: SelfHealer): string {
  return `${KINDS[kind]} ${namespace}/${name}`;
}

export function healerNames(healers: readonly SelfHealer[]): string {
  return healers.map(healerName).join(" and ");
}

export async function readHealers(workload: Workload, context: ActionContext): Promise<readonly SelfHealerState[]> {
  return await Promise.all(workload.settings.selfHealing.map(async (each) => await workload.selfHealer(each, context)));
}

type Switch = { readonly kind: "stop-healer" | "restore-healer"; readonly healers: readonly SelfHealerState[] };

/** One after the other. Once the first is switched, a failure must not read as if nothing had been changed. */
export async function switchHealers(workload: Workload, { kind, healers }: Switch, context: ActionContext) {
  for (const [index, healer] of healers.entries()) {
    try {
      await workload.change({ kind, healer }, context);
    } catch (error) {
      if (index === 0 || context.signal.aborted || !(error instanceof FailureError)) throw error;
      const message = `${error.message}. Switched before that: ${healerNames(healers.slice(0, index))}`;
      throw new FailureError({ reason: "server-error", retryable: true, message }, { cause: error });
    }
  }
}
