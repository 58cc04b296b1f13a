import type { Dated, Reading } from "../../src/diagnosis/facts/fact.ts";
import { NO_DELIVERY } from "../../src/features/secret-delivery/fact.ts";
import { FACTS, type FactName, type Facts } from "../../src/diagnosis/facts/index.ts";
import { updateMaintenance, type MaintenanceRequest } from "../../src/diagnosis/facts/maintenance.ts";
import type { Member } from "../../src/diagnosis/facts/members.ts";
import { updateLeaderless, updateProgress } from "../../src/diagnosis/facts/progress.ts";
import { updateShares } from "../../src/diagnosis/facts/seal.ts";
import {
  evaluateCluster,
  type FoundProblem,
  type Evaluation,
  type ClusterMemory,
} from "../../src/diagnosis/evaluation/evaluate.ts";
import { findLeaderStatus, type LeaderStatus } from "../../src/diagnosis/observation/leader-status.ts";
import type { NodeView, ConnectionFailure, NodeStatus } from "../../src/diagnosis/observation/observation.ts";
import type { ProblemTraits } from "../../src/diagnosis/evaluation/problem-traits.ts";
import { defineProblem, type Problem, type ClusterState } from "../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import type { ListenerCertificate } from "../../src/vault/call.ts";
import type { SysHealth, SysLeader } from "../../src/vault/endpoints/health.ts";
import type { SysSealStatus } from "../../src/vault/endpoints/seal.ts";

/** When every poll takes place: 2026-11-22 03:02:00 UTC. */
export const NOW = Date.UTC(2026, 10, 22, 3, 2, 0);

export const OUR_ID = "11111111-2222-3333-4444-555555555555";

/** A test's description of a node: why it does not respond, or how it differs from a healthy node in its state. */
export type NodeSketch =
  | ConnectionFailure
  | { readonly silence: ConnectionFailure; readonly view: ViewSketch }
  | (Partial<Pick<NodeStatus, "state" | "version">> & {
      readonly health?: Partial<SysHealth>;
      readonly seal?: Partial<SysSealStatus>;
      readonly leader?: Partial<SysLeader>;
      /** Other observations of the node, such as its certificate. */
      readonly view?: ViewSketch;
    });

type ViewSketch = Partial<Omit<NodeView, "contact" | "status" | "why">>;

/** A certificate that is valid for two more months, with overrides. */
export const certificate = (differs: Partial<ListenerCertificate> = {}): ListenerCertificate => {
  const notAfter = differs.notAfter ?? NOW + 60 * 86_400_000;
  const good = { notBefore: NOW - 30 * 86_400_000, chainNotAfter: notAfter, nameMismatch: false, trusted: true };
  return { ...good, names: [], issuer: "", ...differs, notAfter };
};

/** What differs from three healthy nodes of HashiCorp's Vault of which vault-0 leads. */
export type Sketch = {
  /** The nodes by name. `vault-0`, `vault-1` and `vault-2` exist unless `only` lists other names. */
  readonly nodes?: Readonly<Record<string, NodeSketch>>;
  readonly only?: readonly string[];
  readonly leaderStatus?: LeaderStatus;
  /** Facts that the leader reports; the others are unknown. Those derived from the nodes' own status are always known. */
  readonly facts?: Partial<Facts>;
  /** What each fact was at an earlier poll. */
  readonly last?: { readonly [F in FactName]?: Dated<Facts[F]> };
  readonly at?: number;
  /** Default: the number of nodes in the sketch. */
  readonly expectedNodes?: number;
  readonly formerId?: string;
  /** The nodes that runs have taken down on purpose. */
  readonly downtimes?: readonly MaintenanceRequest[];
};

/** The run `R1` takes a node down for half an hour from `NOW`, with overrides. */
export function downtimeOf(node: string, differs: Partial<MaintenanceRequest> = {}): MaintenanceRequest {
  const times = { since: NOW, requestedAt: NOW, until: NOW + 30 * 60_000 };
  return { run: "R1", title: "Upgrade", procedure: "upgrade", nodes: [node], ...times, ...differs };
}

/** Builds the cluster state on which problems are evaluated. */
export function buildClusterState({
  nodes = {},
  only = ["vault-0", "vault-1", "vault-2"],
  ...sketch
}: Sketch = {}): ClusterState {
  const { facts = {}, last = {}, at = NOW } = sketch;
  const names = [...new Set([...only, ...Object.keys(nodes)])];
  const views = names.map((name) => nodeView(name, nodes[name] ?? {}));
  const observation = {
    cluster: "prod",
    at,
    nodes: views,
    expectedNodes: sketch.expectedNodes ?? views.length,
    formerId: sketch.formerId,
    leaderStatus: sketch.leaderStatus ?? findLeaderStatus(views),
  };
  const known: Partial<Facts> = {
    delivery: NO_DELIVERY,
    leaderless: updateLeaderless(observation, last.leaderless),
    progress: updateProgress(observation, last.progress),
    shares: updateShares(observation, last.shares),
    failover: { addresses: [], clearedAt: at },
    standbyReads: { faults: [], readAt: at, roles: "" },
    ...(sketch.downtimes && {
      operations: {
        seals: [],
        lifted: [],
        readAt: at,
        maintenance: updateMaintenance(observation, sketch.downtimes, last.operations?.value.maintenance),
      },
    }),
    ...facts,
  };
  const readings = Object.keys(FACTS).map((name): [string, Reading<unknown>] => [
    name,
    name in known
      ? { value: known[name as FactName], at }
      : { unknown: { reason: "no-leader", retryable: true, message: `${name} was not told` } },
  ]);
  const now = Object.entries(known).map(([name, value]) => [name, { value, at }] as const);
  return {
    ...observation,
    facts: Object.fromEntries(readings) as ClusterState["facts"],
    last: { ...last, ...Object.fromEntries(now) },
  };
}

