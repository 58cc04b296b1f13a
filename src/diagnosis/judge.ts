import type { Timestamp } from "../lib/clock.ts";
import type { FactName, Facts } from "./facts/index.ts";
import type { FiringAlerts } from "./firing.ts";
import { leaderOf, type Lead } from "./lead.ts";
import { yieldToSeals } from "./on-purpose.ts";
import type { NodeView } from "./picture.ts";
import { fill, followsFrom, type Finding, type Problem, type Remedy, type Seen } from "./problem.ts";
import { withSafeAdvice } from "./safe-advice.ts";
import type { Topology } from "./topology.ts";
import { topologyOf } from "./topology.ts";

/** A problem that is present, with the sentences that every interface shows. */
export type FoundProblem = Pick<Problem, "name" | "severity" | "alert" | "runbook"> & {
  /** Undefined if it concerns the whole cluster. */
  readonly node: string | undefined;
  readonly since: Timestamp;
  /** It has lasted longer than a healthy cluster can look like this. */
  readonly isSettled: boolean;
  readonly says: string;
  readonly helps: string;
  readonly detail: string | undefined;
  /** The remedies that would do harm now, each with the reason. */
  readonly forbids: readonly { readonly remedy: Remedy; readonly why: string }[];
  readonly forbidsAt?: Problem["forbidsAt"];
  /** The nodes that another problem's cure stops in spite of this one's ban on restarts. */
  readonly exempt?: readonly string[];
  /** `helps` lacks a remedy that it usually orders, and says why. */
  readonly isWithheld?: true;
  /** The problem's usual sentences, if this occurrence has its own. */
  readonly general?: Pick<Problem, "says" | "helps">;
  /** A consequence of a seal on purpose. Its alert still fires. */
  readonly isIntended?: true;
};

/** What is wrong with a cluster, and what could not be determined. */
export type Judgement = {
  readonly cluster: string;
  readonly at: Timestamp;
  readonly nodes: readonly NodeView[];
  readonly lead: Lead;
  readonly topology: Topology;
  /** Raft's members as a leader last reported them. Without a leader, HashiCorp's Vault does not report them. */
  readonly members: Seen["last"]["members"];
  /** The worst first. */
  readonly problems: readonly FoundProblem[];
  /** Problems that are only a consequence of one in `problems`. */
  readonly consequences: readonly FoundProblem[];
  /** Problems that can be neither confirmed nor ruled out, each with the reason. */
  readonly unknown: readonly UnknownProblem[];
  /** Problems that were not looked for, because their collector is off. */
  readonly unchecked?: readonly UnknownProblem[];
  /** What people are doing to the cluster through sealwatch. */
  readonly operations?: Facts["operations"] | undefined;
  /** Only in looks that show the cluster's status to people. */
  readonly alerts?: FiringAlerts;
  readonly namespaces?: Seen["facts"]["namespaces"];
};

export type UnknownProblem = {
  readonly name: string;
  readonly why: string;
  /** A second look a few seconds later can decide it. */
  readonly needsSecondLook: boolean;
  /** This product never reports it, so there is nothing to fix. */
  readonly isNeverTold?: true;
  readonly isOff?: true;
};

/** What one look passes on to the next. Plain JSON. */
export type Memory = {
  readonly at: Timestamp;
  /** Undefined if there was no leader, or none was known. */
  readonly leader?: string | undefined;
  readonly last: Seen["last"];
  /** When each problem was first seen, by its name and node. */
  readonly since: Readonly<Record<string, Timestamp>>;
};

/** After a longer gap between looks the cluster may have recovered meanwhile, so problems count as new. */
const SAME_TROUBLE_MS = 15 * 60_000;

