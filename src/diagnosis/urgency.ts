import type { Timestamp } from "../lib/clock.ts";
import { isOpen } from "./facts/operations.ts";
import type { FoundProblem, Judgement } from "./judge.ts";
import { isLed, viewOf } from "./lead.ts";
import { ON_PURPOSE } from "./on-purpose.ts";
import { PROBLEMS } from "./problems/index.ts";

/** How often to look, so that a fault is confirmed within 25 s. */
export const WATCH_EVERY_MS = 5000;

/** Five looks in a row, which outlast an election or a quick restart. Less than their 20 s, because timers jitter. */
const CONFIRMED_MS = 18_000;

/** Autopilot calls a stopped node unhealthy within this time. */
const AUTOPILOT_MS = 30_000;

/** A forgotten upgrade must not hide a node for ever. */
const UPGRADE_MS = 30 * 60_000;

const QUORUM = "quorum-at-risk";

/** Ordinary work looks like these for minutes, as when a new namespace awaits its key holders. */
const SLOW: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ name, settlesMs }) => settlesMs >= 120_000 && name !== QUORUM).map(({ name }) => name),
);

/** The ways of having no leader. One outage may pass through several. */
const OUTAGES: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ alert, runbook }) => alert === "VaultNoActiveNode" || runbook === "no-leader").map(
    ({ name }) => name,
  ),
);

/** The first signs of trouble, which may be older than the problem that names it. */
export type Onsets = {
  readonly outage: Timestamp | undefined;
  /** The nodes that are sealed or do not answer. */
  readonly away: ReadonlyMap<string, Timestamp>;
};

export function followOnsets({ at, nodes, problems }: Judgement, before: Onsets | undefined): Onsets {
  return {
    outage: problems.some(({ name }) => OUTAGES.has(name)) ? (before?.outage ?? at) : undefined,
    away: new Map(nodes.filter((view) => !isOpen(view)).map(({ name }) => [name, before?.away.get(name) ?? at])),
  };
}

/** True if a node has been away for so long that only autopilot's current word on it is missing. */
export function awaitsAutopilot({ away }: Onsets, now: Timestamp): boolean {
  return [...away.values()].some((since) => now - since >= CONFIRMED_MS && now - since < AUTOPILOT_MS);
}

/** The critical problems that people must hear of now, each dated from its first sign. */
export function urgentProblems(judgement: Judgement, onsets: Onsets): readonly FoundProblem[] {
  return judgement.problems
    .filter(({ severity }) => severity === "critical")
    .map((found) => ({ ...found, since: Math.min(found.since, onsetOf(found, onsets) ?? Infinity) }))
    .filter(({ name, since, isSettled }) => isSettled || (!SLOW.has(name) && judgement.at - since >= CONFIRMED_MS))
    .filter((found) => !isPartOfUpgrade(found, judgement));
}

function onsetOf({ name }: FoundProblem, { outage, away }: Onsets): Timestamp | undefined {
  if (OUTAGES.has(name)) return outage;
  // The node that went last put the quorum at risk.
  return name === QUORUM && away.size > 0 ? Math.max(...away.values()) : undefined;
}

/** An upgrade takes one node away at a time, which stops only a cluster with none to spare. A rollback stops all. */
function isPartOfUpgrade({ name, since }: FoundProblem, { at, operations, nodes, topology }: Judgement): boolean {
  if (operations?.upgrade === undefined || at - since >= UPGRADE_MS) return false;
  if (name === ON_PURPOSE) return operations.seals.every(({ run }) => run === operations.upgrade?.run);
  if (nodes.filter((view) => !isOpen(view)).length > 1) return false;
  return name === "sealed-node" || name === QUORUM || (OUTAGES.has(name) && topology.voters === topology.needed);
}

/** True only if this look shows that a problem has ended. A sealed node that stops answering has not recovered. */
export function isOver({ name, node }: Pick<FoundProblem, "name" | "node">, judgement: Judgement): boolean {
  const { problems, consequences, unknown, unchecked = [], lead, nodes, topology } = judgement;
  const found = [...problems, ...consequences];
  if ([...unknown, ...unchecked].some((each) => each.name === name)) return false;
  if (OUTAGES.has(name)) return isLed(lead) && !found.some((each) => OUTAGES.has(each.name));
  if (found.some((each) => each.name === name && each.node === node)) return false;
  const view = node === undefined ? undefined : viewOf(nodes, node);
  if (view === undefined) return isLed(lead);
  // A member that matches no configured node could be this one.
  const hasLeft = topology.seats.every((seat) => seat.name !== node && viewOf(nodes, seat.name) !== undefined);
  return isOpen(view) || (isLed(lead) && (hasLeft || (name === QUORUM && topology.tolerance > 0)));
}

/** The alert that Alertmanager sends for a problem, with the shipped rules and inhibitions. */
export function alertOf({ name, alert = name }: FoundProblem, { nodes }: Judgement): string {
  if (alert !== "VaultNoActiveNode") return alert;
  if (nodes.every(({ contact }) => contact !== "answers")) return "VaultClusterUnreachable";
  return name === "majority-sealed" || name === "waiting-pods" ? "VaultClusterSealed" : alert;
}
