import type { Timestamp } from "../../lib/clock.ts";
import { ALERTS_OF_A_SEAL, SEALED_ON_PURPOSE } from "./intentional-seal.ts";
import type { ProblemTraits } from "./problem-traits.ts";

/** An alert that fires for a cluster, or for sealwatch itself. Its texts are untrusted. */
export type FiringAlertSummary = {
  readonly name: string;
  readonly severity: string | undefined;
  readonly node: string | undefined;
  readonly summary: string | undefined;
  readonly runbook: string | undefined;
  readonly since: Timestamp | undefined;
  /** The alert was silenced, so it may have ended without a notification. */
  readonly mayHaveEnded?: boolean;
};

export type FiringAlerts = {
  readonly firing: readonly FiringAlertSummary[];
  /** Why the list may be incomplete. */
  readonly unread?: string | undefined;
  /** Neither Alertmanager nor Prometheus is configured. */
  readonly isOff?: true;
};

type ProblemRef = {
  readonly name: string;
  readonly alert?: string;
  readonly traits?: ProblemTraits;
  readonly node?: string | undefined;
};

export function isAlertOfProblem(alert: string, problem: ProblemRef): boolean {
  return problem.alert === alert || problem.traits?.narrowerAlerts?.includes(alert) === true;
}

/** The alerts that match none of these problems, critical alerts first. */
export function alertsWithoutProblem(
  firing: readonly FiringAlertSummary[],
  found: readonly ProblemRef[],
): readonly FiringAlertSummary[] {
  const standsFor = ({ name, node }: FiringAlertSummary, problem: ProblemRef): boolean =>
    (node === undefined || problem.node === undefined || node === problem.node) &&
    (isAlertOfProblem(name, problem) || (problem.name === SEALED_ON_PURPOSE && ALERTS_OF_A_SEAL.has(name)));
  return firing
    .filter((alert) => !found.some((problem) => standsFor(alert, problem)))
    .toSorted((left, right) => Number(right.severity === "critical") - Number(left.severity === "critical"));
}
