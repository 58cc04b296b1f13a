import { usesAutoUnseal, type NodeState } from "../../diagnosis/observation/node-state.ts";
import type { TopologyMember, Topology } from "../../diagnosis/observation/topology.ts";
import { canElect, votersInState } from "../../diagnosis/observation/topology.ts";
import { stopwatch } from "../../lib/clock.ts";
import { FailureError, toFailure, type Failure, type FailureReason } from "../../lib/failure.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext, Precondition, Probe, ProbedAttempt } from "../action.ts";
import { auditedCall, nodeRead, pause, unlessFailed } from "./calls.ts";
import { describeHiddenNodes } from "./hidden-nodes.ts";
import { readLeaderReports, leaderNamedBy, readNodeStates, type NodeReading } from "./nodes.ts";
import { readActiveIfAny } from "./preconditions.ts";
import { readTopology } from "./topology.ts";

/** Tells approvers what will unseal a node again. Never blocks. */
export function unsealFact(seal: SysSealStatus): Precondition {
  const { type, threshold, shares } = seal;
  const itself = usesAutoUnseal(seal);
  const text = itself
    ? `Warning: with ${type}, a restart of the process unseals it again. Switch off supervisors and liveness probes, or disable the KMS key.`
    : `the seal is shamir: ${threshold} of ${shares} key holders unseal it again, each node at its own address`;
  return { name: "unseal", ok: true, value: { type, threshold, shares }, text, ...(itself && { warning: true }) };
}

/** The result for one node according to the seal call. Only the probe proves that the node is sealed. */
export type NodeSeal = {
  readonly node: VaultNode;
  readonly result: "sealed" | "was-sealed" | "not-sealed";
  /** False if no call was sent, for example to a node that was not responding. */
  readonly called: boolean;
  readonly failure: Failure | undefined;
};

/**
 * For OpenBao: seals the standbys, then the active node, each at its own address. The active node comes last because a
 * node that loses leadership accepts the call only after a second. A failure on one node does not stop the others.
 */
export async function sealStandbysFirst(context: ActionContext, active: VaultNode): Promise<readonly NodeSeal[]> {
  const readings = await readNodeStates(context);
  const order = [...readings].sort(
    (left, right) => Number(left.node.name === active.name) - Number(right.node.name === active.name),
  );
  const done: NodeSeal[] = [];
  for (const reading of order) done.push(await sealIfUnsealed(context, reading));
  return done;
}

/**
 * How long to wait for the next leader: `due` if a majority is unsealed and responds, `unlikely` if an election would
 * need nodes that do not respond.
 */
const ELECTION_MS = { due: 30_000, unlikely: 15_000 };

/**
 * For Vault, which seals only the active node: seals the leader, waits for the next one, and so on. Stops when fewer
 * nodes than a quorum are left, because then none can lead. These stay unsealed.
 */
export async function sealLeaderAfterLeader(context: ActionContext): Promise<readonly NodeSeal[]> {
  const readings = await readNodeStates(context);
  const done = new Map<string, NodeSeal>();
  const topology = await readTopology(context, readings);
  const left = (...states: readonly TopologyMember["state"][]): readonly string[] =>
    votersInState(topology, ...states).filter((name) => done.get(name)?.result !== "sealed");
  const mayLead = (names: readonly string[]): boolean =>
    topology.isAssumed ? names.length > 0 : canElect(topology, names);
  while (done.size === 0 || mayLead(left("unsealed", "unreachable"))) {
    const leader = await waitForLeader(
      context,
      canElect(topology, left("unsealed")) ? ELECTION_MS.due : ELECTION_MS.unlikely,
    );
    if (leader === undefined || done.has(leader.name)) break;
    done.set(leader.name, await sealNow(context, leader));
  }
  return readings.map((reading) => done.get(reading.node.name) ?? untouched(reading));
}

/** With these reasons, the server has certainly sealed nothing. */
const NO_EFFECT_REASONS: readonly FailureReason[] = [
  "denied",
  "rate-limited",
  "refused",
  "sealed",
  "standby",
  "not-found",
];

