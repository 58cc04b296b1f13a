import type { Timestamp } from "../../lib/clock.ts";
import { isVoter, nodeOf, participatesInRaft, type SimulatedClusterState, type NodeState } from "./state.ts";

/**
 * Brings a cluster up to date: records which nodes are in contact, deposes a leader that can no longer lead, and elects
 * a new one if a majority of the voters takes part. Call it before every response, and before and after every change.
 */
export function settle(state: SimulatedClusterState, now: Timestamp): void {
  updateLastContact(state, now);
  const electors = voters(state, now).filter((node) => participatesInRaft(state, node));
  const quorum = state.isStorageDown !== true && electors.length >= quorumOf(state, now);
  if (state.leader !== undefined && !(quorum && electors.includes(nodeOf(state, state.leader)))) loseLeader(state, now);
  if (state.leader === undefined && quorum && now - state.leaderlessSince >= state.settings.electionMs) {
    elect(state, electors, now);
  }
  if (state.leader !== undefined) replicate(state);
  updateFollowers(state, now);
}

/** Adds entries to the log, as a write does; the nodes that take part apply them at once. */
export function commit(state: SimulatedClusterState, entries: number): void {
  state.index += entries;
  replicate(state);
}

/** The leader does not stand for election for a while, but leads again if no other node can. */
export function stepDown(state: SimulatedClusterState, now: Timestamp): void {
  if (state.leader === undefined) return;
  nodeOf(state, state.leader).noCandidateUntil = now + state.settings.stepDownMs;
  loseLeader(state, now);
  settle(state, now);
}

/** Lets this node win a new election. A node that does not take part cannot win. */
export function electNode(state: SimulatedClusterState, node: NodeState, now: Timestamp): void {
  if (!participatesInRaft(state, node)) return;
  loseLeader(state, now);
  elect(state, [node], now);
}

/** How many voters a decision needs. */
export function quorumOf(state: SimulatedClusterState, now: Timestamp): number {
  if (state.settings.storage !== "raft") return 1;
  return Math.floor(state.members.filter((member) => isVoter(state, member, now)).length / 2) + 1;
}

function voters(state: SimulatedClusterState, now: Timestamp): NodeState[] {
  const ids = state.members.filter((member) => isVoter(state, member, now)).map(({ raftNodeId }) => raftNodeId);
  return state.nodes.filter((node) => ids.includes(node.raftNodeId));
}

function updateLastContact(state: SimulatedClusterState, now: Timestamp): void {
  for (const node of state.nodes) {
    if (!participatesInRaft(state, node)) continue;
    if (now - node.lastSeenAt > state.settings.deadAfterMs) node.healthySince = now;
    node.lastSeenAt = now;
  }
}

/** Without a leader, a restarted node counts the time without contact to its former leader from its own start. */
function updateFollowers(state: SimulatedClusterState, now: Timestamp): void {
  for (const node of state.nodes.filter((each) => participatesInRaft(state, each))) {
    const leader = state.leader ?? node.follows?.leader;
    const heardAt = state.leader === undefined ? (node.follows?.heardAt ?? now) : now;
    node.follows = leader === undefined || leader === node.name ? undefined : { leader, heardAt };
  }
}

function loseLeader(state: SimulatedClusterState, now: Timestamp): void {
  state.leader = undefined;
  state.leaderlessSince = now;
}

/** The node with the longest log wins, as in raft; of equals, the first. */
function elect(state: SimulatedClusterState, electors: readonly NodeState[], now: Timestamp): void {
  const [winner] = electors
    .filter((node) => node.noCandidateUntil <= now)
    .sort((left, right) => right.appliedIndex - left.appliedIndex);
  if (winner === undefined) return;
  state.leader = winner.name;
  state.activeSince = now;
  state.term += 1;
  commit(state, 2);
}

function replicate(state: SimulatedClusterState): void {
  for (const node of state.nodes) if (participatesInRaft(state, node)) node.appliedIndex = state.index;
}

type ShareResult = "progress" | "unsealed" | "wrong-keys" | "kms-unavailable";

export function unsealsItself(state: SimulatedClusterState): boolean {
  return state.settings.sealType !== "shamir";
}

