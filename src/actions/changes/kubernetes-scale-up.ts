import { z } from "zod";
import { tally, type Topology } from "../../diagnosis/observation/topology.ts";
import type { StatefulSet } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { type ActionContext, defineAction, type Precondition } from "../action.ts";
import { orUnknown, refusedCall } from "../shared/calls.ts";
import {
  ordinalOf,
  KUBERNETES_LIMITS,
  ordinalsWithData,
  readBeforeCall,
  readPermittedFact,
  statefulSetText,
  workloadOf,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";
import { readTopology } from "../shared/topology.ts";

export const kubernetesScaleUp = defineAction({
  name: "kubernetes.scale-up",
  summary: "Start nodes by scaling the StatefulSet up",
  danger: "disruptive",
  effect: "once",
  remedy: "start",
  input: z.strictObject({
    replicas: z.int().min(1).max(99).describe("How many pods it should have."),
    emptied: z
      .boolean()
      .optional()
      .describe("People have emptied the volumes of the pods that stay stopped, so no election needs those."),
  }),
  output: z.object({ from: z.int().describe("How many replicas it had.") }),
  policy: [],
  grants: [],
  kubernetes: [PERMISSIONS.getStatefulSet, PERMISSIONS.listClaims, PERMISSIONS.scale],
  ...KUBERNETES_LIMITS,
  explain: ({ replicas }, context) => ({
    call: `scale ${statefulSetText(context)} to ${replicas}`,
    cost: `With ${replicas} replicas the missing nodes start. With auto-unseal or an unsealing sidecar they unseal themselves, and serve secrets immediately.`,
    proof: `The StatefulSet is scaled to ${replicas}. That does not prove that its pods work.`,
  }),
  preconditions: async (context, { replicas, emptied }) => {
    const workload = workloadOf(context);
    const [set, claims, permitted] = await Promise.all([
      workload.statefulSet(context),
      workload.claims(context),
      readPermittedFact(context, PERMISSIONS.scale),
    ]);
    const image = { name: "image", ok: true, value: set.image, text: `the new pods run ${set.image}` };
    const data =
      emptied === true ? [] : [dataFact(ordinalsWithData(set, claims), replicas, await readNonVoters(context))];
    return [replicasFact(set, replicas), ...data, image, permitted];
  },
  perform: async (context, { replicas }) => {
    const workload = workloadOf(context);
    const statefulSet = await readBeforeCall(context, async () => await workload.statefulSet(context));
    const { ok, text } = replicasFact(statefulSet, replicas);
    if (!ok) throw refusedCall(`cannot scale ${statefulSet.name} up to ${replicas}: ${text}; check it again`);
    await workload.change({ kind: "scale", statefulSet, replicas }, context);
    return { from: statefulSet.replicas };
  },
  manualCommand: async (context, { replicas }) =>
    kubectlCommand(context, { kind: "scale", statefulSet: await workloadOf(context).statefulSet(context), replicas }),
  probe: async (context, { replicas }) =>
    await orUnknown(context, async () => {
      const set = await workloadOf(context).statefulSet(context);
      const evidence = `${set.name} is scaled to ${set.replicas}`;
      return { verdict: set.replicas >= replicas ? "done" : "not-done", evidence };
    }),
  verifyWithinMs: 10_000,
});

function replicasFact({ name, uid, replicas }: StatefulSet, wanted: number): Precondition {
  const text = `the StatefulSet ${name} is scaled to ${replicas}${replicas < wanted ? "" : " already"}`;
  return { name: "replicas", ok: replicas < wanted, value: { uid, replicas }, text };
}

type LastKnownTopology = Pick<Topology, "ha"> & { readonly nonVoters: readonly number[] };

async function readNonVoters(context: ActionContext): Promise<LastKnownTopology> {
  const { pods, statefulSet } = workloadOf(context).settings;
  const { ha, members } = await readTopology(context, []);
  const nonVoters = members.filter(({ voter }) => !voter);
  return { ha, nonVoters: nonVoters.flatMap(({ name }) => ordinalOf(pods.get(name) ?? name, statefulSet) ?? []) };
}

/**
 * No node can be queried while all are stopped. So each data volume claim counts as a voter, unless the last known
 * topology lists its pod as a non-voter.
 */
function dataFact(ordinals: readonly number[], replicas: number, { ha, nonVoters }: LastKnownTopology): Precondition {
  const fact = { name: "quorum", value: [...ordinals] };
  if (ordinals.length === 0) return { ...fact, ok: true, text: "there is no data claim: every pod starts empty" };
  const used = ordinals.filter((ordinal) => ordinal < replicas).length;
  const members = ordinals.map((ordinal) => ({
    name: String(ordinal),
    voter: !nonVoters.includes(ordinal),
    health: ordinal < replicas ? ("healthy" as const) : ("lost" as const),
  }));
  const { needed, tolerance } = tally({ ha, members });
  const text = `${used} of ${replicas} pods have their data claim; of ${ordinals.length} claims, an election needs ${needed}`;
  return { ...fact, ok: tolerance >= 0, text };
}