/** Checks one look for every problem. A problem that is unknown at this look keeps its start time for the next. */
export function judge(
  problems: readonly Problem[],
  seen: Seen,
  before: Memory | undefined,
): { readonly judgement: Judgement; readonly memory: Memory } {
  const since = before === undefined || Math.abs(seen.at - before.at) > SAME_TROUBLE_MS ? {} : before.since;
  const verdicts = problems.map((problem) => ({ problem, ...examine(problem, seen) }));
  const unknown = verdicts.flatMap(({ problem: { name }, untold }) =>
    untold === undefined ? [] : [{ name, ...untold }],
  );
  const found = verdicts
    .flatMap(({ problem, findings }) => findings.map((finding) => toFound(problem, finding, { seen, since })))
    .toSorted(byWeight);
  const isConsequence = (each: FoundProblem): boolean => found.some((cause) => explains(problems, cause, each));
  const kept = Object.entries(since).filter(([key]) => unknown.some(({ name }) => key.startsWith(`${name} `)));
  return {
    judgement: withSafeAdvice(problems, {
      cluster: seen.cluster,
      at: seen.at,
      nodes: seen.nodes,
      lead: seen.lead,
      topology: topologyOf(seen),
      members: seen.last.members,
      ...yieldToSeals(seen, {
        problems: found.filter((each) => !isConsequence(each)),
        consequences: found.filter(isConsequence),
      }),
      unknown: unknown.filter(({ isOff }) => isOff !== true),
      unchecked: unknown.filter(({ isOff }) => isOff === true),
      namespaces: seen.facts.namespaces,
      operations: seen.last.operations?.value,
    }),
    memory: {
      at: seen.at,
      leader: leaderOf(seen.lead),
      last: seen.last,
      since: Object.fromEntries([...kept, ...found.map((each) => [keyOf(each.name, each.node), each.since] as const)]),
    },
  };
}

type Verdict = {
  readonly findings: readonly Finding[];
  readonly untold?: Omit<UnknownProblem, "name">;
};

function examine(problem: Problem, seen: Seen): Verdict {
  const told: Partial<Record<FactName, unknown>> = {};
  for (const name of problem.needs) {
    const fact = seen.facts[name];
    if ("untold" in fact) {
      const { untold, first, isNever, isOff } = fact;
      const never = { ...(isNever && { isNeverTold: isNever }), ...(isOff && { isOff }) };
      return { findings: [], untold: { why: untold.message, needsSecondLook: first !== undefined, ...never } };
    }
    told[name] = fact.value;
  }
  const findings = problem.find({ ...seen, ...(told as Facts) });
  const why = findings.length === 0 ? problem.doubt?.(seen) : undefined;
  return why === undefined ? { findings } : { findings, untold: { why, needsSecondLook: false } };
}

function toFound(
  problem: Problem,
  finding: Finding,
  { seen, since: known }: { readonly seen: Seen; readonly since: Memory["since"] },
): FoundProblem {
  const { name, severity, alert, forbidsAt, settlesMs } = problem;
  const { says, helps, forbids = {} } = { ...problem, ...finding };
  const { node, detail, runbook = problem.runbook } = finding;
  const isReworded = says !== problem.says || helps !== problem.helps;
  const names = { cluster: seen.cluster, node };
  const since = Math.min(seen.at, finding.since ?? known[keyOf(name, node)] ?? seen.at);
  return {
    name,
    severity,
    ...(alert === undefined ? {} : { alert }),
    ...(runbook === undefined ? {} : { runbook }),
    node,
    since,
    isSettled: seen.at - since >= settlesMs,
    says: fill(says, names),
    helps: fill(helps, names),
    ...(isReworded && { general: { says: fill(problem.says, names), helps: fill(problem.helps, names) } }),
    detail,
    forbids: Object.entries(forbids).map(([remedy, why]) => ({ remedy: remedy as Remedy, why: fill(why, names) })),
    ...(forbidsAt === undefined ? {} : { forbidsAt }),
  };
}

function keyOf(name: string, node: string | undefined): string {
  return `${name} ${node ?? ""}`;
}

/** The worst first, then the oldest. */
function byWeight(left: FoundProblem, right: FoundProblem): number {
  const rank = ({ severity }: FoundProblem): number => (severity === "critical" ? 0 : 1);
  return rank(left) - rank(right) || left.since - right.since;
}

/** An unsettled cause does not hide a settled problem: an alert must not resolve because of a guess. */
function explains(problems: readonly Problem[], cause: FoundProblem, other: FoundProblem): boolean {
  const problem = problems.find(({ name }) => name === cause.name);
  return problem !== undefined && followsFrom(other, problem, cause.node) && (cause.isSettled || !other.isSettled);
}
