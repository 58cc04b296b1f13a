import { z } from "zod";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineAction } from "../action.ts";
import { orUnknown } from "../shared/calls.ts";
import {
  KUBERNETES_LIMITS,
  readBeforeCall,
  readPermittedFact,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";

/** A rolling update goes by ordinal and readiness. It knows nothing of the leader, or of who has caught up. */
export const kubernetesPauseRollout = defineAction({
  name: "kubernetes.pause-rollout",
  summary: "Keep Kubernetes from replacing outdated pods",
  danger: "reversible",
  effect: "idempotent",
  input: z.strictObject({}),
  output: z.object({}),
  policy: [],
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.patchStatefulSet],
  ...KUBERNETES_LIMITS,
  explain: (_, context) => ({
    call: `set the update strategy of ${statefulSetText(context)} to OnDelete, and keep the old one in an annotation`,
    cost: "No pod is touched. The next `helm upgrade`, a sync of Argo CD or Flux, or an operator puts the old strategy back.",
    proof: "The StatefulSet's strategy is OnDelete.",
  }),
  preconditions: async (context) => {
    const [{ name, uid, strategy }, permitted] = await Promise.all([
      workloadOf(context).statefulSet(context),
      readPermittedFact(context, PERMISSIONS.patchStatefulSet),
    ]);
    return [{ name: "strategy", ok: true, value: uid, text: `the strategy of ${name} is ${strategy}` }, permitted];
  },
  perform: async (context) => {
    const workload = workloadOf(context);
    const statefulSet = await readBeforeCall(context, async () => await workload.statefulSet(context));
    if (statefulSet.strategy !== "OnDelete") await workload.change({ kind: "pause-rollout", statefulSet }, context);
    return {};
  },
  manualCommand: async (context) =>
    kubectlCommand(context, { kind: "pause-rollout", statefulSet: await workloadOf(context).statefulSet(context) }),
  probe: async (context) =>
    await orUnknown(context, async () => {
      const { name, strategy } = await workloadOf(context).statefulSet(context);
      return {
        verdict: strategy === "OnDelete" ? "done" : "not-done",
        evidence: `the strategy of ${name} is ${strategy}`,
      };
    }),
  verifyWithinMs: 10_000,
});