/**
 * Throws if every call failed. Prefers a failure with an unclear outcome, so that the run does not conclude that
 * nothing happened.
 */
export function throwIfNothingWasSealed(done: readonly NodeSeal[]): void {
  if (done.some(({ result }) => result === "sealed")) return;
  const failures = done.flatMap(({ called, failure }) => (called && failure !== undefined ? [failure] : []));
  const unclear = failures.find(({ reason }) => !NO_EFFECT_REASONS.includes(reason));
  const [first] = failures;
  const failure = unclear ?? first;
  if (failure !== undefined) throw new FailureError(failure);
}

async function sealIfUnsealed(context: ActionContext, reading: NodeReading): Promise<NodeSeal> {
  return reading.state === "unsealed" ? await sealNow(context, reading.node) : untouched(reading);
}

export async function sealNow(context: ActionContext, node: VaultNode): Promise<NodeSeal> {
  try {
    const call = await auditedCall(context, { signal: context.signal });
    await node.seal({ ...call, pause: async (milliseconds) => await pause(context, milliseconds) });
    return { node, called: true, result: "sealed", failure: undefined };
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    // OpenBao sometimes crashes while sealing, before it responds. So read the node's seal status.
    const seal = await node.sealStatus(nodeRead(context)).catch(() => undefined);
    if (seal?.sealed === true) return { node, called: true, result: "sealed", failure: undefined };
    return { node, called: true, result: "not-sealed", failure: toFailure(error) };
  }
}

export function untouched({ node, state, failure }: NodeReading): NodeSeal {
  const sealed = state === "sealed" || state === "removed" || state === "uninitialized";
  return { node, called: false, result: sealed ? "was-sealed" : "not-sealed", failure: failure && toFailure(failure) };
}

const PAUSE_MS = 500;

/** Undefined if no node leads in time. Throws on abort. */
async function waitForLeader(context: ActionContext, withinMs: number): Promise<VaultNode | undefined> {
  const elapsed = stopwatch(context.clock);
  // Limited by time, because a request to a frozen node takes 2 s, and by count, because the clock may be set back.
  for (let attempt = 0; attempt * PAUSE_MS < withinMs && elapsed() < withinMs; attempt++) {
    try {
      return await context.cluster.activeNode(nodeRead(context));
    } catch (error) {
      if (context.signal.aborted || !(error instanceof FailureError) || error.reason !== "no-leader") throw error;
    }
    await pause(context, PAUSE_MS);
  }
  return undefined;
}

type NodeSealState = {
  readonly name: string;
  readonly state: Extract<NodeState, "sealed" | "unsealed" | "unreachable">;
};

/**
 * The cluster counts as sealed only if EVERY node says that it is sealed (no token needed). A node that does not
 * respond makes the verdict unknown, even if it refuses connections: only our route to it may be cut, and an OpenBao
 * standby keeps serving reads without a leader. An operator can check that machine and mark the step as done.
 *
 * HashiCorp Vault seals only leaders, and its standbys serve nothing without one. There the call is done once the
 * cluster has stopped.
 *
 * With `allowsPartial`, the call is done once it has closed a node and can reach no leader. Waiting for the other nodes
 * would only delay the people who stop them.
 */
export async function probeAllSeals(
  context: ActionContext,
  { allowsPartial, isAnswered = false }: { readonly allowsPartial: boolean } & Pick<ProbedAttempt, "isAnswered">,
): Promise<Probe> {
  const { cluster } = context;
  await cluster.identity(nodeRead(context));
  const states = await Promise.all(cluster.nodes.map(async (node) => await readSealState(context, node)));
  const probe = await evaluateSeals(context, states);
  if (!allowsPartial || probe.verdict !== "unknown") return probe;
  // A load balancer may route to no sealed node, and OpenBao may exit when it is sealed.
  const hasClosed = isAnswered || states.some(({ state }) => state === "sealed");
  const hasLeader = states.some(({ state }) => state === "unsealed") && (await readActiveIfAny(context)) !== undefined;
  return hasClosed && !hasLeader ? { ...probe, verdict: "done" } : probe;
}

