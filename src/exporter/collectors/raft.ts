import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import type { LastProgress } from "../../diagnosis/diagnosis.ts";
import type { Member } from "../../diagnosis/facts/members.ts";
import { toMembers } from "../../diagnosis/facts/members.ts";
import { progressAt } from "../../diagnosis/facts/progress.ts";
import { buildObservation } from "../../diagnosis/observation/observation.ts";
import { findTopology } from "../../diagnosis/observation/topology.ts";
import type { Topology } from "../../diagnosis/observation/topology.ts";
import { FailureError, type Failure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { AutopilotServer, AutopilotState } from "../../vault/endpoints/raft.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import type { VaultNode } from "../../vault/node.ts";
import {
  activeProbe,
  gauge,
  inSeconds,
  awaitOrNoteFailure,
  withSamples,
  withValue,
  type CollectContext,
  type Collector,
  type Family,
  type Sample,
} from "../collector.ts";

/** The share of the deadline for each call; finding the active node has taken some already. */
const DEADLINE_SHARE = 0.4;
const PEER = ["raft_node_id", "vault_node"];
const HEALTHY =
  "Health comes from autopilot, corrected by what a configured node says itself: it must be unsealed, and its index shows whether it keeps up.";

const voters = gauge("sealwatch_raft_voters", "Members that vote, dead ones included.");
const nonVoters = gauge("sealwatch_raft_non_voters", "Members that do not vote.");
const healthyVoters = gauge("sealwatch_raft_healthy_voters", `Members that vote and are healthy. ${HEALTHY}`);
const quorum = gauge("sealwatch_raft_quorum", "Healthy voters needed for any write: more than half of all voters.");
const margin = gauge(
  "sealwatch_raft_margin",
  `Healthy voters that can still be lost before the cluster stops: healthy voters minus quorum. ${HEALTHY}`,
);
const expectedMargin = gauge(
  "sealwatch_raft_expected_margin",
  "The failure tolerance of this many voters when all are healthy: 0 for one or two, 1 for three or four, 2 for five or six.",
);
const autopilotHealthy = gauge(
  "sealwatch_raft_autopilot_healthy",
  "1 if autopilot on the active node calls every server healthy, 0 if not. It notices a dead server only after 10 s.",
);
const failureTolerance = gauge(
  "sealwatch_raft_failure_tolerance",
  "Healthy voters that can still be lost, as autopilot on the active node counts them, up to 10 s late; sealwatch_raft_margin reacts sooner.",
);
const term = gauge(
  "sealwatch_raft_term",
  "Raft's term: one more after each election. As autopilot last saw the leader.",
);
const leaderInfo = gauge(
  "sealwatch_raft_leader_info",
  "1, with the member that is the leader, as autopilot sees it.",
  PEER,
);
const peerVoter = gauge("sealwatch_raft_peer_voter", "1 if the member votes, 0 if not.", PEER);
const peerAwaitsVote = gauge(
  "sealwatch_raft_peer_awaits_vote",
  "1 if the member has no vote and is meant to get one, 0 if it is meant to stay without: a permanent non-voter, or the spare of a redundancy zone. No sample for a voter.",
  PEER,
);
const peerHealthy = gauge("sealwatch_raft_peer_healthy", `1 if the member is healthy, 0 if not. ${HEALTHY}`, PEER);
const peerIndexLag = gauge(
  "sealwatch_raft_peer_index_lag",
  "Log entries that the member is behind the leader, exactly, as autopilot last saw it.",
  PEER,
);
const peerLastContact = gauge(
  "sealwatch_raft_peer_last_contact_seconds",
  "Time since the leader last heard from the member, as autopilot last saw it. No sample when it never did.",
  PEER,
);
const peerStableSince = gauge(
  "sealwatch_raft_peer_stable_timestamp_seconds",
  "Unix time since which the member's health, as autopilot sees it, has not changed. No sample when autopilot does not say.",
  PEER,
);
const peerStatus = gauge(
  "sealwatch_raft_peer_status_info",
  "1, with what autopilot says of the member: its role in raft (leader, voter, non-voter) and its liveness (alive, failed, left).",
  [...PEER, "raft_status", "node_status"],
);

/** A raft member with its role in the topology, and all that autopilot says about it. */
type Peer = { readonly member: Member; readonly autopilot: AutopilotServer | undefined; readonly isHealthy: boolean };

export function createRaftCollector(lastProgress?: LastProgress): Collector {
  return { ...DECLARATION, collect: async (context) => await collect(context, lastProgress) };
}

const DECLARATION: Omit<Collector, "collect"> = {
  name: "raft",
  help: "Members, quorum and failure tolerance of integrated storage, from the active node.",
  families: [
    voters,
    nonVoters,
    quorum,
    expectedMargin,
    peerVoter,
    healthyVoters,
    margin,
    autopilotHealthy,
    failureTolerance,
    term,
    leaderInfo,
    peerHealthy,
    peerIndexLag,
    peerLastContact,
    peerStableSince,
    peerStatus,
    peerAwaitsVote,
  ],
  policy: [
    { path: "sys/storage/raft/configuration", capabilities: ["read"] },
    { path: "sys/storage/raft/autopilot/state", capabilities: ["read"] },
  ],
};

async function collect(context: CollectContext, lastProgress: LastProgress | undefined): Promise<readonly Family[]> {
  const { node: active, seal } = await activeProbe(context);
  const hasRaft = seal === undefined || (await mayHaveRaft(active, seal, callBudget(context, DEADLINE_SHARE)));
  if (!hasRaft) return [];
  const [configuration, autopilot] = await Promise.all([
    active.raftConfiguration(callBudget(context, DEADLINE_SHARE)),
    // Without autopilot the members are still known, but not their health.
    awaitOrNoteFailure(context, active.autopilotState(callBudget(context, DEADLINE_SHARE))),
  ]);
  const members = toMembers(context, configuration.servers, autopilot);
  const topology = await readTopology(context, members, lastProgress);
  if (topology.entry === undefined && members.every(({ node }) => node !== active.name))
    context.note(unmatched(active, members));
  const peers = members.map((member, index) => ({
    member,
    autopilot: autopilot?.servers.find(({ id }) => id === member.id),
    isHealthy: topology.members[index]?.health === "healthy",
  }));
  return [
    ...memberFamilies(peers, topology),
    ...(autopilot === undefined ? [] : healthFamilies(peers, topology, autopilot)),
  ];
}

async function readTopology(
  { cluster, probes, clock }: CollectContext,
  members: readonly Member[],
  lastProgress: LastProgress | undefined,
): Promise<Topology> {
  const [found, last = {}] = await Promise.all([probes(), lastProgress?.(cluster.name)]);
  const observation = buildObservation(cluster, found, clock.now());
  const progress = Object.fromEntries(
    found.map(({ node, leader }) => [node.name, progressAt(last[node.name], leader?.raftAppliedIndex, observation.at)]),
  );
  return findTopology({ ...observation, storage: "raft", members, isCurrent: true, progress });
}

/**
 * With another storage, raft may still hold the HA lock (`ha_storage`). So the server is asked for raft's
 * configuration, a path that does not exist without raft.
 */
async function mayHaveRaft(node: VaultNode, { storageType }: SysSealStatus, budget: CallOptions): Promise<boolean> {
  if (storageType === "raft" || storageType === "") return true;
  try {
    await node.raftConfiguration(budget);
    return true;
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return false;
    throw error;
  }
}

/** The active node must be a member. If it matches none, other nodes may be unmatched too without anyone noticing. */
function unmatched(active: VaultNode, listed: readonly Member[]): Failure {
  const members = listed.map(({ id, address }) => `${id} at ${address}`).join(", ");
  const why = `neither its raftNodeId (${active.raftNodeId}) nor its host (${active.address}) is one of theirs (${members})`;
  const todo = "set raftNodeId of each node to the id that raft lists for it";
  const message = `cannot tell which member of raft ${active.name} is: ${why}; ${todo}`;
  return { reason: "not-found", retryable: false, message };
}

function memberFamilies(peers: readonly Peer[], { voters: count, needed }: Topology): readonly Family[] {
  return [
    withValue(voters, count),
    withValue(nonVoters, peers.length - count),
    withValue(quorum, needed),
    withValue(expectedMargin, count - needed),
    withSamples(
      peerVoter,
      perPeer(peers, (peer) => Number(peer.member.voter)),
    ),
  ];
}

function healthFamilies(
  peers: readonly Peer[],
  { healthy, tolerance }: Topology,
  autopilot: AutopilotState,
): readonly Family[] {
  const leader = peers.find(({ member }) => member.id === autopilot.leader);
  return [
    withValue(healthyVoters, healthy),
    withValue(margin, tolerance),
    withValue(autopilotHealthy, Number(autopilot.healthy)),
    withValue(failureTolerance, autopilot.failureTolerance),
    withValue(term, leader?.autopilot?.lastTerm),
    withSamples(leaderInfo, leader === undefined ? [] : [{ labels: labelsOf(leader), value: 1 }]),
    ...peerFamilies(peers, leader?.autopilot?.lastIndex),
  ];
}

function peerFamilies(peers: readonly Peer[], leaderIndex: number | undefined): readonly Family[] {
  return [
    withSamples(
      peerHealthy,
      perPeer(peers, (peer) => Number(peer.isHealthy)),
    ),
    withSamples(
      peerIndexLag,
      perPeer(peers, (peer) => indexLag(peer, leaderIndex)),
    ),
    withSamples(
      peerLastContact,
      perPeer(peers, ({ autopilot: seen }) => inSeconds(seen?.lastContactMs)),
    ),
    withSamples(
      peerStableSince,
      perPeer(peers, ({ autopilot: seen }) => seen?.stableSinceSeconds),
    ),
    withSamples(peerStatus, peers.flatMap(statusOf)),
    withSamples(peerAwaitsVote, perPeer(peers, awaitsVote)),
  ];
}

function awaitsVote(peer: Peer): number | undefined {
  if (peer.member.voter || peer.autopilot === undefined) return undefined;
  return Number(peer.member.staysNonVoter !== true);
}

function statusOf(peer: Peer): readonly Sample[] {
  const { autopilot } = peer;
  if (autopilot === undefined) return [];
  const statusLabels = { raft_status: autopilot.status, node_status: autopilot.nodeStatus };
  return [{ labels: { ...labelsOf(peer), ...statusLabels }, value: 1 }];
}

function perPeer(peers: readonly Peer[], read: (peer: Peer) => number | undefined): readonly Sample[] {
  return peers.flatMap((peer) => {
    const value = read(peer);
    return value === undefined ? [] : [{ labels: labelsOf(peer), value }];
  });
}

/** A member that is not configured gets an empty `vault_node`, which Prometheus treats as no label. */
function labelsOf({ member }: Peer): Readonly<Record<string, string>> {
  return { raft_node_id: member.id, vault_node: member.node ?? "" };
}

/** A follower's index may be more recent than the leader's own, but a follower is never really ahead. */
function indexLag({ autopilot }: Peer, leaderIndex: number | undefined): number | undefined {
  if (autopilot === undefined || leaderIndex === undefined) return undefined;
  return Math.max(0, leaderIndex - autopilot.lastIndex);
}
