import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { hostAndPort, matchRaftMembers } from "../../vocabulary/raft.ts";
import { sysHaStatus, type HaNode } from "../../vault/endpoints/health.ts";
import type { AutopilotState, RaftServer } from "../../vault/endpoints/raft.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import { FOLLOWER_LAG } from "../evaluation/limits.ts";
import type { NodeView } from "../observation/observation.ts";
import type { NodeProgress } from "./progress.ts";

/** A server in raft's configuration, alive or dead, as the leader lists it. */
export type Member = AutopilotReport & {
  readonly id: string;
  /** Its name in sealwatch's configuration; undefined if it matches no configured node. */
  readonly node: string | undefined;
  /** The host and cluster port at which the other members contact it. */
  readonly address: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** Its raft term, as autopilot reports it. Only the leader's is kept. */
  readonly term?: number | undefined;
};

/** Leaves time to find the leader and then query it once before the deadline. */
const DEADLINE_SHARE = 0.4;

/** Raft's members with their health. Empty if the cluster uses another storage. */
export const members = defineFact<readonly Member[]>({
  policy: [
    { path: "sys/storage/raft/configuration", capabilities: ["read"] },
    { path: "sys/storage/raft/autopilot/state", capabilities: ["read"] },
  ],
  read: async (reads) => {
    const active = await reads.active();
    try {
      return await readMembers(active, reads);
    } catch (error) {
      const storage = viewOf(reads.observation.nodes, active.name)?.status?.seal?.storageType ?? "raft";
      if (toFailure(error).reason === "not-found" && storage !== "raft" && storage !== "") return [];
      throw error;
    }
  },
});

async function readMembers(active: VaultNode, reads: FactReads): Promise<readonly Member[]> {
  const budget = callBudget(reads, DEADLINE_SHARE);
  const [{ servers }, autopilot] = await Promise.all([active.raftConfiguration(budget), active.autopilotState(budget)]);
  return toMembers(reads, servers, autopilot);
}

/** Gives raft's servers the names of the configured nodes. A load balancer matches no server. */
export function toMembers(
  { cluster }: Pick<FactReads, "cluster">,
  servers: readonly RaftServer[],
  autopilot?: AutopilotState,
): readonly Member[] {
  const entry = cluster.oneAddress?.entry();
  const { pairs } = matchRaftMembers(entry?.kind === "balancer" && entry.hidesNodes ? [] : cluster.nodes, servers);
  return servers.map((server) => ({
    id: server.nodeId,
    node: pairs.find(({ member }) => member === server)?.node.name,
    address: server.address,
    voter: server.voter,
    leader: server.leader,
    ...(autopilot?.leader === server.nodeId && {
      term: autopilot.servers.find(({ id }) => id === server.nodeId)?.lastTerm || undefined,
    }),
    ...(autopilot === undefined
      ? { healthy: undefined, lastContactMs: undefined }
      : autopilotReport(autopilot, server.nodeId)),
  }));
}

/**
 * Only a `healthy` member counts towards the failure tolerance that permits disruptive steps, and only a `lost` member
 * pages people. A `doubtful` member does neither: autopilot and the node disagree, as in the first seconds after the
 * node stops.
 */
export type MemberHealth = "healthy" | "doubtful" | "lost";

/** Autopilot's report on a member, up to 10 s late. */
export type AutopilotReport = {
  /** Undefined if autopilot has never heard of the member. */
  readonly healthy: boolean | undefined;
  /** A permanent non-voter, or the spare of a redundancy zone. */
  readonly staysNonVoter?: true;
  /** Time since the leader last heard from the member. */
  readonly lastContactMs: number | undefined;
  /** Set if lagging behind is the only reason why autopilot calls the member unhealthy. */
  readonly lag?: { readonly index: number; readonly leaderIndex: number } | undefined;
};

/** The node's own report. Both are undefined for a member that is not a configured node. */
type NodeSelfReport = { readonly isUnsealed?: boolean | undefined; readonly progress: NodeProgress | undefined };

/** Autopilot's default for `last_contact_threshold`. */
export const LAST_CONTACT_MS = 10_000;

/**
 * The longest time without contact from a live standby, with a margin. A standby reports every 5 s, and autopilot
 * checks every 10 s.
 */
const MAX_NO_CONTACT_MS = 30_000;

/** A standby applies a write a moment after the leader, and two polls may both fall into that moment. */
const STALLED_MS = 5000;

