import type { Failure } from "../lib/failure.ts";

/** The cluster id that a node reports. A sealed node reports none, and a listener may hide it. */
export type ClusterClaim = string | undefined;

/** A cluster's id as it is known before its nodes are queried. `isPinned` means that the configuration sets it. */
export type KnownId = { readonly clusterId: string; readonly isPinned?: boolean };

/**
 * Decides which cluster id is the right one, so that a node of another cluster at a configured address is noticed.
 * `claims` has one entry per node.
 * - An id in the configuration always wins.
 * - A remembered id wins unless more than half of all nodes agree on another; then the cluster itself has changed.
 * - Otherwise it is the id of more than half of the nodes that report one. Without such a majority it is undefined, and
 *   no node counts as foreign.
 */
export function ourClusterId(known: () => KnownId | undefined, claims: readonly ClusterClaim[]): string | undefined {
  const before = knownId(known);
  if (before?.isPinned === true) return before.clusterId;
  if (before !== undefined) return agreedId(claims) ?? before.clusterId;
  const named = claims.filter(isNamed);
  return majorityId(named, named.length);
}

/**
 * The remembered id, if the cluster has a different one now: after a restore of another cluster's snapshot, or a new
 * initialisation.
 */
export function formerClusterId(known: () => KnownId | undefined, claims: readonly ClusterClaim[]): string | undefined {
  const before = knownId(known)?.clusterId;
  return before !== undefined && ourClusterId(known, claims) !== before ? before : undefined;
}

/** Whether a node with this claim belongs to another cluster. */
export function isForeignId(claim: ClusterClaim, ours: string | undefined): claim is string {
  return ours !== undefined && claim !== undefined && claim !== "" && claim !== ours;
}

/** Whether the nodes report several cluster ids and none is known to be right. Then NO node may be sent a token. */
export function isDisputed(claims: readonly ClusterClaim[], ours: string | undefined): boolean {
  return ours === undefined && new Set(claims.filter(isNamed)).size > 1;
}

export function foreignNodeFailure(
  cluster: string,
  { name, address }: { readonly name: string; readonly address: string },
  { claim, ours }: { readonly claim: string; readonly ours: string | undefined },
): Failure {
  const what = `cannot count ${name} (${address}) as a node of ${cluster}`;
  const why = `it says cluster id ${claim}, but ${cluster} is ${ours}`;
  return { reason: "wrong-cluster", retryable: false, message: `${what}: ${why}; ${OTHER_CLUSTER_ADVICE}` };
}

type NodeClaim = {
  readonly node: { readonly name: string };
  readonly health: { readonly clusterId: ClusterClaim } | undefined;
};

/**
 * The advice refers to `status`, because only the diagnosis knows whether a node of another cluster is a mistake or the
 * temporary cluster of a restore.
 */
export const OTHER_CLUSTER_ADVICE = "first fix the problem that sealwatch status names";

export function disputeFailure(cluster: string, nodes: readonly NodeClaim[]): Failure {
  const reported = nodes.flatMap(({ node, health }) =>
    isNamed(health?.clusterId) ? [`${node.name}: ${health.clusterId}`] : [],
  );
  const why = `its nodes name several cluster ids (${reported.join(", ")}), and none is known to be this cluster's`;
  const message = `cannot identify the leader of ${cluster}: ${why}; set clusterId to the right one`;
  return { reason: "wrong-cluster", retryable: false, message };
}

/** An unreadable store counts as "nothing remembered", so that the nodes' own responses can still be shown. */
function knownId(known: () => KnownId | undefined): KnownId | undefined {
  try {
    return known();
  } catch {
    return undefined;
  }
}

/** A single node is never enough to replace a remembered id. */
function agreedId(claims: readonly ClusterClaim[]): string | undefined {
  return claims.length > 1 ? majorityId(claims.filter(isNamed), claims.length) : undefined;
}

function majorityId(named: readonly string[], all: number): string | undefined {
  return named.find((id) => named.filter((other) => other === id).length > all / 2);
}

function isNamed(claim: ClusterClaim): claim is string {
  return claim !== undefined && claim !== "";
}
