import { toMembers, LAST_CONTACT_MS } from "../../diagnosis/facts/members.ts";
import type { Topology } from "../../diagnosis/observation/topology.ts";
import { FailureError } from "../../lib/failure.ts";
import { LIST_NODES } from "../../vocabulary/out-of-reach.ts";
import { matchRaftMembers, type ListedMember } from "../../vocabulary/raft.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { RaftServer } from "../../vault/endpoints/raft.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { refusedCall, nodeRead, unlessFailed } from "./calls.ts";
import { readNodeStates, type NodeReading } from "./nodes.ts";
import { readStorage, topologyFrom } from "./topology.ts";

export const RAFT_VIEW_POLICY = [
  { path: "sys/storage/raft/configuration", capabilities: ["read"] },
  { path: "sys/storage/raft/autopilot/state", capabilities: ["read"] },
] as const satisfies readonly PolicyRule[];

/** A raft member, with what autopilot and the node itself report. */
export type RaftMember = {
  readonly id: string;
  /** Name in the configuration, or the raft id of a member that is not configured. */
  readonly name: string;
  /** Host and cluster port, as raft knows it. */
  readonly address: string;
  readonly voter: boolean;
  /** According to raft's configuration or autopilot, or because it is the active node. */
  readonly leader: boolean;
  /** Undefined if autopilot has not heard of the member since this leader took over. */
  readonly autopilotHealthy: boolean | undefined;
  /**
   * The leader heard from it in the last 10 s, or took over too recently to know. A new leader calls every member
   * unhealthy until it hears from it, and counts the time without contact from its own start.
   */
  readonly heardLately: boolean;
  /** From the node's own health; undefined if it is not configured. */
  readonly state: NodeReading["state"] | undefined;
  /** From the topology: a doubtful member does not count as healthy. */
  readonly healthy: boolean;
};

/** The cluster's members as its active node sees them at one moment. */
export type RaftView = {
  readonly topology: Topology;
  readonly active: VaultNode;
  /** Empty without raft. */
  readonly members: readonly RaftMember[];
  /** One for every configured node, member or not. */
  readonly readings: readonly NodeReading[];
  /** Configured nodes that may or may not be members: they match no member, and some member matches no node. */
  readonly unmatched: readonly VaultNode[];
  /** Undefined if the node is certainly not a member. Throws `refused` if that is unclear. */
  readonly memberOf: (node: VaultNode) => RaftMember | undefined;
};

/**
 * Reads raft's configuration and autopilot's state from the active node, and every configured node's health, in
 * parallel. Throws `refused` if the active node matches no member, because then matching cannot be trusted for any
 * node.
 */
export async function readRaftView(context: ActionContext, active: VaultNode): Promise<RaftView> {
  const [reported, autopilot, readings] = await Promise.all([
    orWithoutRaft(context, active, async () => await active.raftConfiguration(nodeRead(context))),
    orWithoutRaft(context, active, async () => await active.autopilotState(nodeRead(context))),
    readNodeStates(context),
  ]);
  if (reported === undefined || autopilot === undefined) {
    const topology = await topologyFrom(context, readings, {
      storage: await readStorage(context, readings),
      members: [],
      isCurrent: true,
    });
    return { topology, active, members: [], readings, unmatched: [], memberOf: () => undefined };
  }
  const { servers } = reported;
  const find = (node: VaultNode): RaftServer | undefined => findMember(context, { active, servers }, node);
  const listed = toMembers(context, servers, autopilot);
  const topology = await topologyFrom(context, readings, { storage: "raft", members: listed, isCurrent: true });
  const isWayToLeader = topology.entry?.hidesNodes === true;
  if (!isWayToLeader) find(active);
  const members = listed.map(({ id, node, address, voter, leader, healthy, lastContactMs = Infinity }, index) => ({
    id,
    name: node ?? id,
    address,
    voter,
    leader: leader || autopilot.leader === id || (!isWayToLeader && active.name === node),
    autopilotHealthy: healthy,
    heardLately: lastContactMs < LAST_CONTACT_MS,
    state: readings.find((reading) => reading.node.name === node)?.state,
    healthy: topology.members[index]?.health === "healthy",
  }));
  const withoutMember = context.cluster.nodes.filter(({ name }) => listed.every(({ node }) => node !== name));
  return {
    topology,
    active,
    members,
    readings,
    unmatched: listed.some(({ node }) => node === undefined) ? withoutMember : [],
    memberOf: (node) => members.find(({ id }) => id === find(node)?.nodeId),
  };
}

/**
 * Returns undefined if the cluster does not use raft: the path is not found, and the seal status names another storage
 * type.
 */