/** Like `sys/seal`: the node stays sealed until shares are given or, with auto-unseal, until it is restarted. */
export function sealNode(node: NodeState): void {
  node.sealed = true;
  node.sealedByHand = true;
  if (node.follows !== undefined) node.follows = { ...node.follows, heardAt: undefined };
  forgetShares(node);
}

/** A node starts sealed, and unseals by itself if its KMS is available. */
export function startSealed(state: SimulatedClusterState, node: NodeState): void {
  node.sealed = true;
  node.sealedByHand = false;
  if (node.follows !== undefined) node.follows = { ...node.follows, heardAt: undefined };
  forgetShares(node);
  unsealWithKms(state, node);
}

/** A node that was sealed through the API does not call its KMS. */
export function unsealWithKms(state: SimulatedClusterState, node: NodeState): void {
  if (!unsealsItself(state) || !state.kmsAvailable) return;
  if (node.running && node.initialized && !node.sealedByHand && !node.removed) node.sealed = false;
}

/** A share given twice counts once. Wrong shares are noticed only when the threshold is reached. */
export function giveShare(state: SimulatedClusterState, node: NodeState, share: string): ShareResult {
  if (!node.sealed) return "unsealed";
  if (node.givenShares.size === 0) node.nonce = state.settings.newId();
  node.givenShares.add(share);
  if (node.givenShares.size < state.settings.threshold) return "progress";
  const right = [...node.givenShares].every((given) => state.settings.unsealKeys.includes(given));
  forgetShares(node);
  if (!right) return "wrong-keys";
  if (unsealsItself(state) && !state.kmsAvailable) return "kms-unavailable";
  node.sealed = false;
  node.sealedByHand = false;
  return "unsealed";
}

export function forgetShares(node: NodeState): void {
  node.givenShares.clear();
  node.nonce = "";
}

/** As on a real server, an unknown id changes nothing, and the quorum is not checked. */
export function removeMember(state: SimulatedClusterState, raftNodeId: string, now: Timestamp): void {
  if (!state.members.some((member) => member.raftNodeId === raftNodeId)) return;
  state.members = state.members.filter((member) => member.raftNodeId !== raftNodeId);
  commit(state, 1);
  const node = state.nodes.find((each) => each.raftNodeId === raftNodeId);
  if (node !== undefined) {
    node.removed = true;
    // Vault 1.19 and later seal a removed node. A removed OpenBao node keeps running, and reports itself as a standby.
    if (state.settings.product === "vault") node.sealed = true;
  }
  settle(state, now);
}

/** Like a recovery with `peers.json`: all members that it does not name are forgotten. */
export function recoverMembers(state: SimulatedClusterState, raftNodeIds: readonly string[], now: Timestamp): void {
  state.members = state.members.filter(({ raftNodeId }) => raftNodeIds.includes(raftNodeId));
  settle(state, now);
}

/** Adds an empty node to the cluster, sealed unless a KMS unseals it. Throws if it has data or there is no leader. */
export function joinMember(state: SimulatedClusterState, node: NodeState, now: Timestamp): void {
  settle(state, now);
  if (node.initialized) throw new Error(`${node.name} still has data: remove it first`);
  if (state.leader === undefined) throw new Error("there is no leader to join: restore the quorum first");
  const others = state.members.filter(({ raftNodeId }) => raftNodeId !== node.raftNodeId);
  state.members = [...others, { raftNodeId: node.raftNodeId, joinedAt: now }];
  node.removed = false;
  node.initialized = true;
  commit(state, 1);
  startSealed(state, node);
  settle(state, now);
}

/** Makes an empty node a cluster of its own, with a new identity. Throws if it has data. */
export function initializeAnew(state: SimulatedClusterState, node: NodeState, now: Timestamp): void {
  if (node.initialized) throw new Error(`${node.name} still has data: remove it first`);
  state.clusterId = state.settings.newId();
  state.members = [{ raftNodeId: node.raftNodeId, joinedAt: now - state.settings.stabilizationMs }];
  node.initialized = true;
  node.sealed = false;
  node.sealedByHand = false;
  settle(state, now);
}

/** The node keeps its members, takes the snapshot's identity, and is sealed with the snapshot's keys. */
export function restoreSnapshot(state: SimulatedClusterState, node: NodeState, from: "own" | "other"): void {
  state.clusterId = from === "own" ? state.settings.clusterId : state.settings.newId();
  sealNode(node);
}
