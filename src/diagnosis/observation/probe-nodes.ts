import { stopwatch, type Clock, type Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure, type Failure, type Obstacle } from "../../lib/failure.ts";
import type { CallOptions, ListenerProbe } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { SysHealth, SysLeader } from "../../vault/endpoints/health.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget, type Deadline } from "./call-budget.ts";
import type { NodeState } from "./node-state.ts";

/** The values of the `state` label in metrics. Dashboards and alerts rely on exactly these. */
export const NODE_STATES = [
  "active",
  "standby",
  "sealed",
  "uninitialized",
  "unsealed",
  "unreachable",
] as const satisfies readonly NodeState[];

/** A request to a node that failed, with the reason. */
export type FailedRequest = Failure & {
  readonly path: "sys/health" | "sys/seal-status" | "sys/leader";
  /** What kept sealwatch from reaching the node, if the node itself may be fine. */
  readonly obstacle: Obstacle | undefined;
  readonly internalError?: string | undefined;
};

/** The result of probing one node without a token. A response is undefined if its request failed. */
export type NodeProbe = {
  readonly node: VaultNode;
  readonly state: (typeof NODE_STATES)[number];
  readonly health: SysHealth | undefined;
  readonly seal: SysSealStatus | undefined;
  readonly leader: SysLeader | undefined;
  /** Undefined for a node of another cluster. */
  readonly listener: ListenerProbe | undefined;
  /** When the probe began. Of two concurrent scrapes, the one that ends later may hold the older response. */
  readonly requestedAt: Timestamp;
  /** How long `sys/health` took, in milliseconds. */
  readonly healthMs: number | undefined;
  /** How long `sys/leader` took, even if it failed. */
  readonly leaderMs?: number | undefined;
  /** The offset of the node's clock from ours. It is rounded towards 0, because the node reports whole seconds. */
  readonly clockSkewSeconds: number | undefined;
  /** Why `sys/health` failed, or `wrong-cluster` if the node belongs to another cluster and its responses are ignored. */
  readonly failure: Failure | undefined;
  readonly refusals: readonly FailedRequest[];
};

export type ProbeOptions = Deadline & {
  readonly cluster: VaultCluster;
  readonly clock: Clock;
} & Partial<SharedReads>; // default: each node is queried

/**
 * The share of the scrape's time that a probe may take. After a frozen node has timed out, two fifths remain for later
 * reads, plus a moment to record which calls hung.
 */
const DEADLINE_SHARE = 0.55;

/** Queries each node for `sys/leader` and `sys/health` once per scrape, however many callers need the response. */
export type SharedReads = {
  readonly leaderOf: (node: VaultNode) => Promise<SysLeader>;
  readonly healthOf: (node: VaultNode) => Promise<SysHealth>;
};

export function createSharedReads(deadline: Deadline): SharedReads {
  return {
    leaderOf: oncePerNode(async (node) => await node.leader(callBudget(deadline, DEADLINE_SHARE))),
    healthOf: oncePerNode(async (node) => await node.health(callBudget(deadline, DEADLINE_SHARE))),
  };
}

function oncePerNode<T>(fetchFrom: (node: VaultNode) => Promise<T>): (node: VaultNode) => Promise<T> {
  const reads = new Map<VaultNode, Promise<T>>();
  return async (node) => await reads.getOrInsertComputed(node, () => fetchFrom(node));
}

/**
 * Queries all nodes in parallel for `sys/health`, `sys/seal-status`, `sys/leader` and their certificate. Needs no
 * token, and never throws.
 */
export async function probeNodes(options: ProbeOptions): Promise<readonly NodeProbe[]> {
  const probeOptions = { ...options, call: callBudget(options, DEADLINE_SHARE) };
  return Promise.all(options.cluster.nodes.map((node) => probeNode(node, probeOptions)));
}

/**
 * Probes the load balancers as if they were nodes: the client address, and the configured address once the nodes behind
 * that address have been discovered.
 */
export async function probeBalancers(options: ProbeOptions): Promise<readonly NodeProbe[]> {
  const probeOptions = { ...options, call: callBudget(options, DEADLINE_SHARE) };
  return await Promise.all(balancersOf(options.cluster).map(async (node) => await probeNode(node, probeOptions)));
}

