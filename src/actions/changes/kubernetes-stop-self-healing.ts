import { z } from "zod";
import { defineAction, type Precondition } from "../action.ts";
import { orUnknown } from "../shared/calls.ts";
import {
  healerName,
  healerNames,
  READ_HEALERS,
  readHealers,
  SWITCH_HEALERS,
  switchHealers,
} from "../shared/kubernetes/self-healing.ts";
import {
  KUBERNETES_LIMITS,
  readBeforeCall,
  readPermittedFact,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";

export const kubernetesStopSelfHealing = defineAction({
  name: "kubernetes.stop-self-healing",
  summary: "Stop the self-healing that would revert the StatefulSet",
  danger: "reversible",
  effect: "idempotent",
  input: z.strictObject({}),
  output: z.object({ stopped: z.array(z.string()).describe("Those under `selfHealing` that this call stopped.") }),
  policy: [],
  grants: [],
  kubernetes: [READ_HEALERS, SWITCH_HEALERS],
  ...KUBERNETES_LIMITS,
  explain: (_, context) => ({
    call: `stop what manages ${statefulSetText(context)}: no automated sync for Argo CD, suspend for Flux, 0 replicas for an operator`,
    cost: "No Vault pod is touched. Nothing that these controllers manage is deployed or repaired until self-healing is restored.",
    proof: "Each object under kubernetes.selfHealing says that it is stopped.",
  }),
  preconditions: async (context) => {
    const [healers, permitted] = await Promise.all([
      readHealers(workloadOf(context), context),
      readPermittedFact(context, SWITCH_HEALERS),
    ]);
    // The value lists all of them, so that the approval outlasts a call that stopped only the first.
    const configured: Precondition = {
      name: "self-healers",
      ok: healers.length > 0,
      value: healers.map(healerName),
      text: healers.length === 0 ? "kubernetes.selfHealing lists nothing" : `it stops ${healerNames(healers)}`,
    };
    return [configured, permitted];
  },
  perform: async (context) => {
    const all = await readBeforeCall(context, async (workload) => await readHealers(workload, context));
    const healers = all.filter(({ isActive }) => isActive);
    await switchHealers(workloadOf(context), { kind: "stop-healer", healers }, context);
    return { stopped: healers.map(healerName) };
  },
  manualCommand: async (context) => {
    const healers = (await readHealers(workloadOf(context), context)).filter(({ isActive }) => isActive);
    return kubectlCommand(context, ...healers.map((healer) => ({ kind: "stop-healer" as const, healer })));
  },
  probe: async (context) =>
    await orUnknown(context, async () => {
      const healers = await readHealers(workloadOf(context), context);
      const active = healers.filter(({ isActive }) => isActive);
      if (active.length > 0) return { verdict: "not-done", evidence: `still active: ${healerNames(active)}` };
      return { verdict: "done", evidence: `stopped: ${healerNames(healers)}` };
    }),
  verifyWithinMs: 10_000,
});
