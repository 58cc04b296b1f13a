import { disputeFailure, isDisputed, isForeignId, ourClusterId, foreignNodeFailure } from "../vocabulary/cluster-id.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { claimsLeadership, routesToLeader, type LeaderResponses } from "../vocabulary/leadership.ts";
import { setLimit } from "../lib/running-time.ts";
import type { ActiveNodeOptions, VaultCluster } from "./cluster.ts";
import type { SysHealth, SysLeader } from "./endpoints/health.ts";
import type { VaultNode } from "./node.ts";

/** How long to wait for the other nodes after one has claimed the lead: a hung node must not delay every search. */
const GRACE_MS = 500;

type NodeReport = {
  readonly node: VaultNode;
  readonly leader: SysLeader | undefined;
  /** Why there is no `leader`. */
  readonly refusals: LeaderResponses["refusals"];
  readonly health: SysHealth | undefined;
};

type FindOptions = ActiveNodeOptions &
  Partial<Pick<VaultCluster, "knownIdentity">> & { readonly asLeader?: ((node: VaultNode) => VaultNode) | undefined };

/**
 * Queries every node for `sys/leader`, and returns the node that says it is active. If two nodes do, the one that
 * became active later wins, because a leader that was cut off keeps claiming the lead until it notices. If a rate limit
 * refuses `sys/leader`, `sys/health` decides. Nodes with another cluster's id are left out.
 *
 * Throws `no-leader`, with what each node said, if no node is active. It also does so if a server without high
 * availability is not the only one serving. Throws `wrong-cluster` if only another cluster's node leads, or if nothing
 * shows which of several clusters is ours. Throws `aborted` or `timeout` if the caller's signal ended first.
 */
export async function findActiveNode(
  cluster: string,
  nodes: readonly VaultNode[],
  options: FindOptions = {},
): Promise<VaultNode> {
  const { knownIdentity = () => undefined, asLeader, ...queryOptions } = options;
  const reports = await queryAllNodes(nodes, queryOptions, (claim) =>
    isForeignId(claim, ourClusterId(knownIdentity, [])),
  );
  const ids = reports.map(({ health }) => health?.clusterId);
  const ours = ourClusterId(knownIdentity, ids);
  const leading = routesToLeader(reports);
  const claims = leading.filter(({ health }) => !isForeignId(health?.clusterId, ours));
  const [latest] = claims;
  const alone = claims.filter(({ leader }) => leader?.haEnabled === false).map(({ node }) => node.name);
  if (claims.length > 1 && alone.length > 0) throw severalClusters(cluster, alone);
  if (latest !== undefined && isDisputed(ids, ours)) throw new FailureError(disputeFailure(cluster, reports));
  if (latest !== undefined) return nodeToCall(latest, asLeader);
  if (options.signal?.aborted === true) throw abortFailure(cluster, options.signal);
  const [foreignLeader] = leading;
  if (foreignLeader?.health?.clusterId !== undefined)
    throw new FailureError(
      foreignNodeFailure(cluster, foreignLeader.node, { claim: foreignLeader.health.clusterId, ours }),
    );
  throw new FailureError({
    reason: "no-leader",
    subreason: "no-active-node",
    retryable: true,
    message:
      `cannot find the active node of ${cluster}: none says it is active (${reports.map(describe).join(", ")}); ` +
      `first fix the problem that sealwatch status names`,
  });
}

function nodeToCall(report: NodeReport, asLeader: FindOptions["asLeader"]): VaultNode {
  return claimsLeadership(report) || asLeader === undefined ? report.node : asLeader(report.node);
}

async function queryAllNodes(
  nodes: readonly VaultNode[],
  options: ActiveNodeOptions,
  isForeign: (claim: string | undefined) => boolean,
): Promise<readonly NodeReport[]> {
  const enough = new AbortController();
  const signal = options.signal === undefined ? enough.signal : AbortSignal.any([options.signal, enough.signal]);
  let cancelGrace: (() => void) | undefined;
  const reports = await Promise.all(
    nodes.map(async (node) => {
      const report = await queryNode(node, { ...options, signal });
      if (claimsLeadership(report) && !isForeign(report.health?.clusterId))
        cancelGrace ??= setLimit(GRACE_MS, () => enough.abort());
      return report;
    }),
  );
  cancelGrace?.();
  return reports;
}

async function queryNode(node: VaultNode, { leaderOf, healthOf, ...options }: ActiveNodeOptions): Promise<NodeReport> {
  const [leader, health] = await Promise.allSettled([
    leaderOf === undefined ? node.leader(options) : leaderOf(node),
    healthOf === undefined ? node.health(options) : healthOf(node),
  ]);
  return {
    node,
    ...(leader.status === "fulfilled"
      ? { leader: leader.value, refusals: [] }
      : { leader: undefined, refusals: [{ path: "sys/leader", ...toFailure(leader.reason) }] }),
    health: health.status === "fulfilled" ? health.value : undefined,
  };
}

function describe({ node, leader, refusals }: NodeReport): string {
  if (leader === undefined) return `${node.name}: ${refusals[0]?.reason}`;
  const { leaderAddress } = leader;
  // A standby keeps naming a dead leader, so this address is only reported and never called.
  return `${node.name}: standby, ${leaderAddress === "" ? "knows of no leader" : `names ${leaderAddress}`}`;
}

/** A server without high availability does not share its storage, so any other serving node is another cluster. */
function severalClusters(cluster: string, alone: readonly string[]): FailureError {
  return new FailureError({
    reason: "no-leader",
    retryable: false,
    message:
      `cannot find the active node of ${cluster}: several nodes serve, and ${alone.join(" and ")} without high availability, ` +
      `which is a cluster of its own; configure it as one`,
  });
}

function abortFailure(cluster: string, signal: AbortSignal): FailureError {
  const late = (signal.reason as Error | undefined)?.name === "TimeoutError";
  return new FailureError({
    reason: late ? "timeout" : "aborted",
    retryable: true,
    message: `cannot find the active node of ${cluster}: ${late ? "time ran out" : "the caller gave up"}; try again`,
  });
}
