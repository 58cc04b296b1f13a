import type { Timestamp } from "../../lib/clock.ts";
import { FACTS } from "../facts/index.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import type { FoundProblem, Evaluation } from "./evaluate.ts";
import { hasConfirmedLeader, leaderOf, viewOf } from "../observation/leader-status.ts";
import { SEALED_ON_PURPOSE } from "./intentional-seal.ts";
import { PROBLEMS } from "../problems/index.ts";

/** How often to poll, so that a fault is confirmed within 25 s. */
export const WATCH_EVERY_MS = 5000;

/** Five polls in a row, which outlast an election or a quick restart. Less than their 20 s, because timers jitter. */
export const CONFIRMED_MS = 18_000;

/** Three polls, of which the last two bypass the cache. The first may come 15 s after the fault: audited reads are shared. */
const CONFIRMED_UNCACHED_MS = 8000;

/** Autopilot calls a stopped node unhealthy within this time. */
const AUTOPILOT_MS = 30_000;

/** A forgotten upgrade must not hide a node for ever. */
const UPGRADE_MS = 30 * 60_000;

/** The problems that only an audited read shows. The quorum is dated by its nodes instead. */
const AUDITED: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ needs }) => needs.some((fact) => FACTS[fact].policy.length > 0))
    .filter(({ traits }) => traits?.urgency === undefined)
    .map(({ name }) => name),
);

/** The ways of having no leader. One outage may pass through several. */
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
  /** Who leads and who is unavailable, and since when that is so. A change triggers every read at once. */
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

/** True if a card waits only for confirmation, or for autopilot's current report on a node that is unavailable. */
export function needsFreshPoll({ unavailable, hasSuspicion }: Onsets, now: Timestamp): boolean {
  return (
    hasSuspicion || [...unavailable.values()].some((since) => now - since >= CONFIRMED_MS && now - since < AUTOPILOT_MS)
  );
}

/** Whether sealwatch raises an alert of its own for it. */
export function deservesCard({ severity, isConfirmed: isAudited }: FoundProblem): boolean {
  return severity === "critical" || isAudited === true;
}

/** The problems that people must hear of now, each dated from its first sign. */
export function urgentProblems(evaluation: Evaluation, onsets: Onsets): readonly FoundProblem[] {
  return evaluation.problems
    .filter(deservesCard)
    .map((found) => ({ ...found, since: Math.min(found.since, onsetOf(found, onsets) ?? Infinity) }))
    .filter((found) => found.isSettled || isConfirmed(found, onsets, evaluation.at))
    .filter((found) => !isPartOfUpgrade(found, evaluation));
}

function isConfirmed({ name, since, traits }: FoundProblem, { roles }: Onsets, at: Timestamp): boolean {
  if (traits?.urgency === "when-settled") return false;
  if (at - since >= CONFIRMED_MS) return true;
  // No election or restart explains it while the roles have lasted that long.
  return AUDITED.has(name) && at - since >= CONFIRMED_UNCACHED_MS && at - roles.since >= CONFIRMED_MS;
}

function onsetOf({ name, traits }: FoundProblem, { outage, unavailable }: Onsets): Timestamp | undefined {
  if (OUTAGES.has(name)) return outage;
  // The node that went last put the quorum at risk.
  return traits?.urgency === "by-nodes" && unavailable.size > 0 ? Math.max(...unavailable.values()) : undefined;
}

/** An upgrade takes one node down at a time, which stops only a cluster with none to spare. A rollback stops all. */
export function isPartOfUpgrade(
  { name, since, traits }: FoundProblem,
  { at, operations, nodes, topology }: Evaluation,
): boolean {
  if (operations?.upgrade === undefined || at - since >= UPGRADE_MS) return false;
  if (name === SEALED_ON_PURPOSE) return operations.seals.every(({ run }) => run === operations.upgrade?.run);
  if (nodes.filter((view) => !isNodeUnsealed(view)).length > 1) return false;
  return traits?.expectedDuring === "upgrade" || (OUTAGES.has(name) && topology.voters === topology.needed);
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
  // A member that matches no configured node could be this one.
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
