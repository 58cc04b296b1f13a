import { z } from "zod";
import type { SelfHealerState, StatefulSet } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { requireApproved } from "../shared/approved.ts";
import { orUnknown, refusedCall } from "../shared/calls.ts";
import { healerNames, READ_HEALERS, readHealers } from "../shared/kubernetes/self-healing.ts";
import {
  KUBERNETES_LIMITS,
  readBeforeCall,
  readPermittedFact,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";

/** A pod has 30 s to stop by default. One that is left after that is on a host that is down, or waits for such a pod. */
const STOP_WITHIN_MS = 45_000;

/**
 * Stops every node without calling Vault, so it works without a leader or a token. No action scales down to any other
 * number: raft would go on counting the missing pods as voters.
 */
export const kubernetesScaleToZero = defineAction({
  name: "kubernetes.scale-to-zero",
  summary: "Stop every node by scaling the StatefulSet to 0",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    allow_partial: z
      .boolean()
      .optional()
      .describe("The step also ends if pods are left after 45 s. The runbook must then have people stop those."),
  }),
  output: z.object({ from: z.int().describe("How many replicas it had.") }),
  policy: [],
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.listPods, READ_HEALERS, PERMISSIONS.scale],
  ...KUBERNETES_LIMITS,
  explain: (_, context) => ({
    call: `scale ${statefulSetText(context)} to 0`,
    cost: "Every node stops, whatever a PodDisruptionBudget says, and the cluster is down. The pods' logs are deleted, including an audit log on stdout. Unsealing the cluster again needs the key shares, or the auto-unseal key.",
    proof: "The StatefulSet has 0 replicas, and none of its pods is left.",
  }),
  preconditions: async (context) => {
    const workload = workloadOf(context);
    const [set, healers, permitted] = await Promise.all([
      workload.statefulSet(context),
      readHealers(workload, context),
      readPermittedFact(context, PERMISSIONS.scale),
    ]);
    return [replicasFact(set), volumesFact(set), healingFact(set, healers), permitted];
  },
  perform: async (context) => {
    const workload = workloadOf(context);
    const statefulSet = await readBeforeCall(context, async () => await workload.statefulSet(context));
    requireApproved(context, { fact: "replicas", field: "uid" }, statefulSet.uid, statefulSetText(context));
    // The call carries this reading's resourceVersion, so the retention policy cannot change in between.
    const { ok, text } = volumesFact(statefulSet);
    if (!ok) throw refusedCall(`cannot scale ${statefulSet.name} to 0: ${text}`);
    await workload.change({ kind: "scale", statefulSet, replicas: 0 }, context);
    return { from: statefulSet.replicas };
  },
  manualCommand: async (context) =>
    kubectlCommand(context, {
      kind: "scale",
      statefulSet: await workloadOf(context).statefulSet(context),
      replicas: 0,
    }),
  probe: async (context, { allow_partial: allowsPartial }, { at }) => {
    const probe = await orUnknown(context, async () => await probePods(context));
    const isOverdue = probe.verdict === "under-way" && context.clock.now() - at >= STOP_WITHIN_MS;
    return allowsPartial === true && isOverdue ? { ...probe, verdict: "done" } : probe;
  },
  verifyWithinMs: 120_000,
});

function replicasFact({ name, uid, replicas }: StatefulSet): Precondition {
  const text = `the StatefulSet ${name} is scaled to ${replicas}${replicas === 0 ? " already" : ""}`;
  return { name: "replicas", ok: replicas > 0, value: { uid, replicas }, text };
}

function volumesFact(set: StatefulSet): Precondition {
  const { dataVolume } = set;
  const fact = (ok: boolean, value: string, text: string) => ({ name: "volumes", ok, value, text });
  if (set.deletesClaimsWhenScaled)
    return fact(
      false,
      "deleted",
      "scaling would DELETE the data; set persistentVolumeClaimRetentionPolicy.whenScaled to Retain",
    );
  if (!set.claimTemplates.includes(dataVolume))
    return fact(true, "none", `it has NO volume claim template "${dataVolume}": data inside the pods is lost`);
  return fact(true, "kept", "the volume claims stay, with the data");
}

function healingFact({ managers }: StatefulSet, healers: readonly SelfHealerState[]): Precondition {
  const active = healerNames(healers.filter(({ isActive }) => isActive));
  const fact = { name: "self-healing", ok: active === "", value: active };
  if (active !== "") return { ...fact, text: `${active} would scale it up again; stop self-healing first` };
  if (healers.length > 0) return { ...fact, text: `stopped: ${healerNames(healers)}` };
  if (managers.length === 0) return { ...fact, text: "sealwatch sees nothing that would scale it up again" };
  return { ...fact, text: `it seems to be managed by ${managers.join(" and ")}, which may scale it up again` };
}

async function probePods(context: ActionContext): Promise<Probe> {
  const workload = workloadOf(context);
  const set = await workload.statefulSet(context);
  if (set.replicas > 0) return { verdict: "not-done", evidence: `${set.name} is scaled to ${set.replicas}` };
  const left = (await workload.pods(set, context)).map(({ name }) => name);
  if (left.length === 0) return { verdict: "done", evidence: `${set.name} is scaled to 0, and has no pod` };
  return { verdict: "under-way", evidence: `${set.name} is scaled to 0; not gone yet: ${left.join(", ")}` };
}
