import { valuesOf } from "../../alerting/records/read-alerts.ts";
import { isAlertOfProblem } from "../../diagnosis/firing.ts";
import { coversProblem, RECOVERY_RUNBOOK, RECOVERY_RUNBOOKS, type NextAction } from "../../diagnosis/next-action.ts";
import type { Problem } from "../../diagnosis/problem.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { actionFor, type ClusterStatusView } from "../../diagnosis/status-view.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { AlertFact, AlertGroup } from "../../runs/runner/ports.ts";
import type { Insight } from "../insight.ts";
import type { AlertCard } from "../render/alert-card.ts";
import type { MatchAlert } from "./match-alert.ts";

export type AlertActionReader = (
  group: AlertGroup,
) => Promise<Pick<AlertCard, "next" | "recovery"> & { readonly againAt?: Timestamp }>;

/** The action changes without a notification, so a card that may show one is rendered again. */
const REFRESH_MS = 10_000;
const STALE_MS = 60_000;

/** Only the newest cards show an action: in a storm, their edits would use up Slack's rate limit. */
const MAX_CARDS = 20;

/** Finds the next action for the card of an alert that a problem of the diagnosis stands for. */
export function createAlertActionReader(read: Insight["cluster"], match: MatchAlert, clock: Clock): AlertActionReader {
  let newest = new Map<string, Timestamp>();
  return async (group) => {
    const alerts = group.alerts.filter(({ status }) => status === "firing" && group.status === "firing");
    const [cluster, other] = valuesOf({ ...group, alerts }, "vault_cluster");
    const names = valuesOf({ ...group, alerts }, "alertname");
    const causes = PROBLEMS.filter((problem) => names.some((name) => isAlertOfProblem(name, problem)));
    if (cluster === undefined || other !== undefined || causes.length === 0) {
      newest.delete(group.key);
      return {};
    }
    const byAge = [...newest.set(group.key, group.startsAt)].toSorted(([, left], [, right]) => right - left);
    newest = new Map(byAge.slice(0, MAX_CARDS));
    if (!newest.has(group.key)) return {};
    const view = await read(cluster);
    const next = view && clock.now() - view.at <= STALE_MS ? findAction(view, alerts, causes) : undefined;
    return { next, recovery: next && findRecovery(next, match, group), againAt: clock.now() + REFRESH_MS };
  };
}

/** An alert may outlast its problem, or stand for one that is only a consequence. */
function findAction(
  view: ClusterStatusView,
  alerts: readonly AlertFact[],
  causes: readonly Problem[],
): NextAction | undefined {
  const { problems, next, condition } = view;
  const own = problems.find(
    ({ name, node, mount }) =>
      causes.some((cause) => cause.name === name) &&
      alerts.some(({ labels }) => (labels["vault_node"] || node) === node && (labels["mount"] ?? mount) === mount),
  );
  if (own !== undefined) return actionFor(view, own);
  const isCovered = next !== undefined && causes.some((cause) => coversProblem(next, { ...cause, node: undefined }));
  return isCovered || condition === "Down" ? next : undefined;
}

/** Never replaces a team's own runbook, or one that gives the same advice. */
function findRecovery(next: NextAction, match: MatchAlert, group: AlertGroup): string | undefined {
  const own = match(group)?.runbook ?? "";
  if (RECOVERY_RUNBOOKS.has(own)) return own;
  const isStep = next.runbook?.id === RECOVERY_RUNBOOK && next.problem === null;
  const isShipped = PROBLEMS.some(({ runbook }) => runbook === own);
  return isStep && isShipped && match(group, RECOVERY_RUNBOOK) !== undefined ? RECOVERY_RUNBOOK : undefined;
}
