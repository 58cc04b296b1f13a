import type { Timestamp } from "../../lib/clock.ts";
import { FACTS } from "../facts/index.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import type { FoundProblem, Evaluation } from "./evaluate.ts";
import { hasConfirmedLeader, leaderOf, viewOf } from "../observation/leader-status.ts";
import { isPlanned } from "./maintenance.ts";
import { PROBLEMS } from "../problems/index.ts";

/** How often to poll, so that a fault is confirmed within 25 s. */
export const WATCH_EVERY_MS = 5000;

/**
 * Five polls in a row, which is longer than an election or a quick restart. Five polls span 20 s, and the limit is
 * lower because timers jitter.
 */
export const CONFIRMED_MS = 18_000;

/**
 * Three polls, of which the last two bypass the cache. The first poll may see the fault 15 s late, because the
 * responses of audited reads are cached.
 */
const CONFIRMED_UNCACHED_MS = 8000;

/** Autopilot calls a stopped node unhealthy within this time. */
const AUTOPILOT_MS = 30_000;

/**
 * The problems that only an audited read reveals. Problems with their own `urgency` are left out: the quorum, for
 * example, is timed from the failures of its nodes.
 */
const AUDITED: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ needs }) => needs.some((fact) => FACTS[fact].policy.length > 0))
    .filter(({ traits }) => traits?.urgency === undefined)
    .map(({ name }) => name),
);

/** The problems that mean that there is no leader. One outage may pass through several of them. */
const OUTAGES: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ alert, runbook }) => alert === "VaultNoActiveNode" || runbook === "no-leader").map(
    ({ name }) => name,
  ),
);

/** When the first symptoms appeared, which may be before a problem was identified. */
export type Onsets = {
  readonly outage: Timestamp | undefined;
  /** The nodes that are sealed or do not respond. */
  readonly unavailable: ReadonlyMap<string, Timestamp>;
  /**
   * Identifies the leader and the unavailable nodes, and when they last changed. A change triggers every read at once.
   */
  readonly roles: { readonly key: string; readonly since: Timestamp };
  /** An audited read has shown a critical problem that is not confirmed yet. */
  readonly hasSuspicion: boolean;
};

export function updateOnsets({ at, nodes, problems, leaderStatus }: Evaluation, before: Onsets | undefined): Onsets {
  const unavailable = new Map(
    nodes.filter((view) => !isNodeUnsealed(view)).map(({ name }) => [name, before?.unavailable.get(name) ?? at]),
  );
  const key = JSON.stringify([leaderOf(leaderStatus), ...unavailable.keys()]);
  return {
    outage: problems.some(({ name }) => OUTAGES.has(name)) ? (before?.outage ?? at) : undefined,
    unavailable,
    roles: before?.roles.key === key ? before.roles : { key, since: at },
    hasSuspicion: problems.some(
      ({ name, severity, since }) => severity === "critical" && AUDITED.has(name) && at - since < CONFIRMED_MS,
    ),
  };
}

/** True if an alert waits only for confirmation, or for autopilot's current report on an unavailable node. */
export function needsFreshPoll({ unavailable, hasSuspicion }: Onsets, now: Timestamp): boolean {
  return (
    hasSuspicion || [...unavailable.values()].some((since) => now - since >= CONFIRMED_MS && now - since < AUTOPILOT_MS)
  );
}

/** Whether sealwatch raises an alert of its own for this problem. */
export function deservesCard({ severity, isConfirmed: isAudited }: FoundProblem): boolean {
  return severity === "critical" || isAudited === true;
}

/** The problems that people must be told about now, each dated from its first symptom. */
export function urgentProblems(evaluation: Evaluation, onsets: Onsets): readonly FoundProblem[] {
  return evaluation.problems
    .filter(deservesCard)
    .map((found) => ({ ...found, since: Math.min(found.since, onsetOf(found, onsets) ?? Infinity) }))
    .filter((found) => found.isSettled || isConfirmed(found, onsets, evaluation.at))
    .filter((found) => !isPlanned(found, evaluation));
}

function isConfirmed({ name, since, traits }: FoundProblem, { roles }: Onsets, at: Timestamp): boolean {
  if (traits?.urgency === "when-settled") return false;
  if (at - since >= CONFIRMED_MS) return true;
  // If the nodes' roles have been stable for that long, no election or restart can explain the problem.
  return AUDITED.has(name) && at - since >= CONFIRMED_UNCACHED_MS && at - roles.since >= CONFIRMED_MS;
}

function onsetOf({ name, traits }: FoundProblem, { outage, unavailable }: Onsets): Timestamp | undefined {
  if (OUTAGES.has(name)) return outage;
  // The quorum has been at risk since the latest node failure.
  return traits?.urgency === "by-nodes" && unavailable.size > 0 ? Math.max(...unavailable.values()) : undefined;
}

/** True only if this poll shows that a problem has ended. A sealed node that stops responding has not recovered. */
export function isOver(
  { name, node, mount }: Pick<FoundProblem, "name" | "node"> & { readonly mount?: string | undefined },
  evaluation: Evaluation,
): boolean {
  const { problems, consequences, unknown, unchecked = [], leaderStatus, nodes, topology } = evaluation;
  const found = [...problems, ...consequences];
  if ([...unknown, ...unchecked].some((each) => each.name === name)) return false;
  if (OUTAGES.has(name)) return hasConfirmedLeader(leaderStatus) && !found.some((each) => OUTAGES.has(each.name));
  if (found.some((each) => each.name === name && each.node === node && each.mount === mount)) return false;
  const view = node === undefined ? undefined : viewOf(nodes, node);
  if (view === undefined) return hasConfirmedLeader(leaderStatus);
  // The node has left only if every member matches a configured node. An unmatched member could be this node.
  const hasLeft = topology.members.every((member) => member.name !== node && viewOf(nodes, member.name) !== undefined);
  const { traits } = PROBLEMS.find((each) => each.name === name) ?? {};
  return (
    isNodeUnsealed(view) ||
    (hasConfirmedLeader(leaderStatus) && (hasLeft || (traits?.urgency === "by-nodes" && topology.tolerance > 0)))
  );
}

/** The alert that Alertmanager sends for a problem, with the shipped rules and inhibitions. */
export function alertOf({ name, alert = name, traits }: FoundProblem, { nodes }: Evaluation): string {
  if (alert !== "VaultNoActiveNode") return alert;
  if (nodes.every(({ contact }) => contact !== "answers")) return "VaultClusterUnreachable";
  return traits?.isQuorumSealed === true ? "VaultClusterSealed" : alert;
}