export async function orWithoutRaft<T>(
  context: ActionContext,
  active: VaultNode,
  read: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError) || error.reason !== "not-found") throw error;
    const { storageType } = await active.sealStatus(nodeRead(context));
    if (storageType === "raft" || storageType === "") throw error;
    return undefined;
  }
}

/**
 * How many raft entries each node is behind the leader, by name; undefined if either does not report its index. Reads
 * the leader's index first, so that the others have had the chance to apply it.
 */
export async function readLags(
  context: ActionContext,
  active: VaultNode,
  nodes: readonly VaultNode[],
): Promise<ReadonlyMap<string, number | undefined>> {
  const { raftCommittedIndex: committed } = await active.leader(nodeRead(context));
  const lags = nodes.map(async (node) => {
    const applied = (await unlessFailed(context, async () => await node.leader(nodeRead(context))))?.raftAppliedIndex;
    return [node.name, committed === undefined || applied === undefined ? undefined : committed - applied] as const;
  });
  return new Map(await Promise.all(lags));
}

/** Members that are certainly not configured nodes. Empty while any configured node is unmatched. */
export function unconfiguredMembers({ members, unmatched }: RaftView): readonly RaftMember[] {
  return unmatched.length > 0 ? [] : members.filter(({ state }) => state === undefined);
}

type Listing<M extends ListedMember> = { readonly active: VaultNode; readonly servers: readonly M[] };

/**
 * Finds a configured node among raft's members. Undefined only if it is certainly not one, that is, every member
 * matches another configured node. Otherwise throws `refused`: the node may be a member under an id that is not
 * configured.
 */
function findMember<M extends ListedMember>(
  { cluster }: Pick<ActionContext, "cluster">,
  { active, servers }: Listing<M>,
  node: VaultNode,
): M | undefined {
  const entry = cluster.oneAddress?.entry();
  if (entry?.kind === "balancer" && entry.name === node.name)
    throw refusedCall(
      `cannot treat ${node.name} as a node of ${cluster.name}: it is not a node's own address; ${LIST_NODES}`,
    );
  const { pairs, unmatched } = matchRaftMembers(cluster.nodes, servers);
  const memberOf = (name: string) => pairs.find((each) => each.node.name === name)?.member;
  // The active node is certainly a member. If it is not found, matching does not work for this cluster.
  if (memberOf(active.name) === undefined) throw cannotMatch(cluster.name, active, servers);
  const member = memberOf(node.name);
  if (member === undefined && unmatched.length > 0) throw cannotMatch(cluster.name, node, servers);
  return member;
}

function cannotMatch(
  cluster: string,
  node: Pick<VaultNode, "name" | "raftNodeId">,
  servers: readonly ListedMember[],
): FailureError {
  const known = servers.map(({ nodeId, address }) => `"${nodeId}" at ${address}`).join(", ");
  return new FailureError({
    reason: "refused",
    retryable: false,
    message:
      `cannot match ${node.name} to a member of raft on ${cluster}: raftNodeId is not configured, or "${node.raftNodeId}" is wrong; ` +
      `raft knows: ${known === "" ? "nobody" : known}; set clusters[].nodes[].raftNodeId`,
  });
}

/**
 * Finds a member by the name of a configured node, or else by raft id. An id is accepted only if no configured node
 * could be that member, because a configured node must be queried before it is removed.
 */
export function findMemberNamed<M extends ListedMember>(
  context: Pick<ActionContext, "cluster">,
  listing: Listing<M>,
  name: string,
): M | undefined {
  const { cluster } = context;
  const node = cluster.nodes.find((each) => each.name === name);
  if (node !== undefined) return findMember(context, listing, node);
  for (const each of cluster.nodes) findMember(context, listing, each);
  const { unmatched } = matchRaftMembers(cluster.nodes, listing.servers);
  const member = unmatched.find(({ nodeId }) => nodeId === name);
  // A node that discovery has lost may still be a member, under an id that differs from its name.
  if (member === undefined && unmatched.length > 0 && cluster.discovery !== undefined)
    throw cannotMatch(cluster.name, { name, raftNodeId: name }, listing.servers);
  return member;
}

/** Maps each raft id to the name of its configured node, or to itself if it matches none. */
export function memberNames(
  { cluster }: Pick<ActionContext, "cluster">,
  members: readonly ListedMember[],
): ReadonlyMap<string, string> {
  const { pairs } = matchRaftMembers(cluster.nodes, members);
  const names = pairs.map(({ node, member }) => [member.nodeId, node.name] as const);
  return new Map([...members.map(({ nodeId }) => [nodeId, nodeId] as const), ...names]);
}

export const MEMBERS_POLICY = [
  { path: "sys/storage/raft/configuration", capabilities: ["read"] },
] as const satisfies readonly PolicyRule[];
