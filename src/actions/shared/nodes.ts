import { withoutRole, type NodeState } from "../../diagnosis/observation/node-state.ts";
import {
  createMembershipResolver,
  viewNode,
  isLocalFailure,
  maskForeignNodes,
  type NodeView,
} from "../../diagnosis/observation/observation.ts";
import { probeNode, type NodeProbe, type ProbeKind } from "../../diagnosis/observation/probe-nodes.ts";
import { repeatIfStalled } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { findLeaderNamedBy, routesToLeader } from "../../vocabulary/leadership.ts";
import type { SysHealth } from "../../vault/endpoints/health.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, unauditedRead } from "./calls.ts";

/** A node's responses, and the diagnosis' interpretation of them. */
export type ObservedNode = NodeProbe & { readonly view: NodeView };

/**
 * Runs the diagnosis' probes in `only` on all nodes, without a token, and keeps the configured order. A node that does
 * not respond is a result; an abort is thrown. Without the `listener` probe, a hanging node and a stopped one are both
 * just `unreached`.
 */
async function observeNodes(context: ActionContext, only: readonly ProbeKind[]): Promise<readonly ObservedNode[]> {
  const { cluster } = context;
  const probes = await Promise.all(cluster.nodes.map(async (node) => await runProbe(context, node, only)));
  const membershipOf = createMembershipResolver(cluster, probes);
  return probes.map((probe) => ({ ...probe, view: viewNode(probe, membershipOf(probe)) }));
}

/** Like `observeNodes`, for one node. Without the other nodes, it cannot tell which cluster this node belongs to. */
export async function observeNode(
  context: ActionContext,
  node: VaultNode,
  only: readonly ProbeKind[],
): Promise<ObservedNode> {
  const probe = await runProbe(context, node, only);
  return { ...probe, view: viewNode(probe, "unsaid") };
}

async function runProbe(context: ActionContext, node: VaultNode, only: readonly ProbeKind[]): Promise<NodeProbe> {
  const probe = await probeNode(node, { clock: context.clock, call: unauditedRead(context), only });
  const [refusal] = probe.refusals;
  if (context.signal.aborted && refusal !== undefined) throw new FailureError(refusal);
  return probe;
}

/** A node's state, with the response or failure that it is based on. */
export type NodeReading = {
  readonly node: VaultNode;
  readonly view: NodeView;
  /**
   * The state according to `sys/health` alone. A stopped node is also `unreachable`, so that an approved value does not
   * change between the two.
   */
  readonly state: Exclude<NodeState, "active" | "standby" | "stopped" | "waiting" | "foreign">;
  readonly health: SysHealth | undefined;
  readonly failure: FailureError | undefined;
};

/** Reads `sys/health` (no token). A failure becomes a state; only an abort is thrown. */
export async function readNodeState(context: ActionContext, node: VaultNode): Promise<NodeReading> {
  return readingOf(await observeNode(context, node, ["sys/health"]));
}

/**
 * Reads all nodes in parallel, in the configured order. A node of another cluster is `unknown` with the reason
 * `wrong-cluster`: whatever its state, our cluster is one node short.
 */
export async function readNodeStates(context: ActionContext): Promise<readonly NodeReading[]> {
  const seen = await observeNodes(context, ["sys/health"]);
  const counted = maskForeignNodes(context.cluster, seen);
  return seen.map(readingOf).map((reading, index) => {
    const failure = counted[index]?.failure;
    return failure?.reason === "wrong-cluster"
      ? { ...reading, state: "unknown", failure: new FailureError(failure) }
      : reading;
  });
}

/**
 * Adds `sys/leader` to the view of a node whose `sys/health` failed with 500. OpenBao 2.7 fails like that while its
 * seal differs from the storage's, as in a seal migration. Only `sys/leader` then shows whether the node is sealed or
 * follows raft.
 */
export async function completeView(context: ActionContext, { node, view, failure }: NodeReading): Promise<NodeView> {
  if (failure?.reason !== "server-error") return view;
  const probe = await runProbe(context, node, ["sys/leader"]);
  return viewNode({ ...probe, refusals: [...view.refusals, ...probe.refusals] }, view.membership);
}

function readingOf({ node, health, view }: ObservedNode): NodeReading {
  if (view.contact === "answers")
    return { node, view, health, state: withoutRole(view.status.state), failure: undefined };
  const state = view.why.reason === "unreachable" || view.why.reason === "timeout" ? "unreachable" : "unknown";
  return { node, view, health, state, failure: new FailureError(view.why) };
}

/** Reads the leader that each node reports. A node of another cluster cannot speak for ours, so its `leader` is undefined. */
export async function readLeaderReports(context: ActionContext): Promise<readonly ObservedNode[]> {
  const seen = await observeNodes(context, ["sys/health", "sys/leader"]);
  return seen.map((report) => (isFromOtherCluster(report) ? { ...report, leader: undefined } : report));
}

/** True for a node of another cluster. */
export function isFromOtherCluster({ view }: ObservedNode): boolean {
  return view.membership === "stranger";
}

/** Our nodes that claim to be active, the leader first; or the only address, if it forwards to the leader. */
export function leadersOf(reports: readonly ObservedNode[]): readonly ObservedNode[] {
  return routesToLeader(reports.filter((report) => !isFromOtherCluster(report)));
}

/** The leader according to this node: a configured name, the address if it is not configured, or empty. */
export function leaderNamedBy(report: ObservedNode, reports: readonly ObservedNode[]): string {
  if (report.leader?.forwards === true) return report.node.name;
  const named = findLeaderNamedBy(report, reports);
  return named?.name ?? named?.address ?? "";
}

/** The server reports whole seconds, which drops half a second on average. */
const HALF_A_SECOND_MS = 500;

/**
 * Milliseconds by which a node's clock is ahead of ours; negative if it is behind. Accurate to half a second plus the
 * network delay. The read is repeated if this process stalled, because the stall would look like a clock difference.
 */
export async function readClockAhead(context: ActionContext, node: VaultNode): Promise<number> {
  const read = async (): Promise<number> => {
    const { serverTimeSeconds } = await node.health(nodeRead(context));
    return serverTimeSeconds * 1000 + HALF_A_SECOND_MS - context.clock.now();
  };
  return await repeatIfStalled(context.clock, read, ({ status }) => status === "fulfilled");
}

/**
 * Describes the nodes that do not report their health but show signs of life; undefined if there are none. Only a node
 * that refuses connections, times out or cannot be resolved may be considered lost.
 */
export function describeRefusing(readings: readonly NodeReading[]): string | undefined {
  const sentences = readings.flatMap(({ node, state, view, failure }) =>
    state === "unknown" || view.contact === "refuses-us" || isLocalFailure(view)
      ? `${node.name} may be running (${failure?.message})`
      : [],
  );
  return sentences.length === 0 ? undefined : sentences.join(", and ");
}