async function evaluateSeals(context: ActionContext, states: readonly NodeSealState[]): Promise<Probe> {
  const { cluster } = context;
  const summary = states.map(({ name, state }) => `${name} ${SEAL_STATE_LABELS[state]}`).join(", ");
  const open = states.filter(({ state }) => state === "unsealed");
  if (describeHiddenNodes(cluster) !== "")
    return { verdict: "unknown", evidence: `${summary}; the other nodes cannot be asked: check each on its machine` };
  if (open.length === 0) {
    const all = states.length > 0 && states.every(({ state }) => state === "sealed");
    if (all) return { verdict: "done", evidence: summary };
    return { verdict: "unknown", evidence: `${summary}; check the machine of each node that does not answer` };
  }
  const topology = await topologyIfQuorumSealed(context);
  if (topology !== undefined) {
    const evidence = `${summary}; no node reports that it is active, and Vault seals active nodes only: stop the others on their machines`;
    return { verdict: (await hasStopped(context, states, topology)) ? "done" : "unknown", evidence };
  }
  if (cluster.oneAddress?.entry()?.kind === "balancer" && (await readActiveIfAny(context)) === undefined)
    return {
      verdict: "unknown",
      evidence: `${summary}; the load balancer does not route to the unsealed nodes, which may still serve reads: stop their processes`,
    };
  const evidence = `${summary}; with auto-unseal, a restart may have unsealed a sealed node again`;
  return { verdict: "not-done", evidence };
}

const SEAL_STATE_LABELS = { sealed: "is sealed", unsealed: "is unsealed", unreachable: "does not answer" } as const;

async function readSealState(context: ActionContext, node: VaultNode): Promise<NodeSealState> {
  const sealStatus = await unlessFailed(context, async () => await node.sealStatus(nodeRead(context)));
  if (sealStatus === undefined) return { name: node.name, state: "unreachable" };
  return { name: node.name, state: sealStatus.sealed ? "sealed" : "unsealed" };
}

/**
 * True if neither the unsealed nor the unreachable nodes are a majority on their own, and they have not elected a
 * leader together.
 */
async function hasStopped(
  context: ActionContext,
  states: readonly NodeSealState[],
  topology: Topology,
): Promise<boolean> {
  const [sealed, open, unreachable] = [
    namesOf(states, "sealed"),
    namesOf(states, "unsealed"),
    namesOf(states, "unreachable"),
  ];
  if (sealed.length === 0 || canElect(topology, votersInState(topology, "unreachable"))) return false;
  const reports = await readLeaderReports(context);
  return reports
    .filter(({ node }) => open.includes(node.name))
    .every((report) => {
      if (report.leader === undefined || report.leader.isSelf) return false;
      // A standby keeps naming the last leader, possibly by an address that is not configured here.
      const named = leaderNamedBy(report, reports);
      return (
        named === "" ||
        sealed.includes(named) ||
        (unreachable.length === 0 && report.health?.haConnectionHealthy === false)
      );
    });
}

function namesOf(states: readonly NodeSealState[], wanted: NodeSealState["state"]): readonly string[] {
  return states.filter(({ state }) => state === wanted).map(({ name }) => name);
}

/**
 * Returns the topology if sealing has gone as far as it can on Vault: there is no leader, and too few nodes are
 * unsealed to elect one. Otherwise returns undefined.
 */
async function topologyIfQuorumSealed(context: ActionContext): Promise<Topology | undefined> {
  if ((await context.cluster.product(nodeRead(context))) !== "vault") return undefined;
  const [active, readings] = await Promise.all([readActiveIfAny(context), readNodeStates(context)]);
  const topology = active === undefined ? await readTopology(context, readings) : undefined;
  return topology?.recovery === "none" ? undefined : topology;
}
