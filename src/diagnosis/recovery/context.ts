import { tally } from "../observation/topology.ts";
import { refreshHistory, without, type History, type Intent } from "./history.ts";
import { isMissing, namesOf, type RecoveryNode, type RecoveryState } from "./state.ts";

/** A cluster's state, corrected by what only the recovery's history knows. */
export type RecoveryContext = RecoveryState & {
  readonly intent: Intent;
  readonly history: History;
  readonly members: readonly RecoveryNode[];
  /** The nodes that no step may touch. */
  readonly untouchable: readonly string[];
  /** How many voters a leader needs. */
  readonly needed: number;
  /** Too few voters are left to elect a leader, once the missing ones are subtracted. */
  readonly isQuorumLost: boolean;
  /**
   * The quorum counts as lost only because the election has failed. That happens if a voter was removed from raft
   * without sealwatch seeing it.
   */
  readonly isDeadlocked: boolean;
};

export function buildContext(state: RecoveryState, intent: Intent, before: History): RecoveryContext {
  const history = refreshHistory(state, before);
  const nodes = [...state.nodes, ...without(history.excluded, namesOf(state.nodes)).map(undiscoveredNode)]
    .filter(({ name, role }) => !(role === "non-member" && history.replaced.includes(name)))
    .map((node) => withRole(node, history))
    .toSorted((left, right) => rankOf(left, intent) - rankOf(right, intent));
  const members = nodes.filter(({ role }) => role !== "non-member");
  const counts = tally({
    ha: state.ha,
    members: members.map((node) => ({
      name: node.name,
      voter: node.role === "voter",
      health: isMissing(node) || node.hasOldData === true ? "lost" : "healthy",
    })),
  });
  const seals = state.seals.filter(({ isReopening }) => !(isReopening && intent.isReopening === true));
  const spared = state.leader === undefined || intent.spare === undefined ? [] : [intent.spare];
  const untouchable = [...history.left, ...spared, ...seals.flatMap(({ node }) => node ?? [])];
  const isDeadlocked = counts.tolerance >= 0 && mayLackVoter(state, history, members);
  const needed = isDeadlocked ? counts.healthy + 1 : counts.needed;
  const isQuorumLost = state.leader === undefined && counts.healthy < needed;
  return { ...state, intent, history, nodes, members, seals, untouchable, needed, isQuorumLost, isDeadlocked };
}

function mayLackVoter({ ha }: RecoveryState, { deadlocked }: History, members: readonly RecoveryNode[]): boolean {
  const absent = members.filter(({ role, state }) => role === "voter" && state !== "unsealed");
  return ha === "raft" && deadlocked.length > 0 && absent.length > 0 && absent.every(isMissing);
}

/** Discovery drops a node that raft has removed. */
function undiscoveredNode(name: string): RecoveryNode {
  const flags = { isHealthy: false, isConfigured: true, mayStop: true, mayBeStale: false };
  return { name, state: "unreachable", role: "non-member", ...flags };
}

function withRole(node: RecoveryNode, { excluded, peers }: History): RecoveryNode {
  if (excluded.includes(node.name)) return { ...node, role: "non-member", isHealthy: false };
  return peers?.stage === "started" && peers.survivors.includes(node.name) ? { ...node, role: "voter" } : node;
}

/**
 * The node that the run was started for goes first only if people suspect that it is lost. Otherwise the first step
 * would depend on which runbook or alert led to the recovery.
 */
function rankOf({ name, role }: RecoveryNode, intent: Intent): number {
  return name === intent.node && intent.suspects === "node" ? 0 : role === "voter" ? 1 : 2;
}

/** The nodes that keep the cluster from its full strength. */
export function unhealthyNodes({ nodes, leader }: RecoveryContext): readonly RecoveryNode[] {
  return nodes.filter(({ state, role, isHealthy }) =>
    leader === undefined ? state !== "unsealed" || role === "non-member" : !isHealthy,
  );
}
