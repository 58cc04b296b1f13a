import { z } from "zod";
import type { Pod, StatefulSet } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import { orUnknown, refusedCall } from "../shared/calls.ts";
import {
  isOutdated,
  KUBERNETES_LIMITS,
  readBeforeCall,
  readPermittedFact,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";

/** Only when no pod is outdated, because Kubernetes would replace such pods without checking raft. */
export const kubernetesResumeRollout = defineAction({
  name: "kubernetes.resume-rollout",
  summary: "Give the StatefulSet its update strategy back",
  danger: "reversible",
  effect: "once",
  input: z.strictObject({}),
  output: z.object({}),
  policy: [],
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.listPods, PERMISSIONS.patchStatefulSet],
  ...KUBERNETES_LIMITS,
  explain: (_, context) => ({
    call: `give ${statefulSetText(context)} the update strategy that it had before the pause`,
    cost: "No pod is touched now. After the next change of the StatefulSet, Kubernetes replaces the pods by itself.",
    proof: "The StatefulSet's strategy is RollingUpdate.",
  }),
  preconditions: async (context) => {
    const [{ facts }, permitted] = await Promise.all([
      readRollout(context),
      readPermittedFact(context, PERMISSIONS.patchStatefulSet),
    ]);
    return [...facts, permitted];
  },
  perform: async (context) => {
    const { statefulSet, facts } = await readBeforeCall(context, async () => await readRollout(context));
    const broken = facts.find(({ ok }) => !ok);
    if (broken !== undefined) throw refusedCall(`cannot resume the rollout: ${broken.text}; check it again`);
    await workloadOf(context).change({ kind: "resume-rollout", statefulSet }, context);
    return {};
  },
  manualCommand: async (context) =>
    kubectlCommand(context, { kind: "resume-rollout", statefulSet: await workloadOf(context).statefulSet(context) }),
  probe: async (context) =>
    await orUnknown(context, async () => {
      const { name, strategy } = await workloadOf(context).statefulSet(context);
      return {
        verdict: strategy === "OnDelete" ? "not-done" : "done",
        evidence: `the strategy of ${name} is ${strategy}`,
      };
    }),
  verifyWithinMs: 10_000,
});

async function readRollout(context: ActionContext) {
  const workload = workloadOf(context);
  const statefulSet = await workload.statefulSet(context);
  const pods = await workload.pods(statefulSet, context);
  return { statefulSet, facts: [pausedFact(statefulSet), outdatedFact(statefulSet, pods)] };
}

function pausedFact({ name, uid, pausedFrom }: StatefulSet): Precondition {
  const isPaused = pausedFrom !== undefined;
  const text = `sealwatch ${isPaused ? "has" : "has not"} paused the rollout of ${name}`;
  return { name: "paused", ok: isPaused, value: { uid, from: pausedFrom ?? null }, text };
}

function outdatedFact(set: StatefulSet, pods: readonly Pod[]): Precondition {
  const names = pods.filter((pod) => isOutdated(pod, set)).map(({ name }) => name);
  const text =
    names.length === 0
      ? "every pod is up to date"
      : `Kubernetes would replace ${names.join(", ")} without checking raft: finish the upgrade first`;
  return { name: "outdated", ok: names.length === 0, value: names, text };
}
