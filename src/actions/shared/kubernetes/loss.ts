import type { Topology } from "../../../diagnosis/observation/topology.ts";
import { describeVoters, tallyWithNodeDown } from "../../../diagnosis/observation/topology.ts";
import type { ActionContext, Precondition } from "../../action.ts";
import { refusedCall } from "../calls.ts";
import { readNodeState, type NodeReading } from "../nodes.ts";
import { readActiveIfAny, remedyPrecondition } from "../preconditions.ts";
import { findMemberNamed, readRaftView, type RaftMember, type RaftView } from "../raft.ts";
import { ordinalOf, workloadOf, type PodTarget } from "./workload.ts";

/**
 * Finds the raft member that runs in a pod, also while discovery does not know it. SAFETY: undefined only if no member
 * can be in that pod. Throws `refused` if that is unclear.
 */
export function memberIn(context: ActionContext, view: RaftView, { node, pod }: PodTarget): RaftMember | undefined {
  const { pods, statefulSet } = workloadOf(context).settings;
  const servers = view.members.map((member) => ({ ...member, nodeId: member.id }));
  const member = findMemberNamed(context, { active: view.active, servers }, node);
  const isKnown = member !== undefined || context.cluster.nodes.some(({ name }) => name === node);
  const rival = servers.find((each) => {
    const hasPod = ordinalOf(pods.get(each.name) ?? each.name, statefulSet) !== undefined;
    return each !== member && (each.address.split(/[.:]/u)[0] === pod || (!isKnown && (!hasPod || each.id === pod)));
  });
  if (rival === undefined) return member;
  throw refusedCall(
    `cannot tell whose pod ${pod} is: it may be that of the raft member ${rival.name}; list that node with its \`pod\``,
  );
}

type NodeLoss = PodTarget & {
  readonly isPodReady: boolean;
  readonly mayLead: boolean;
  readonly mayBeUnsealed: boolean;
};

/** The states in which a node does not participate in the cluster. */
const IDLE: Partial<Record<NodeReading["state"], string>> = {
  sealed: "is sealed",
  uninitialized: "is empty",
  removed: "was removed",
};

/**
 * Checks whether the cluster can do without a node for a while. If the node itself reports that it is sealed, empty or
 * removed, that is enough, and needs no token and no leader. Otherwise the leader is queried, because a node that
 * sealwatch cannot reach may still be voting.
 */
export async function readLossFacts(context: ActionContext, loss: NodeLoss): Promise<readonly Precondition[]> {
  const { node } = loss;
  const known = context.cluster.nodes.find(({ name }) => name === node);
  const state = known === undefined ? "unreachable" : (await readNodeState(context, known)).state;
  const idle = IDLE[state];
  if (idle !== undefined) return [lossFact(true, "idle", `${node} says that it ${idle}: the cluster loses no vote`)];
  if (state === "unsealed" && !loss.mayBeUnsealed)
    return [lossFact(false, "unsealed", `${node} is unsealed by now, and this step restarts no unsealed node`)];
  const active = await readActiveIfAny(context);
  const view = active && (await readRaftView(context, active));
  const member = view?.topology.ha === "raft" ? memberIn(context, view, loss) : undefined;
  if (view?.topology.ha === "raft" && member === undefined)
    return [lossFact(true, "idle", `raft does not list ${node}: the cluster loses no vote`)];
  const diagnosis = await remedyPrecondition(context, "restart", node);
  if (view === undefined) return [leaderlessFact(loss, state), diagnosis];
  return [leadershipFact(loss, view), quorumFact(member?.name ?? node, view.topology), diagnosis];
}

function lossFact(ok: boolean, value: Precondition["value"], text: string): Precondition {
  return { name: "quorum", ok, value, text };
}

function leaderlessFact({ node, isPodReady }: NodeLoss, state: NodeReading["state"]): Precondition {
  const isDown = state === "unreachable" && !isPodReady;
  const text = isDown
    ? `there is no leader, ${node} does not answer, and its pod is not ready`
    : `there is no leader and ${node} may be unsealed: the next election may need its vote`;
  return lossFact(isDown, "no leader", text);
}

function leadershipFact({ node, mayLead }: NodeLoss, { active }: RaftView): Precondition {
  const leads = active.name === node;
  const consequence = mayLead ? "requests fail until another node takes over" : "this step restarts only a standby";
  const text = leads ? `${node} is the leader: ${consequence}` : `${active.name} is the leader, not ${node}`;
  return { name: "leads", ok: !leads || mayLead, value: leads, text };
}

function quorumFact(name: string, topology: Topology): Precondition {
  const { voters, healthy: left, needed, tolerance } = tallyWithNodeDown(topology, name);
  const text = `${describeVoters(topology)}; while ${name} is down, ${left} healthy, ${needed} needed`;
  return lossFact(tolerance >= 0, { voters, left }, text);
}
