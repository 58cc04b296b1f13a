import { quorum } from "../../vocabulary/raft.ts";
import { evaluateMember } from "../facts/members.ts";
import type { Member, MemberHealth } from "../facts/members.ts";
import type { Progress } from "../facts/progress.ts";
import { withoutRole, type NodeState } from "./node-state.ts";
import { storageOf } from "./observation.ts";
import type { Observation, NodeView } from "./observation.ts";
import type { ClusterState } from "../evaluation/problem.ts";
import { staleMembers } from "./raft-disks.ts";
import { findNonMembers, type RaftHistory } from "./raft-history.ts";
import { findWaitingPods } from "./waiting-pods.ts";

/** A cluster's members and the quorum that it needs for a leader. All quorum counting is done here. */
export type Topology = QuorumTally & {
  /** The storage type as the nodes report it: `raft`, `postgresql`, `consul`, `file` …; undefined if no node has. */
  readonly storage: string | undefined;
  /** How a leader is chosen: by a quorum, by a lock in the shared storage, or not at all. Raft until a node says otherwise. */
  readonly ha: "raft" | "lock" | "none";
  readonly entry: Observation["entry"];
  /** In the order of raft's member list, or of the configured nodes if there is no such list. */
  readonly members: readonly TopologyMember[];
  /** The configured nodes that raft does not list, or that have older data than the cluster. */
  readonly nonMembers: readonly string[];
  /** Raft's member list has never been read, so every node is assumed to be a voter. */
  readonly isAssumed: boolean;
  readonly recovery: Recovery;
};

export type QuorumTally = {
  /** The nodes that can lead, dead ones included. Without raft these are all nodes. */
  readonly voters: number;
  readonly healthy: number;
  /** How many voters it takes to have a leader. */
  readonly needed: number;
  /** How many more healthy voters may fail; negative without a quorum. */
  readonly tolerance: number;
};

/** A member of raft, or a node without raft. */
export type TopologyMember = {
  /** The node's name, or the raft id of a member that is not configured. */
  readonly name: string;
  readonly voter: boolean;
  readonly state: Exclude<NodeState, "active" | "standby" | "unknown">;
  readonly health: MemberHealth;
};

/** The least drastic measure that restores a quorum. Only people know whether a node can be started again. */
export const RECOVERIES = ["none", "unseal", "start", "rebuild"] as const;
type Recovery = (typeof RECOVERIES)[number];

export type TopologySources = Pick<Observation, "nodes" | "at" | "entry" | "pods"> & {
  readonly storage: string | undefined;
  /** The raft members. Empty without raft; undefined if they were never listed. */
  readonly members: readonly Member[] | undefined;
  /** A leader has just listed the members, so its report of their health is valid. */
  readonly isCurrent: boolean;
  readonly progress: Partial<Progress["nodes"]>;
  readonly history?: RaftHistory | undefined;
};

export function findTopology(sources: TopologySources): Topology {
  const { storage, members = [], entry } = sources;
  const ha = haOf(sources);
  const nonMembers = nonMembersOf(sources);
  // Without a leader the list may come from a node with old data.
  const current = topologyMembersOf(sources).filter(({ name }) => sources.isCurrent || !nonMembers.includes(name));
  const counts = tally({ ha, members: current });
  const isAssumed = ha === "raft" && members.length === 0;
  return {
    ...counts,
    storage,
    ha,
    entry,
    members: current,
    nonMembers,
    isAssumed,
    recovery: recoveryOf(current, counts.needed),
  };
}

/** The topology at one poll of the diagnosis. */
export function topologyOf(state: ClusterState): Topology {
  const { facts, last, nodes } = state;
  const isCurrent = "value" in facts.members;
  const layout = last.layout?.value;
  return findTopology({
    ...state,
    storage: storageOf(nodes) ?? layout?.storage,
    members: (isCurrent ? undefined : layout?.members) ?? last.members?.value,
    isCurrent,
    progress: last.progress?.value.nodes ?? {},
    history: last.raftHistory?.value,
  });
}

function nonMembersOf({ nodes, members = [], isCurrent, history }: TopologySources): readonly string[] {
  const known = history?.nonMembers ?? [];
  const hasOneLeader = nodes.filter(({ status }) => status?.state === "active").length === 1;
  const isTrusted = isCurrent && hasOneLeader && history?.rollback === undefined;
  const names = isTrusted ? findNonMembers(nodes, members, known) : known.map(({ name }) => name);
  return nodes.map(({ name }) => name).filter((name) => names.includes(name));
}

/** With `ha_storage`, raft chooses the leader while the data is elsewhere. */
function haOf({ storage, members, nodes, entry }: TopologySources): Topology["ha"] {
  if (members === undefined ? (storage ?? "raft") === "raft" : members.length > 0 || storage === "raft") return "raft";
  const haEnabled = nodes.find(({ status }) => status?.leader !== undefined)?.status?.leader?.haEnabled;
  return (haEnabled ?? (nodes.length > 1 || entry !== undefined)) ? "lock" : "none";
}

