import { z } from "zod";
import type { Claim } from "../../kubernetes/workload.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { orUnknown, refusedCall } from "../shared/calls.ts";
import { memberIn } from "../shared/kubernetes/loss.ts";
import {
  KUBERNETES_LIMITS,
  readBeforeCall,
  readDataClaimName,
  readPermittedFact,
  resolvePod,
  statefulSetText,
  workloadOf,
  type PodTarget,
} from "../shared/kubernetes/workload.ts";
import { kubectlCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions } from "../shared/preconditions.ts";
import { RAFT_VIEW_POLICY, readRaftView, type RaftView } from "../shared/raft.ts";

/** Only for a node that raft no longer lists, while the others serve: its data is then a stale copy of theirs. */
export const kubernetesDeleteVolume = defineAction({
  name: "kubernetes.delete-volume",
  summary: "Delete the data volume of a node that left raft",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    node: z.string().describe("The name of the node."),
    uid: z.string().describe("The claim's uid, from `kubernetes.volumes`. The call is refused for any other claim."),
  }),
  output: z.object({ deleted: z.string().describe("The name of the claim.") }),
  policy: RAFT_VIEW_POLICY,
  grants: [],
  kubernetes: [PERMISSIONS.listClaims, PERMISSIONS.deleteClaim],
  ...KUBERNETES_LIMITS,
  explain: ({ node, uid }, context) => ({
    call: `delete the data volume claim of ${node} (uid ${uid}) of ${statefulSetText(context)}`,
    cost: `The data of ${node} is permanently deleted, unless the volume's reclaim policy is Retain. Its other volumes stay.`,
    proof: `The claim of ${node} is gone, or is marked for deletion once its pod terminates.`,
  }),
  preconditions: async (context, { node, uid }) => {
    const target = resolvePod(context, node);
    const name = await readDataClaimName(context, node);
    const [claim, raft, permitted] = await Promise.all([
      readClaim(context, name),
      readActivePreconditions(context, async (active) =>
        raftFacts(context, await readRaftView(context, active), target),
      ),
      readPermittedFact(context, PERMISSIONS.deleteClaim, { "data-claims": [name] }),
    ]);
    return [claimFact(name, uid, claim), ...raft, permitted];
  },
  perform: async (context, { node, uid }) => {
    const target = resolvePod(context, node);
    const name = await readDataClaimName(context, node);
    const [claim, view] = await readBeforeCall(context, async () => {
      const found = await readClaim(context, name);
      return [found, await readRaftView(context, await readActive(context))] as const;
    });
    const broken = [claimFact(name, uid, claim), ...raftFacts(context, view, target)].find(({ ok }) => !ok);
    if (claim === undefined || broken !== undefined)
      throw refusedCall(`cannot delete the volume claim ${name}: ${broken?.text}; check the node again`);
    await workloadOf(context).change({ kind: "delete-claim", claim }, context);
    return { deleted: name };
  },
  manualCommand: async (context, { node, uid }) =>
    kubectlCommand(context, {
      kind: "delete-claim",
      claim: { name: await readDataClaimName(context, node), uid, resourceVersion: "" },
    }),
  probe: async (context, { node, uid }) => {
    const name = await readDataClaimName(context, node);
    return await orUnknown(context, async () => evaluateClaim(name, uid, await workloadOf(context).claims(context)));
  },
  verifyWithinMs: 10_000,
});

async function readClaim(context: ActionContext, name: string): Promise<Claim | undefined> {
  return (await workloadOf(context).claims(context)).find((claim) => claim.name === name);
}

function claimFact(name: string, uid: string, claim: Claim | undefined): Precondition {
  const fact = (ok: boolean, text: string) => ({ name: "claim", ok, value: claim?.uid ?? null, text });
  if (claim === undefined) return fact(false, `there is no claim ${name}; check kubernetes.dataVolume`);
  if (claim.uid !== uid) return fact(false, `the claim ${name} was replaced since this run checked it`);
  if (claim.isTerminating) return fact(false, `the claim ${name} is already being deleted`);
  return fact(true, `the claim ${name} is the one that this run checked`);
}

function raftFacts(context: ActionContext, view: RaftView, target: PodTarget): readonly Precondition[] {
  const { node } = target;
  const { ha, voters, healthy, needed, tolerance } = view.topology;
  if (ha !== "raft")
    return [{ name: "member", ok: false, value: null, text: "the cluster has no raft: this may be the only copy" }];
  const isMember = memberIn(context, view, target) !== undefined;
  return [
    {
      name: "member",
      ok: !isMember,
      value: isMember,
      text: isMember ? `${node} is a member of raft: remove it first` : `raft does not list ${node}`,
    },
    {
      name: "quorum",
      ok: tolerance >= 0,
      value: { voters, healthy },
      text: `the data stays on ${voters} voters, ${healthy} healthy, ${needed} needed`,
    },
  ];
}

function evaluateClaim(name: string, uid: string, claims: readonly Claim[]): Probe {
  const claim = claims.find((each) => each.uid === uid);
  if (claim === undefined) return { verdict: "done", evidence: `the claim ${name} with this uid is gone` };
  if (claim.isTerminating) return { verdict: "done", evidence: `the claim ${name} is deleted once its pod terminates` };
  return { verdict: "not-done", evidence: `the claim ${name} is still there, and is not being deleted` };
}
