import type { Timestamp } from "../../lib/clock.ts";
import { findLeaderNamedBy, leadsSince, rankLeaders, type LeaderResponses } from "../../vocabulary/leadership.ts";
import type { Observation, NodeView } from "./observation.ts";

/**
 * Which node leads a cluster, and how we know. A cluster may have a leader even if we see none.
 * - `itself`: the node says that it is active. If two nodes say so, the one that became active later wins, because a
 *   leader that was cut off keeps claiming the role until it notices.
 * - `others`: the node does not respond to us, but other nodes name it as their leader. It certainly leads if a node
 *   in `hearing` receives its heartbeat, which only HashiCorp's standbys report. Otherwise it may still be taking over.
 * - `nobody`: enough nodes respond, and none of them leads or names a node that could be leading.
 * - `unknown`: too few nodes respond.
 */
export type LeaderStatus =
  | {
      readonly by: "itself";
      readonly node: string;
      readonly since: Timestamp | undefined;
      /** Other nodes that also claim to be active. */
      readonly rivals: readonly string[];
    }
  | {
      readonly by: "others";
      readonly node: string;
      readonly naming: readonly string[];
      readonly hearing: readonly string[];
      /**
       * Set if the leader does not respond to us directly, but does respond through a standby. `answers`: its API
       * refused a request without a token. `serves`: it also checked, audited and served a read.
       */
      readonly throughStandby?: "answers" | "serves";
    }
  | { readonly by: "nobody" }
  | { readonly by: "unknown" };

/** HashiCorp's standbys send the leader a heartbeat every 5 s. After two missed responses the leader may be dead. */
const MAX_HEARTBEAT_AGE_MS = 10_000;

/** Nodes of other clusters are ignored. */
export function findLeaderStatus(nodes: readonly NodeView[], entry?: Observation["entry"]): LeaderStatus {
  const own = nodes.filter(({ membership }) => membership !== "stranger");
  const [leader, ...others] = rankLeaders(own.map(leaderResponsesOf));
  const rivals = others.map(({ node }) => node.name);
  if (leader !== undefined) return { by: "itself", node: leader.node.name, since: leadsSince(leader), rivals };
  const forwarder = own.find(({ status }) => status?.leader?.forwards === true);
  if (forwarder !== undefined)
    return {
      by: "others",
      node: forwarder.status?.leader?.leaderAddress ?? "",
      naming: [forwarder.name],
      hearing: [forwarder.name],
    };
  return (
    findNamedLeader(own) ?? {
      by: entry?.hidesNodes !== true && isMajorityKnown(own) && !mayLeadSlowly(own) ? "nobody" : "unknown",
    }
  );
}

/** The leader's name, whether it reports the role itself or others name it. Undefined if no leader is known. */
export function leaderOf(lead: LeaderStatus): string | undefined {
  return "node" in lead ? lead.node : undefined;
}

/** True if a node certainly leads: it says so itself, or other nodes receive its heartbeat. */
export function hasConfirmedLeader(lead: LeaderStatus): lead is Extract<LeaderStatus, { readonly node: string }> {
  return lead.by === "itself" || (lead.by === "others" && lead.hearing.length > 0);
}

/**
 * True for a standby that names no leader although another node is active. Such a standby refuses every request that it
 * would have to forward.
 */
export function knowsNoLeader({ membership, status }: NodeView, lead: LeaderStatus): boolean {
  return (
    lead.by === "itself" && membership === "ours" && status?.state === "standby" && status.leader?.leaderAddress === ""
  );
}

export function viewOf(nodes: readonly NodeView[], name: string): NodeView | undefined {
  return nodes.find((node) => node.name === name);
}

/** The leader's cluster address, as each node reports it. Without raft, no other cluster address is known. */
export function advertisedLeaders(nodes: readonly NodeView[]): readonly { readonly address: string }[] {
  return nodes.map(({ status }) => ({ address: status?.leader?.leaderClusterAddress ?? "" }));
}

function leaderResponsesOf(node: NodeView): LeaderResponses {
  return { node, leader: node.status?.leader, health: node.status?.health, refusals: node.refusals };
}

/**
 * The leader that the standbys name. HashiCorp's standbys keep naming a dead leader, so a named node that is not
 * running does not count.
 */
function findNamedLeader(nodes: readonly NodeView[]): LeaderStatus | undefined {
  const claims = nodes.flatMap((node) => {
    const named = findLeaderNamedBy(leaderResponsesOf(node), nodes.map(leaderResponsesOf));
    return named === undefined ? [] : [{ by: node.name, named: named.name ?? named.address, hears: hearsLeader(node) }];
  });
  const hearing = claims.filter(({ hears: isHeard }) => isHeard);
  const [first] = hearing.length > 0 ? hearing : claims;
  if (first === undefined || claims.some(({ named, hears: isHeard }) => named !== first.named && isHeard))
    return undefined;
  const contact = viewOf(nodes, first.named)?.contact;
  if (contact === "answers" || (hearing.length === 0 && !mayLeadWithoutHeartbeat(contact, nodes))) return undefined;
  const naming = claims.filter(({ named }) => named === first.named).map(({ by }) => by);
  return { by: "others", node: first.named, naming, hearing: hearing.map(({ by }) => by) };
}

/**
 * Whether a named node could be leading although no standby reports its heartbeat. If only sealwatch could not reach
 * the leader, HashiCorp's standbys would report a heartbeat. OpenBao's standbys never do, so there it may still lead.
 */
function mayLeadWithoutHeartbeat(contact: NodeView["contact"] | undefined, nodes: readonly NodeView[]): boolean {
  if (contact === "unreached") return nodes.every(({ status }) => status?.health?.haConnectionHealthy === undefined);
  return contact === "silent" || contact === "refuses-us";
}

/**
 * Whether a standby has just reached the leader, as shown by a forwarded call or by the heartbeat that Vault reports.
 */
export function hearsLeader({ status }: NodeView): boolean {
  const { haConnectionHealthy, heartbeatAgeMs = 0 } = status?.health ?? {};
  return status?.leader?.forwards === true || (haConnectionHealthy === true && heartbeatAgeMs < MAX_HEARTBEAT_AGE_MS);
}

/**
 * True if there may be a leader that is only slow: `sys/leader` timed out on a node that may be active, and every
 * standby either timed out too or still reaches the leader.
 */
function mayLeadSlowly(nodes: readonly NodeView[]): boolean {
  const timedOut = ({ refusals }: NodeView): boolean =>
    refusals.some(({ path, reason }) => path === "sys/leader" && reason === "timeout");
  const standbys = nodes.filter(({ status }) => status?.state === "standby");
  const mayBeActive = nodes.some((node) => timedOut(node) && node.status?.state !== "standby");
  return mayBeActive && standbys.length > 0 && standbys.every((node) => timedOut(node) || hearsLeader(node));
}

/** Whether we know the role of most nodes. A node whose process is not running counts: it certainly does not lead. */
function isMajorityKnown(nodes: readonly NodeView[]): boolean {
  const known = nodes.filter(({ contact }) => contact === "answers" || contact === "closed").length;
  return known > nodes.length / 2;
}
