import type { Timestamp } from "../../lib/clock.ts";
import {
  formerClusterId,
  isDisputed,
  isForeignId,
  ourClusterId,
  foreignNodeFailure,
} from "../../vocabulary/cluster-id.ts";
import type { Failure } from "../../lib/failure.ts";
import type { ListenerCertificate } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { SysHealth, SysLeader } from "../../vault/endpoints/health.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import type { EntryAddress } from "../../vault/one-address/one-address.ts";
import type { ReportedState } from "./node-state.ts";
import type { NodeProbe, FailedRequest } from "./probe-nodes.ts";

/**
 * Which cluster a node belongs to, by the cluster id that it reports. `stranger`: another cluster. `unsaid`: it reports
 * no id, as when it is sealed. `disputed`: the nodes report different ids, and nothing shows which is ours.
 */
type ClusterMembership = "ours" | "stranger" | "disputed" | "unsaid";

/** The status that a node reports for itself. `health`, `seal` and `leader` are undefined if that request failed. */
export type NodeStatus = {
  readonly state: ReportedState;
  /** Empty when the listener hides it. */
  readonly version: string;
  readonly health: SysHealth | undefined;
  readonly seal: SysSealStatus | undefined;
  readonly leader: SysLeader | undefined;
};

/**
 * Why a node did not respond:
 * - `silent`: it accepts connections but does not respond. It is busy or hangs, and still has its data.
 * - `closed`: its machine responds, but nothing listens on the port. The process has exited, or is stuck in its startup.
 * - `unreached`: no connection could be made. The machine or the network may be down.
 * - `refuses-us`: a certificate, a rate limit or a proxy keeps us out. That says nothing about the cluster.
 */
export type ConnectionFailure = "silent" | "closed" | "unreached" | "refuses-us";

/** One node at one poll. Only a node that responds has a status. */
export type NodeView = {
  readonly name: string;
  readonly address: string;
  readonly raftNodeId: string;
  readonly pod?: string | undefined;
  readonly membership: ClusterMembership;
  readonly certificate: ListenerCertificate | undefined;
  /** The offset of the node's clock from ours; undefined if the node did not report its time. */
  readonly clockSkewSeconds: number | undefined;
  readonly refusals: readonly FailedRequest[];
  /** Something accepts connections and drops them, as a load balancer does that has no backend. */
  readonly isDropped?: true;
} & (
  | { readonly contact: "answers"; readonly status: NodeStatus }
  | {
      readonly contact: ConnectionFailure;
      readonly status?: never;
      readonly why: Failure;
      /** The node reports its raft index but not its health, as OpenBao does during a seal migration. */
      readonly followsRaft?: true;
      /**
       * Only `sys/leader` says that the node is sealed, as on OpenBao after a failed seal migration. The node may still
       * vote.
       */
      readonly sealedItself?: true;
    }
);

/** The state that the nodes report without a token, at one moment. */
export type Observation = {
  readonly cluster: string;
  readonly at: Timestamp;
  readonly nodes: readonly NodeView[];
  /** How many nodes the cluster should have. */
  readonly expectedNodes: number;
  /** The remembered cluster id, if a majority of all nodes now agree on a different one. */
  readonly formerId: string | undefined;
  readonly entry?: EntryAddress | undefined;
  /** Set on Kubernetes. `existing` names the pods that exist, and is undefined without a current discovery result. */
  readonly pods?: { readonly existing: readonly string[] | undefined } | undefined;
};

export function buildObservation(
  cluster: Pick<VaultCluster, "name" | "knownIdentity" | "expectedNodes"> & ClusterPlacement,
  probes: readonly NodeProbe[],
  at: Timestamp,
): Observation {
  const membershipOf = createMembershipResolver(cluster, probes);
  return {
    cluster: cluster.name,
    at,
    nodes: probes.map((probe) => viewNode(probe, membershipOf(probe))),
    expectedNodes: cluster.expectedNodes,
    formerId: formerClusterId(cluster.knownIdentity, probes.map(reportedClusterId)),
    ...viewPlacement(cluster),
  };
}

type ClusterPlacement = Pick<VaultCluster, "oneAddress" | "runsInPods" | "discovery">;

export function viewPlacement({
  oneAddress,
  runsInPods,
  discovery,
}: ClusterPlacement): Pick<Observation, "entry" | "pods"> {
  const found = discovery?.kind === "kubernetes" && !discovery.status().stale ? discovery.nodes() : undefined;
  const existing = found
    ?.filter(({ missing }) => missing === undefined || missing.hasPod === true)
    .map(({ name }) => name);
  return { entry: oneAddress?.entry(), pods: runsInPods === true ? { existing } : undefined };
}

