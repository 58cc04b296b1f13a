import { z } from "zod";
import type { Manager } from "../../kubernetes/workload.ts";
import { PERMISSIONS, type SelfHealer } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { healerName, READ_HEALERS, readHealers } from "../shared/kubernetes/self-healing.ts";
import { KUBERNETES_LIMITS, workloadOf } from "../shared/kubernetes/workload.ts";

const Names = z.array(z.string());

const MANAGERS: Readonly<Record<SelfHealer["kind"], Manager>> = {
  argocd: "Argo CD",
  "flux-helm-release": "Flux",
  "flux-kustomization": "Flux",
  operator: "an operator",
};

export const kubernetesSelfHealing = defineCheck({
  name: "kubernetes.self-healing",
  summary: "Ask what would undo a change of the StatefulSet",
  input: z.strictObject({}),
  output: z.object({
    active: Names.describe("Those under `selfHealing` that would put the StatefulSet back."),
    stopped: Names.describe("Those that `kubernetes.restore-self-healing` would start again."),
    unconfigured: Names.describe(
      "What seems to manage the StatefulSet and is not under `selfHealing`: `Argo CD`, `Flux`, `an operator`.",
    ),
  }),
  sentence: (result) =>
    `Configured controllers that would revert the StatefulSet: ${formatList(result.active)}.${labeledList("Stopped", result.stopped)}${labeledList("Seen, but not configured", result.unconfigured)}`,
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet, READ_HEALERS],
  ...KUBERNETES_LIMITS,
  read: async (context) => {
    const workload = workloadOf(context);
    const [{ managers }, healers] = await Promise.all([workload.statefulSet(context), readHealers(workload, context)]);
    return {
      active: healers.filter(({ isActive }) => isActive).map(healerName),
      stopped: healers.filter(({ stoppedFrom }) => stoppedFrom !== undefined).map(healerName),
      unconfigured: managers.filter((manager) => healers.every(({ kind }) => MANAGERS[kind] !== manager)),
    };
  },
});
