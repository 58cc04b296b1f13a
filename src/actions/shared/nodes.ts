import { withoutRole, type NodeState } from "../../diagnosis/observation/node-state.ts";
import {
  createMembershipResolver,
  viewNode,
  maskForeignNodes,
  type NodeView,
} from "../../diagnosis/observation/observation.ts";
import { probeNode, type NodeProbe, type ProbeKind } from "../../diagnosis/observation/probe-nodes.ts";
import { repeatIfStalled } from "../../lib/clock.ts";
import { FailureError, type Obstacle } from "../../lib/failure.ts";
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
export const HALF_A_SECOND_MS = 500;

/**
 * Milliseconds by which a node's clock is ahead of ours; negative if it is behind. Accurate to half a second plus the
 * network delay.
 */
export async function readClockAhead(context: ActionContext, node: VaultNode): Promise<number> {
  return await compareClocks(context, async () => {
    const { serverTimeSeconds } = await node.health(nodeRead(context));
    return serverTimeSeconds * 1000 + HALF_A_SECOND_MS - context.clock.now();
  });
}

/** Repeats the comparison if this process stalled during it, because the stall would look like a clock difference. */
export async function compareClocks(context: ActionContext, readAheadMs: () => Promise<number>): Promise<number> {
  return await repeatIfStalled(
    context.clock,
    readAheadMs,
    (result) => result.status === "fulfilled" && !Number.isNaN(result.value),
  );
}

/** Why sealwatch cannot talk to live nodes, in singular and plural, and what to do about it. */
type ObstacleText = { readonly one: string; readonly many: string; readonly todo: string };

const OBSTACLES: Record<Exclude<Obstacle, "own-side">, ObstacleText> = {
  "certificate-expired": {
    one: "its certificate has expired",
    many: "their certificates have expired",
    todo: "renew what has expired, and have each server reload it (SIGHUP, no restart)",
  },
  "certificate-not-yet-valid": {
    one: "its certificate is not valid yet",
    many: "their certificates are not valid yet",
    todo: "compare the clocks of the servers with that of sealwatch",
  },
  "certificate-name": {
    one: "its certificate has another name",
    many: "their certificates have other names",
    todo: "set tls.serverName in sealwatch's configuration to a name that is in the certificate",
  },
  "certificate-authority": {
    one: "its certificate is from a CA that sealwatch does not know",
    many: "their certificates are from a CA that sealwatch does not know",
    todo: "set tls.caFile in sealwatch's configuration to the CA's certificate",
  },
  "certificate-refused": {
    one: "its certificate is not accepted",
    many: "their certificates are not accepted",
    todo: "check the certificate: it may be revoked, or not issued for servers",
  },
  "not-tls": {
    one: "it does not speak TLS",
    many: "they do not speak TLS",
    todo: "check the port, and whether the address must begin with http://",
  },
  "connection-ended": {
    one: "it accepts sealwatch's connections and closes them",
    many: "they accept sealwatch's connections and close them",
    todo: "set tls.certFile and tls.keyFile in sealwatch's configuration: the server may want a client certificate",
  },
};

const RATE_LIMITED: ObstacleText = {
  one: "a rate limit quota refuses sealwatch",
  many: "a rate limit quota refuses sealwatch",
  todo: "raise the limit from another address",
};

/**
 * Describes the nodes that do not report their health but show signs of life; undefined if there are none. Only a node
 * that refuses connections, times out or cannot be resolved may be considered lost.
 */
export function describeRefusing(readings: readonly NodeReading[]): string | undefined {
  const refusing = readings.flatMap(({ node, state, failure }) =>
    failure !== undefined && (state === "unknown" || failure.obstacle !== undefined)
      ? [{ name: node.name, words: obstacleTextOf(failure) }]
      : [],
  );
  const kinds = [...new Set(refusing.map(({ words: text }) => text))];
  const sentences = kinds.map((text) => {
    const names = refusing.filter((node) => node.words === text).map(({ name }) => name);
    if (typeof text === "string") return `nothing says that ${joinWithAnd(names)} is lost: ${text}`;
    return `${joinWithAnd(names)} ${names.length === 1 ? `is there: ${text.one}` : `are there: ${text.many}`}; ${text.todo}`;
  });
  return sentences.length === 0 ? undefined : sentences.join(". ");
}

function obstacleTextOf({ obstacle, reason, message }: FailureError): ObstacleText | string {
  if (obstacle !== undefined && obstacle !== "own-side") return OBSTACLES[obstacle];
  return reason === "rate-limited" ? RATE_LIMITED : message;
}

/** Joins names as "a", "a and b", or "a, b and c". */
export function joinWithAnd(names: readonly string[]): string {
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
