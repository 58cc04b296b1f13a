import { exhaustive } from "../../lib/exhaustive.ts";
import { ALL_PROBLEMS, type Instruction } from "../../vocabulary/manual-remedy.ts";
import { NO_LEADER, NON_MEMBER } from "../../vocabulary/raft.ts";
import type { FoundProblem, Evaluation } from "../evaluation/evaluation.ts";
import { hasConfirmedLeader, viewOf } from "../observation/leader-status.ts";
import { isUnsealed, usesAutoUnseal } from "../observation/node-state.ts";
import { objectionsTo, type Objection } from "./objections.ts";
import { mayBeJoining, objectToOldData } from "./old-data.ts";
import { SEALED_ON_PURPOSE } from "../evaluation/intentional-seal.ts";
import type { ForbiddableRemedy } from "../evaluation/problem.ts";
import { objectToPeersJson, tally, type TopologyMember } from "../observation/topology.ts";

/** `begun`: people have seen the instruction, and may be carrying it out. */
type InstructionQuery = Instruction & { readonly begun: boolean };

/**
 * These instructions never wait for a poll: stopping nodes to lock an attacker out, and discarding data, which only
 * people can decide.
 */
export function isAlwaysAllowed({ kind, outage, despite }: Instruction): boolean {
  return kind === "discard" || (kind === "stop" && outage && despite?.includes(ALL_PROBLEMS) === true);
}

/**
 * Why a person must not carry out this instruction now, as text that follows "Do not stop vault-0:". Problems that the
 * instruction itself causes on its nodes do not count.
 */
export function objectToInstruction(fullEvaluation: Evaluation, query: InstructionQuery): string | undefined {
  if (isAlwaysAllowed(query)) return undefined;
  const evaluation = without(fullEvaluation, ({ name }) => query.despite?.includes(name) === true);
  return objectToNonMembers(evaluation, query) ?? objectToKind(evaluation, query);
}

/**
 * Objects to bringing back a node with old data. An `unseal` that names no node applies to all nodes. An `unseal` with
 * `outage` is exempt, because it is part of a rebuild, whose nodes are empty.
 */
function objectToNonMembers(
  evaluation: Evaluation,
  { kind, nodes, outage, despite = [] }: InstructionQuery,
): string | undefined {
  if (kind === "stop" || kind === "wipe" || (kind === "unseal" && outage) || despite.includes(NON_MEMBER))
    return undefined;
  const named = nodes.length === 0 && kind === "unseal" ? evaluation.topology.nonMembers : nodes;
  return named
    .filter((name) => viewOf(evaluation.nodes, name)?.status?.state !== "uninitialized")
    .filter((name) => !(kind === "unseal" && named.length === 1 && mayBeJoining(evaluation, name)))
    .map((name) => objectToOldData(evaluation, name))
    .find((why) => why !== undefined);
}

function objectToKind(evaluation: Evaluation, query: InstructionQuery): string | undefined {
  switch (query.kind) {
    case "stop":
      return objectToStop(evaluation, query);
    case "restart":
      return objectToStart(evaluation, query) ?? objectToStop(evaluation, query);
    case "wipe":
      return objectToWipe(evaluation, query);
    case "unseal":
      return objectToUnseal(evaluation, query);
    case "peers.json":
      return objectToRecovery(evaluation, query);
    case "discard":
      return undefined;
    default:
      return exhaustive(query.kind);
  }
}

/** A rebuild initialises an empty node and then unseals it, so the problems that a rebuild expects are ignored. */
function objectToUnseal(evaluation: Evaluation, { nodes, outage }: InstructionQuery): string | undefined {
  const relevant = without(evaluation, ({ traits }) => outage && traits?.expectedDuring === "rebuild");
  return describeWorst(objectionsForNodes(relevant, "unseal", nodes));
}

function objectionsForNodes(
  evaluation: Evaluation,
  remedy: ForbiddableRemedy,
  nodes: readonly string[],
): readonly Objection[] {
  return (nodes.length === 0 ? [undefined] : nodes).flatMap((node) => objectionsTo(evaluation, remedy, node));
}

function describeWorst([worst]: readonly Objection[]): string | undefined {
  return worst && (worst.name === SEALED_ON_PURPOSE ? worst.says : `${worst.why}. ${worst.says}`);
}