export function autopilotReport({ servers, leader: leaderId }: AutopilotState, id: string): AutopilotReport {
  const [member, leader] = [id, leaderId].map((wanted) => servers.find((server) => server.id === wanted));
  const role = ["voter", "zone-voter", "", undefined].includes(member?.nodeType)
    ? {}
    : { staysNonVoter: true as const };
  const report = { healthy: member?.healthy, lastContactMs: member?.lastContactMs, ...role };
  if (member === undefined || leader === undefined || member.healthy) return report;
  const isHeard = (member.lastContactMs ?? Infinity) < LAST_CONTACT_MS && member.lastTerm === leader.lastTerm;
  return isHeard ? { ...report, lag: { index: member.lastIndex, leaderIndex: leader.lastIndex } } : report;
}

/** Combines autopilot's report with the node's own status, which is newer. */
export function evaluateMember(
  report: AutopilotReport,
  { isUnsealed, progress }: NodeSelfReport,
  at: Timestamp,
): MemberHealth {
  // Under many writes every standby seems to lag. A standby that is not configured has no report of its own to disprove
  // that.
  if (isUnsealed === undefined && progress === undefined && seemsToLag(report)) return "doubtful";
  if (isLost(report, progress, at)) return "lost";
  return isUnsealed !== false && (report.healthy === true || hasCaughtUp(report, progress)) ? "healthy" : "doubtful";
}

function seemsToLag({ lag }: AutopilotReport): boolean {
  return lag !== undefined && lag.leaderIndex - lag.index > FOLLOWER_LAG.alert;
}

/**
 * Autopilot calls every member that it hears from healthy, even a member that gets no data. So the index is checked
 * too, although it proves nothing in a cluster without writes.
 */
function isLost(
  { healthy, lastContactMs = 0 }: AutopilotReport,
  own: NodeProgress | undefined,
  at: Timestamp,
): boolean {
  if (own === undefined) return healthy !== true;
  const { standsSince = at, movedAt = 0 } = own;
  const isUnheard = healthy === false && lastContactMs > MAX_NO_CONTACT_MS;
  return at - standsSince >= STALLED_MS || (isUnheard && at - movedAt > MAX_NO_CONTACT_MS);
}

/**
 * Autopilot compares the leader's index with a standby's from up to 5 s ago. Above 200 writes a second, every standby
 * therefore seems to lag.
 */
function hasCaughtUp({ lag }: AutopilotReport, own: NodeProgress | undefined): boolean {
  return (
    lag !== undefined && own !== undefined && own.index > lag.index && lag.leaderIndex - own.index <= FOLLOWER_LAG.alert
  );
}

/** The cluster address that each node reports for itself. */
type Addresses = {
  /** Host and port by node name. */
  readonly own: Readonly<Record<string, string>>;
  /** All addresses that the leader listed. This includes nodes that we reach at another address, and so cannot name. */
  readonly heard?: readonly string[];
  /** When `sys/ha-status` was last read. */
  readonly askedAt: Timestamp;
};

/** An address only changes with a restart, so it is cached for this long while it matches raft's configuration. */
const ADDRESS_CACHE_MS = 600_000;

/** The leader only lists nodes that it hears from, so addresses from earlier polls are kept. */
export const addresses = defineFact<Addresses>({
  policy: [
    { path: "sys/ha-status", capabilities: ["read"], isOptional: true },
    { path: "sys/storage/raft/configuration", capabilities: ["read"] },
  ],
  read: async (reads, before) => {
    const { nodes, at } = reads.observation;
    const active = await reads.active();
    const { servers } = await active.raftConfiguration(callBudget(reads, DEADLINE_SHARE));
    const last = before?.value;
    if (last !== undefined && at - last.askedAt < ADDRESS_CACHE_MS && areAddressesUnchanged(nodes, servers, last))
      return last;
    const haNodes = await active.read(sysHaStatus, callBudget(reads, DEADLINE_SHARE));
    const heard = haNodes.map(({ clusterAddress }) => hostAndPort(clusterAddress));
    return { heard, own: { ...last?.own, ...nameAddresses(nodes, haNodes) }, askedAt: at };
  },
});

function areAddressesUnchanged(
  nodes: readonly NodeView[],
  servers: readonly RaftServer[],
  { own, heard = [] }: Addresses,
): boolean {
  const { pairs } = matchRaftMembers(nodes, servers);
  return pairs.every(({ node, member }) =>
    (node.name in own ? [own[node.name]] : heard).includes(hostAndPort(member.address)),
  );
}

/** Matches nodes by their API address, or else by host: on Kubernetes a node reports its pod's address. */
export function nameAddresses(nodes: readonly NodeView[], haNodes: readonly HaNode[]): Addresses["own"] {
  const members = haNodes.map(({ apiAddress, clusterAddress }) => ({
    nodeId: nodes.find(({ address }) => hostAndPort(address) === hostAndPort(apiAddress))?.raftNodeId ?? "",
    address: hostAndPort(clusterAddress),
  }));
  return Object.fromEntries(
    matchRaftMembers(nodes, members).pairs.map(({ node, member }) => [node.name, member.address]),
  );
}