/** Returns a function that says which cluster a probed node belongs to. */
export function createMembershipResolver(
  cluster: Pick<VaultCluster, "knownIdentity">,
  probes: readonly NodeProbe[],
): (probe: NodeProbe) => ClusterMembership {
  const claims = probes.map(reportedClusterId);
  const ours = ourClusterId(cluster.knownIdentity, claims);
  const disputed = isDisputed(claims, ours);
  return (probe) => {
    const claim = reportedClusterId(probe);
    return claim === undefined ? "unsaid" : disputed ? "disputed" : isForeignId(claim, ours) ? "stranger" : "ours";
  };
}

/** The cluster id that a node reports, if any. */
export function reportedClusterId({ health, seal }: Pick<NodeProbe, "health" | "seal">): string | undefined {
  return [health?.clusterId, seal?.clusterId].find((id) => id !== undefined && id !== "");
}

/** A node's own status, or why it did not respond. */
export function viewNode(probe: NodeProbe, membership: ClusterMembership): NodeView {
  const { node, listener, clockSkewSeconds, refusals } = probe;
  const { name, address, raftNodeId, pod } = node;
  const base = {
    name,
    address,
    raftNodeId,
    pod,
    membership,
    certificate: listener?.certificate,
    clockSkewSeconds,
    refusals,
  };
  const status = statusOf(probe);
  if (status !== undefined) return { ...base, contact: "answers", status };
  const why = refusals[0] ?? { reason: "unreachable", retryable: true, message: `${name} was not asked` };
  const failed = { ...base, contact: connectionFailureOf(probe), why };
  if (failed.contact === "unreached" && listener?.connectMs !== undefined) return { ...failed, isDropped: true };
  if (why.reason !== "server-error") return failed;
  if (probe.leader?.raftAppliedIndex !== undefined) return { ...failed, followsRaft: true };
  return refusals.some(({ reason }) => reason === "sealed") ? { ...failed, sealedItself: true } : failed;
}

function statusOf(probe: NodeProbe): NodeStatus | undefined {
  const { state, health, seal, leader, refusals } = probe;
  // While OpenBao takes over, it responds to `sys/health` as a standby and lets every other request hang.
  const hangs = ["sys/seal-status", "sys/leader"].every((path) =>
    refusals.some((refusal) => refusal.path === path && refusal.reason === "timeout"),
  );
  if (state === "unreachable" || hangs) return undefined;
  const isRemoved = health?.removedFromCluster === true || seal?.removedFromCluster === true;
  const version = [seal?.version, health?.version].find((text) => text !== undefined && text !== "") ?? "";
  return { state: isRemoved ? "removed" : state, version, health, seal, leader };
}

function connectionFailureOf({ listener, refusals }: NodeProbe): ConnectionFailure {
  const [first] = refusals;
  if (listener?.refused === true) return "closed";
  if (first?.obstacle !== undefined && first.obstacle !== "own-side") return "refuses-us";
  if (refusals.some(({ reason }) => reason !== "timeout" && reason !== "unreachable" && reason !== "aborted"))
    return "refuses-us";
  // A proxy or a port forward accepts connections even for a dead server, and then drops them at once. So a node only
  // counts as `silent` if a request timed out.
  const waited = refusals.some(({ reason }) => reason === "timeout" || reason === "aborted");
  return listener?.connectMs !== undefined && waited ? "silent" : "unreached";
}

/** True if the requests failed in sealwatch's own name server, network or discovery. */
export function isLocalFailure({ refusals }: NodeView): boolean {
  return refusals[0]?.obstacle === "own-side";
}

/**
 * Marks nodes that report another cluster's id as unreachable, with reason `wrong-cluster`. Otherwise a wrong address
 * that leads to a healthy node would look fine. Never throws.
 */
export function maskForeignNodes(cluster: VaultCluster, probes: readonly NodeProbe[]): readonly NodeProbe[] {
  const ours = ourClusterId(cluster.knownIdentity, probes.map(reportedClusterId));
  return probes.map((probe) => {
    const claim = reportedClusterId(probe);
    return isForeignId(claim, ours)
      ? masked(probe, foreignNodeFailure(cluster.name, probe.node, { claim, ours }))
      : probe;
  });
}

function masked({ node, requestedAt }: NodeProbe, failure: Failure): NodeProbe {
  const responses = { health: undefined, seal: undefined, leader: undefined, listener: undefined };
  const measures = { healthMs: undefined, clockSkewSeconds: undefined };
  return { node, state: "unreachable", ...responses, requestedAt, ...measures, failure, refusals: [] };
}

/** The storage type, if any node reports it. */
export function storageOf(nodes: readonly NodeView[]): string | undefined {
  const types = nodes.flatMap(({ membership, status }) =>
    membership === "stranger" ? [] : (status?.seal?.storageType ?? []),
  );
  return types.find((type) => type !== "");
}