/** With auto-unseal, starting a node also unseals it, which would undo an intentional seal. */
function objectToStart(evaluation: Evaluation, { nodes }: InstructionQuery): string | undefined {
  if (evaluation.nodes.some(({ status }) => status?.seal !== undefined && !usesAutoUnseal(status.seal)))
    return undefined;
  return describeWorst(
    objectionsForNodes(evaluation, "unseal", nodes).filter(({ name }) => name === SEALED_ON_PURPOSE),
  );
}

/** Stopping a node that is already down does no harm, and the rest of the instruction brings the node back. */
function objectToStop(evaluation: Evaluation, { nodes, outage }: InstructionQuery): string | undefined {
  const named = nodes.length === 0 && outage ? evaluation.nodes.map(({ name }) => name) : nodes;
  const running = named.filter((name) => !isDown(evaluation, name));
  if (named.length > 0 && running.length === 0) return undefined;
  return (
    describeWorst(restartObjections(evaluation, running)) ?? (outage ? undefined : objectToLoss(evaluation, running))
  );
}

/** The objections to a restart that apply even if people have accepted an outage. */
function restartObjections(evaluation: Evaluation, nodes: readonly string[]): readonly Objection[] {
  const relevant = without(evaluation, ({ traits }) => traits?.protectsQuorum === true);
  return objectionsForNodes(relevant, "restart", nodes);
}

/**
 * A node that sealwatch cannot reach may still vote. It counts as down only if the leader has lost it too, or if there
 * is no leader.
 */
function isDown({ nodes, leaderStatus, topology }: Evaluation, name: string): boolean {
  const view = viewOf(nodes, name);
  if (view === undefined || topology.entry?.hidesNodes === true) return false;
  if (view.contact === "answers") return !isUnsealed(view.status.state);
  if (view.contact !== "unreached") return view.contact === "closed";
  return (
    leaderStatus.by === "nobody" || topology.members.some((member) => member.name === name && member.health === "lost")
  );
}

/** After an election, autopilot doubts every node for some seconds. So an unsealed node counts until it is `lost`. */
function countsForQuorum({ state, health }: TopologyMember): boolean {
  return health === "healthy" || (state === "unsealed" && health === "doubtful");
}

const STATE_PHRASES: Readonly<Record<TopologyMember["state"], string>> = {
  unsealed: "is unhealthy",
  unreachable: "does not answer",
  sealed: "is sealed",
  waiting: "has not started",
  stopped: "is down",
  uninitialized: "has no data",
  removed: "has no data",
  foreign: "has no data",
};

/** Why the remaining nodes could not keep a leader without these nodes. */
export function objectToLoss(evaluation: Evaluation, names: readonly string[]): string | undefined {
  const { cluster, topology } = evaluation;
  const { ha, members } = topology;
  const left = members.map((member): TopologyMember => ({
    ...member,
    health: countsForQuorum(member) && !names.includes(member.name) ? "healthy" : "lost",
  }));
  if (tally({ ha, members: left }).tolerance >= countUnmatched(evaluation, names)) return undefined;
  const harm = ha === "raft" ? `${cluster} would have no quorum` : `no other node of ${cluster} could take over`;
  const unavailable = members.filter(
    (member) => member.voter && !countsForQuorum(member) && !names.includes(member.name),
  );
  if (unavailable.length === 0) return `${harm}. That needs a planned outage.`;
  const states = unavailable.map(({ name, state }) => `${name} ${STATE_PHRASES[state]}`).join(", ");
  return `${harm}, because ${states}. Bring ${unavailable.map(({ name }) => name).join(", ")} back first.`;
}

/** How many of these nodes match no known member, but may still be voters. An empty list stands for any one voter. */
function countUnmatched({ nodes, topology: { members } }: Evaluation, names: readonly string[]): number {
  if (names.length === 0) return 1;
  const isNode = (name: string): boolean => viewOf(nodes, name) !== undefined;
  const areAllMatched = members.every(({ name }) => isNode(name));
  return names.filter((name) => members.every((member) => member.name !== name) && !(areAllMatched && isNode(name)))
    .length;
}

