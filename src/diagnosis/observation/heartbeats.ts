import { isTimeout, toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { forwardedCall, sysHaStatus } from "../../vault/endpoints/health.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "./call-budget.ts";
import { findLeaderStatus, viewOf, type LeaderStatus } from "./leader-status.ts";
import type { Observation, NodeView } from "./observation.ts";
import type { Reads } from "./reads.ts";

/** A standby still reports a dead leader's heartbeat for some seconds, but a forwarded request fails at once. */
export async function reachesLeader(standby: VaultNode, call: CallOptions): Promise<boolean> {
  return await standby
    .read(forwardedCall, call)
    .catch((error: unknown) => !["standby", "no-leader"].includes(toFailure(error).reason));
}

/**
 * Whether the standby itself responds in time. If it does not, a forwarded request that times out says nothing about
 * the leader.
 */
export async function isResponsive(standby: VaultNode, call: CallOptions): Promise<boolean> {
  return await standby.health(call).then(
    () => true,
    (error: unknown) => !isTimeout(toFailure(error)),
  );
}

/** Finds the leader. A leader that refuses our connections counts only if a standby still reaches it. */
export async function withLeaderStatus(
  reads: Reads,
  observation: Observation,
): Promise<Observation & { readonly leaderStatus: LeaderStatus }> {
  const leaderStatus = findLeaderStatus(observation.nodes, observation.entry);
  if (leaderStatus.by !== "others") return { ...observation, leaderStatus };
  const contact = viewOf(observation.nodes, leaderStatus.node)?.contact;
  if (contact === "silent")
    return { ...observation, leaderStatus: await probeThroughStandbys(reads, observation, leaderStatus) };
  if (contact !== "closed" && contact !== "unreached") return { ...observation, leaderStatus };
  const check = async (view: NodeView): Promise<NodeView> => {
    if (view.contact !== "answers" || view.status.health === undefined || !leaderStatus.hearing.includes(view.name))
      return view;
    if (await reachesLeader(reads.cluster.node(view.name), callBudget(reads, 0.1))) return view;
    return { ...view, status: { ...view.status, health: { ...view.status.health, haConnectionHealthy: false } } };
  };
  const nodes = await Promise.all(observation.nodes.map(check));
  return { ...observation, nodes, leaderStatus: findLeaderStatus(nodes, observation.entry) };
}

type LeaderNamedByOthers = Extract<LeaderStatus, { readonly by: "others" }>;

/**
 * Probes the leader through its standbys. A leader without free file descriptors accepts no new connection, but still
 * serves the connections that its standbys have open.
 */
async function probeThroughStandbys(
  reads: Reads,
  { nodes }: Observation,
  lead: LeaderNamedByOthers,
): Promise<LeaderStatus> {
  const standbys = lead.naming.filter((name) => viewOf(nodes, name)?.membership === "ours");
  const probe = async (name: string): Promise<LeaderNamedByOthers["throughStandby"]> => {
    const standby = reads.cluster.node(name);
    const result = await probeThrough(reads, standby);
    return result === undefined || (await hasNewLeader(reads, standby, viewOf(nodes, name))) ? undefined : result;
  };
  const [results, responsive] = await Promise.all([
    Promise.all(standbys.map(probe)),
    Promise.all(standbys.map(async (name) => await isResponsive(reads.cluster.node(name), callBudget(reads, 0.1)))),
  ]);
  const serving = standbys.filter((_name, index) => results[index] === "serves");
  if (serving.length > 0) return { ...lead, hearing: serving, throughStandby: "serves" };
  if (results.includes("answers")) return { ...lead, throughStandby: "answers" };
  return standbys.length === 0 || responsive.includes(true) ? lead : { by: "unknown" };
}

/** OpenBao's standbys serve most reads themselves, but forward the two reads used here to the leader. */
async function probeThrough(reads: Reads, standby: VaultNode): Promise<LeaderNamedByOthers["throughStandby"]> {
  if (!(await standby.read(forwardedCall, callBudget(reads, 0.1)).catch(() => false))) return undefined;
  return await standby.read(sysHaStatus, callBudget(reads, 0.15)).then(
    () => "serves" as const,
    () => "answers" as const,
  );
}

/**
 * A frozen leader can be replaced while we wait for it. A response through a standby then comes from the new leader.
 */
async function hasNewLeader(reads: Reads, standby: VaultNode, before: NodeView | undefined): Promise<boolean> {
  const now = await standby.leader(callBudget(reads, 0.1)).catch(() => undefined);
  const named = before?.status?.leader;
  if (now === undefined || named === undefined) return false;
  // All nodes may share one `api_addr`, that of their load balancer.
  return now.leaderAddress !== named.leaderAddress || now.leaderClusterAddress !== named.leaderClusterAddress;
}