/** Evaluates a sketch by every problem, or by one alone. */
export function evaluateSketch(
  sketch: Sketch,
  { problem, before }: { problem?: Problem; before?: ClusterMemory } = {},
): Evaluation {
  return evaluateCluster(problem === undefined ? PROBLEMS : [problem], buildClusterState(sketch), before).evaluation;
}

/**
 * Returns the nodes at which a problem is found, each with its detail. `""` stands for the whole cluster. Returns
 * undefined if the problem cannot be evaluated.
 */
export function found(problem: Problem, sketch: Sketch = {}): readonly (readonly [string, string?])[] | undefined {
  const { problems, consequences, unknown } = evaluateSketch(sketch, { problem });
  if (unknown.length > 0) return undefined;
  return [...problems, ...consequences].map(({ node = "", detail }: FoundProblem) =>
    detail === undefined ? [node] : [node, detail],
  );
}

/** Defines a warning that is always found, under a name for which the code has no special case. */
export function newProblem(traits: ProblemTraits): Problem {
  return defineProblem({
    name: "new",
    severity: "warning",
    traits,
    says: "-",
    helps: "-",
    settlesMs: 0,
    find: () => [{}],
  });
}

/** A healthy voter as the leader lists it, with overrides. */
export function member(node: string, differs: Partial<Member> = {}): Member {
  const identity = { id: node, node, address: `${node}:8201`, leader: node === "vault-0" };
  return { ...identity, voter: true, healthy: true, lastContactMs: 1000, ...differs };
}

function nodeView(name: string, sketch: NodeSketch): NodeView {
  const seenOfIt = {
    name,
    address: `https://${name}:8200`,
    raftNodeId: name,
    membership: "ours",
    certificate: undefined,
    clockSkewSeconds: 0,
    refusals: [],
  } as const;
  if (typeof sketch === "string" || "silence" in sketch) {
    const { silence, view } = typeof sketch === "string" ? { silence: sketch, view: {} } : sketch;
    const why = { reason: "timeout", retryable: true, message: `${name} is ${silence}` } as const;
    return { ...seenOfIt, membership: "unsaid", ...view, contact: silence, why };
  }
  const state = sketch.state ?? (name === "vault-0" ? "active" : "standby");
  const version = sketch.version ?? "2.2.2";
  const status: NodeStatus = {
    state,
    version,
    health: { ...healthOf(state, version), ...sketch.health },
    seal: { ...sealOf(state, version), ...sketch.seal },
    leader: isUnsealed(state) ? { ...leaderOf(state), ...sketch.leader } : undefined,
  };
  const membership = isUnsealed(state) ? "ours" : "unsaid";
  return { ...seenOfIt, membership, ...sketch.view, contact: "answers", status };
}

function isUnsealed(state: NodeStatus["state"]): boolean {
  return state === "active" || state === "standby" || state === "unsealed";
}

const CODES = { active: 200, standby: 429, unsealed: 429, sealed: 503, uninitialized: 501, removed: 530 } as const;

function healthOf(state: NodeStatus["state"], version: string): SysHealth {
  return {
    statusCode: CODES[state],
    initialized: state !== "uninitialized",
    sealed: !isUnsealed(state),
    standby: state !== "active",
    serverTimeSeconds: NOW / 1000,
    version,
    clusterName: isUnsealed(state) ? "prod" : undefined,
    clusterId: isUnsealed(state) ? OUR_ID : undefined,
    removedFromCluster: state === "removed",
    haConnectionHealthy: state === "standby" ? true : undefined,
    heartbeatAgeMs: state === "standby" ? 1000 : undefined,
    performanceStandby: false,
    enterprise: false,
    hasVaultOnlyKeys: true,
  };
}

function sealOf(state: NodeStatus["state"], version: string): SysSealStatus {
  return {
    type: "shamir",
    initialized: state !== "uninitialized",
    sealed: !isUnsealed(state),
    threshold: 2,
    shares: 3,
    progress: 0,
    nonce: "",
    version,
    migration: false,
    recoverySeal: false,
    storageType: "raft",
    clusterName: isUnsealed(state) ? "prod" : undefined,
    clusterId: isUnsealed(state) ? OUR_ID : undefined,
    removedFromCluster: state === "removed",
  };
}

function leaderOf(state: NodeStatus["state"]): SysLeader {
  return {
    haEnabled: true,
    isSelf: state === "active",
    activeTime: state === "active" ? new Date(NOW - 3_600_000).toISOString() : undefined,
    leaderAddress: "https://vault-0:8200",
    leaderClusterAddress: "https://vault-0:8201",
    raftCommittedIndex: 100,
    raftAppliedIndex: 100,
  };
}