export function balancersOf(cluster: VaultCluster): readonly VaultNode[] {
  const entry = cluster.oneAddress?.entry();
  const found = entry?.kind === "balancer" && !entry.hidesNodes ? [cluster.node(entry.name)] : [];
  const named = cluster.clients?.address;
  return named === undefined || found.some(({ address }) => address === named.address) ? found : [...found, named];
}

export type ProbeKind = FailedRequest["path"] | "listener";

/** Without `only`, all probes are made. */
type NodeProbeOptions = {
  readonly clock: Clock;
  readonly call: CallOptions;
  readonly only?: readonly ProbeKind[];
} & Partial<SharedReads>;

/** Sends the requests in parallel. Never throws. */
export async function probeNode(
  node: VaultNode,
  { clock, call, only, healthOf, leaderOf }: NodeProbeOptions,
): Promise<NodeProbe> {
  const requestedAt = clock.now();
  const elapsed = stopwatch(clock);
  const readIfWanted = async <T>(kind: ProbeKind, read: () => Promise<T>): Promise<T | undefined> =>
    only === undefined || only.includes(kind) ? await read() : undefined;
  let leaderMs: number | undefined;
  const [healthResult, sealResult, leaderResult, listenerResult] = await Promise.allSettled([
    readIfWanted("sys/health", async () => ({
      response: await (healthOf?.(node) ?? node.health(call)),
      receivedAt: clock.now(),
      tookMs: elapsed(),
    })),
    readIfWanted("sys/seal-status", async () => await node.sealStatus(call)),
    readIfWanted("sys/leader", async () => await (leaderOf?.(node) ?? node.leader(call))).finally(
      () => (leaderMs = elapsed()),
    ),
    readIfWanted("listener", async () => await node.probeListener(call)),
  ]);
  const timed = valueOf(healthResult);
  const responses = { health: timed?.response, seal: valueOf(sealResult), leader: valueOf(leaderResult) };
  return {
    node,
    state: nodeState(responses),
    ...responses,
    listener: valueOf(listenerResult),
    requestedAt,
    healthMs: timed?.tookMs,
    leaderMs,
    clockSkewSeconds: timed && clockSkew(timed.response.serverTimeSeconds, requestedAt, timed.receivedAt),
    failure: healthResult.status === "rejected" ? toFailure(healthResult.reason) : undefined,
    refusals: [
      ...failedRequestOf("sys/health", healthResult),
      ...failedRequestOf("sys/seal-status", sealResult),
      ...failedRequestOf("sys/leader", leaderResult),
    ],
  };
}

function failedRequestOf(path: FailedRequest["path"], result: PromiseSettledResult<unknown>): readonly FailedRequest[] {
  if (result.status === "fulfilled") return [];
  const { obstacle, internalError } = result.reason instanceof FailureError ? result.reason : {};
  return [{ path, ...toFailure(result.reason), obstacle, internalError }];
}

function valueOf<T>(result: PromiseSettledResult<T>): T | undefined {
  return result.status === "fulfilled" ? result.value : undefined;
}

/** Derives the state from whichever responses arrived. */
function nodeState({ health, seal, leader }: Pick<NodeProbe, "health" | "seal" | "leader">): NodeProbe["state"] {
  const reported = seal ?? health;
  if (reported === undefined) return "unreachable";
  if (!reported.initialized) return "uninitialized";
  if (reported.sealed) return "sealed";
  // A node that was just sealed still calls itself a standby in sys/health, so trust that only if it is unsealed.
  if (health !== undefined && !health.sealed) return health.standby ? "standby" : "active";
  if (leader !== undefined) return leader.isSelf ? "active" : "standby";
  return "unsealed";
}

function clockSkew(serverSeconds: number, sentAt: Timestamp, receivedAt: Timestamp): number {
  const earliest = Math.floor(sentAt / 1000);
  const latest = Math.floor(receivedAt / 1000);
  if (serverSeconds < earliest) return serverSeconds - earliest;
  return Math.max(0, serverSeconds - latest);
}