function topologyMembersOf(sources: TopologySources): readonly TopologyMember[] {
  const { nodes, members = [], isCurrent, progress, at } = sources;
  const listed =
    members.length > 0
      ? members.map((member) => ({ name: member.node ?? member.id, member }))
      : nodes.map(({ name }) => ({ name, member: undefined }));
  const waiting =
    findWaitingPods(
      sources,
      listed.map(({ name }) => name),
    )?.waiting ?? [];
  const { rollback } = sources.history ?? {};
  const stale = [...staleMembers(sources.history), ...(rollback?.staleNodes ?? [])];
  return listed.map(({ name, member }) => {
    const node = nodes.find((each) => each.name === name);
    // A node with old data must not come back, so no quorum counts on it.
    if (stale.includes(name) && (rollback === undefined || seatState(node) !== "unsealed"))
      return { name, voter: member?.voter ?? true, state: "removed", health: "lost" };
    const state = waiting.includes(name) ? "waiting" : seatState(node);
    const own = { isUnsealed: node && state === "unsealed", progress: progress[name] };
    const health = isCurrent && member !== undefined ? evaluateMember(member, own, at) : (HEALTH[state] ?? "lost");
    return { name, voter: member?.voter ?? true, state, health };
  });
}

const HEALTH: Partial<Record<TopologyMember["state"], MemberHealth>> = { unsealed: "healthy", unreachable: "doubtful" };

function seatState(node: NodeView | undefined): TopologyMember["state"] {
  if (node === undefined) return "unreachable";
  if (node.membership === "stranger") return "foreign";
  if (node.contact === "closed") return "stopped";
  if (node.contact !== "answers") return node.followsRaft === true ? "unsealed" : "unreachable";
  return withoutRole(node.status.state);
}

function recoveryOf(members: readonly TopologyMember[], needed: number): Recovery {
  const suffices = (...states: readonly TopologyMember["state"][]): boolean =>
    members.filter(({ voter, state, health }) => voter && (health === "healthy" || states.includes(state))).length >=
    needed;
  if (suffices("unsealed")) return "none";
  if (suffices("unsealed", "sealed", "waiting")) return "unseal";
  return suffices("unsealed", "sealed", "waiting", "stopped", "unreachable") ? "start" : "rebuild";
}

type TallyInput = Pick<Topology, "ha"> & {
  readonly members: readonly Pick<TopologyMember, "name" | "voter" | "health">[];
};

export function tally({ ha, members }: TallyInput): QuorumTally {
  const voters = members.filter(({ voter }) => voter);
  const healthy = voters.filter(({ health }) => health === "healthy").length;
  const needed = ha === "raft" ? quorum(voters.length) : 1;
  return { voters: voters.length, healthy, needed, tolerance: healthy - needed };
}

/** The quorum counts that would apply while this node is sealed or restarting. */
export function tallyWithNodeDown({ ha, members }: TallyInput, name: string): QuorumTally {
  return tally({
    ha,
    members: members.map((member) => (member.name === name ? { ...member, health: "lost" } : member)),
  });
}

/** The quorum counts that would apply after this member has left raft. */
export function tallyAfterRemoval({ ha, members }: TallyInput, name: string | undefined): QuorumTally {
  return tally({ ha, members: members.filter((member) => member.name !== name) });
}

/** The names of the voters in one of these states. */
export function votersInState({ members }: Topology, ...states: readonly TopologyMember["state"][]): readonly string[] {
  return members.filter(({ voter, state }) => voter && states.includes(state)).map(({ name }) => name);
}

/** Whether these nodes can have a leader without the others. */
export function canElect({ members, needed }: Topology, names: readonly string[]): boolean {
  return members.filter(({ voter, name }) => voter && names.includes(name)).length >= needed;
}

/** "3 voters, 2 healthy", or "3 nodes on consul, 2 healthy". */
export function describeVoters({ ha, storage = "other storage", voters, healthy }: Topology): string {
  const plural = voters === 1 ? "" : "s";
  return `${voters} ${ha === "raft" ? `voter${plural}` : `node${plural} on ${storage}`}, ${healthy} healthy`;
}

/** Why `peers.json` is no remedy for this cluster now; undefined if it may be. */
export function objectToPeersJson(topology: Topology): string | undefined {
  const { ha, storage, entry, recovery } = topology;
  const sealed = votersInState(topology, "sealed");
  if (ha !== "raft")
    return `its data is in ${storage ?? "other"} storage and not in raft, so any one unsealed node can become active`;
  if (recovery === "unseal")
    return canElect(topology, votersInState(topology, "unsealed", "sealed", "unreachable"))
      ? `unsealing ${sealed.join(", ")} restores the quorum`
      : `the missing pods may only be waiting until ${sealed.join(", ")} is unsealed`;
  return entry?.hidesNodes === true ? "sealwatch has one address, and cannot ask the nodes behind it" : undefined;
}