/** This protects stopped nodes too. A node's data may be wiped only while the other nodes serve without it. */
function objectToWipe(evaluation: Evaluation, query: InstructionQuery): string | undefined {
  const { cluster, leaderStatus, nodes: views } = evaluation;
  const named = query.nodes.length === 0 ? views.map(({ name }) => name) : query.nodes;
  if (query.outage) {
    const open = views.find((view) => named.includes(view.name) && isUnsealed(view.status?.state));
    if (open !== undefined) return `${open.name} is still running and unsealed.`;
    // The rebuild that follows must be able to start and unseal them.
    const seals = objectionsForNodes(evaluation, "unseal", named).filter(({ name }) => name === SEALED_ON_PURPOSE);
    return describeWorst([...seals, ...restartObjections(evaluation, named)]);
  }
  const nodes = named.filter((name) => viewOf(views, name)?.status?.state !== "uninitialized");
  if (named.length > 0 && nodes.length === 0) return undefined;
  if (!hasConfirmedLeader(leaderStatus))
    return `${cluster} has no known leader, so this data may be needed. Bring the other nodes back first.`;
  if (nodes.includes(leaderStatus.node)) return `${leaderStatus.node} is the active node.`;
  // A node has problems of its own while it stops, starts and joins, and so has a non-voter. Those are ignored.
  const { nonMembers, members: listed } = evaluation.topology;
  const voteless = [...nonMembers, ...listed.flatMap(({ name, voter }) => (voter ? [] : name))];
  const excused = nodes.filter((name) => query.begun || voteless.includes(name));
  const problems = objectionsForNodes(withoutProblemsOf(evaluation, excused), "remove", nodes);
  const voting = nodes.filter((name) => !isKnownToBeOut(evaluation, query, name));
  const members = voting.filter((name) => listed.some((member) => member.name === name));
  const loss = members.length === 0 ? undefined : objectToLoss(evaluation, members);
  const known = voting.filter((name) => !hasLeft(evaluation, name));
  return (
    describeWorst(problems) ??
    loss ??
    (known.length === 0 ? undefined : objectToStop(evaluation, { ...query, nodes: known }))
  );
}

/**
 * Without a token, every node is assumed to be a voter. A run that has left a node out of raft knows better, and says
 * so in `despite`.
 */
function isKnownToBeOut({ nodes, members, at }: Evaluation, { despite = [] }: InstructionQuery, name: string): boolean {
  return despite.includes(NON_MEMBER) && members?.at !== at && !isUnsealed(viewOf(nodes, name)?.status?.state);
}

/**
 * Discovery drops a node that raft has removed. Such a node has certainly left if every member matches another node.
 */
function hasLeft({ nodes, members, topology: { entry } }: Evaluation, name: string): boolean {
  if (viewOf(nodes, name) !== undefined || name === entry?.name || members === undefined) return false;
  return members.value.length > 0 && members.value.every(({ id, node }) => node !== undefined && id !== name);
}

function withoutProblemsOf(evaluation: Evaluation, names: readonly string[]): Evaluation {
  return without(evaluation, ({ node }) => names.includes(node ?? ""));
}

function without(evaluation: Evaluation, isIgnored: (problem: FoundProblem) => boolean): Evaluation {
  const all = [...evaluation.problems, ...evaluation.consequences];
  return { ...evaluation, problems: all.filter((problem) => !isIgnored(problem)), consequences: [] };
}

/**
 * As part of a `peers.json` recovery the survivors stop, come back sealed and elect a leader. So once the recovery has
 * begun, only the problems of the other nodes count.
 */
function objectToRecovery(evaluation: Evaluation, query: InstructionQuery): string | undefined {
  const { nodes: survivors, begun, despite = [] } = query;
  const { topology, leaderStatus } = evaluation;
  const others = topology.members.filter(({ name, voter }) => voter && !survivors.includes(name));
  const back = others.find(({ state }) => state === "sealed" || state === "unsealed");
  if (back !== undefined) return `${back.name} is running and has its data. Start and unseal the other nodes instead.`;
  const relevant = begun
    ? without(withoutProblemsOf(evaluation, survivors), ({ traits }) => traits?.isQuorumSealed === true)
    : evaluation;
  const problems = objectionsForNodes(relevant, "peers.json", []);
  if (begun) return describeWorst(problems);
  if (hasConfirmedLeader(leaderStatus)) return `${leaderStatus.node} is active, so the quorum is there.`;
  // The member list dates from before the outage. A failed election may prove it wrong.
  const hasQuorum = topology.recovery === "none" && !(despite.includes(NO_LEADER) && others.length > 0);
  const needless = objectToPeersJson(topology) ?? (hasQuorum ? "a quorum is unsealed" : undefined);
  return needless === undefined ? describeWorst(problems) : `${needless}.`;
}
