import { z } from "zod";
import type { SelfHealerState, StatefulSet } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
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

/** Leaves alone an Application or a release that a person has stopped. */
export const kubernetesRestoreSelfHealing = defineAction({
  name: "kubernetes.restore-self-healing",
  summary: "Resume the self-healing that sealwatch stopped",
  danger: "disruptive",
  effect: "once",
  input: z.strictObject({}),
  output: z.object({ restored: z.array(z.string()).describe("Those under `selfHealing` that this call started.") }),
  policy: [],
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, READ_HEALERS, SWITCH_HEALERS],
  ...KUBERNETES_LIMITS,
  explain: (_, context) => ({
    call: `give what manages ${statefulSetText(context)} its earlier setting; an operator gets 1 replica`,
    cost: "Self-healing reverts every manual change, and deploys whatever was merged while it was stopped.",
    proof: "No object under kubernetes.selfHealing is still stopped by sealwatch.",
  }),
  preconditions: async (context) => {
    const [set, stopped, permitted] = await Promise.all([
      workloadOf(context).statefulSet(context),
      readStopped(context),
      readPermittedFact(context, SWITCH_HEALERS),
    ]);
    return [stoppedFact(stopped), replicasFact(set), permitted];
  },
  perform: async (context) => {
    const healers = (await readBeforeCall(context, async () => await readStopped(context))).toReversed();
    await switchHealers(workloadOf(context), { kind: "restore-healer", healers }, context);
    return { restored: healers.map(healerName) };
  },
  manualCommand: async (context) => {
    const healers = (await readStopped(context)).toReversed();
    return kubectlCommand(context, ...healers.map((healer) => ({ kind: "restore-healer" as const, healer })));
  },
  probe: async (context) =>
    await orUnknown(context, async () => {
      const stopped = await readStopped(context);
      if (stopped.length > 0) return { verdict: "not-done", evidence: `still stopped: ${healerNames(stopped)}` };
      return { verdict: "done", evidence: "nothing is still stopped by sealwatch" };
    }),
  verifyWithinMs: 10_000,
});

async function readStopped(context: ActionContext): Promise<readonly SelfHealerState[]> {
  return (await readHealers(workloadOf(context), context)).filter(({ stoppedFrom }) => stoppedFrom !== undefined);
}

function stoppedFact(stopped: readonly SelfHealerState[]): Precondition {
  const text = stopped.length === 0 ? "sealwatch has stopped nothing" : `it starts ${healerNames(stopped)}`;
  return { name: "self-healers", ok: stopped.length > 0, value: stopped.map(healerName), text };
}

/** Otherwise this call would open a cluster that was closed on purpose, without saying so. */
function replicasFact({ name, replicas }: StatefulSet): Precondition {
  const advice = replicas === 0 ? ", and self-healing would start every node: scale it up first" : "";
  return { name: "replicas", ok: replicas > 0, value: replicas, text: `${name} is scaled to ${replicas}${advice}` };
}
