import { canExplain } from "../evaluation/explained-problems.ts";
import { isAlertOfProblem } from "../evaluation/firing.ts";
import { SEALED_ON_PURPOSE } from "../evaluation/intentional-seal.ts";
import { RECOVERY_RUNBOOK, RECOVERY_RUNBOOKS } from "../../vocabulary/recovery-runbook.ts";
import { coversProblem, type NextAction } from "./next-action.ts";
import type { Problem } from "../evaluation/problem.ts";
import { PROBLEMS } from "../problems/index.ts";
import { actionFor, type ClusterStatusView, type ProblemView } from "../views/status-view.ts";

type Labels = Readonly<Record<string, string>>;

type AlertAction = {
  readonly next: NextAction | undefined;
  /** The runbook that leads to `next`, if that is a recovery step. */
  readonly recovery: string | undefined;
  /** The sentence of the problem that was found, if the alert stands for several and so states only their symptom. */
  readonly cause: string | undefined;
};

/**
 * Returns a function that selects the action for these alerts from a cluster's status. Returns undefined if none of the
 * alerts belongs to a problem of the diagnosis.
 */
export function alertActionSelector(
  alerts: readonly Labels[],
  runbook = "",
): ((view: ClusterStatusView) => AlertAction) | undefined {
  const causes = PROBLEMS.filter((problem) =>
    alerts.some(({ alertname = "" }) => isAlertOfProblem(alertname, problem)),
  );
  if (causes.length === 0) return undefined;
  return (view) => {
    const own = findProblem(view, alerts, causes);
    const next = own === undefined ? findAction(view, causes) : actionFor(view, own);
    // An intentional seal is announced as a notice.
    const cause = causes.length > 1 && own?.name !== SEALED_ON_PURPOSE ? own?.says : undefined;
    return { next, recovery: next && findRecovery(next, runbook), cause };
  };
}

function findProblem(
  { problems }: ClusterStatusView,
  alerts: readonly Labels[],
  causes: readonly Problem[],
): ProblemView | undefined {
  return problems.find(
    ({ name, node, mount }) =>
      causes.some((cause) => cause.name === name) &&
      alerts.some((labels) => (labels["vault_node"] || node) === node && (labels["mount"] ?? mount) === mount),
  );
}

/** An alert may have no listed problem: the problem may have ended, or may only be a consequence of another. */
function findAction(
  { next, condition, inCharge }: ClusterStatusView,
  causes: readonly Problem[],
): NextAction | undefined {
  if (inCharge && next?.isRunInCharge && causes.some(({ name }) => canExplain(inCharge, name))) return next;
  const isCovered = next !== undefined && causes.some((cause) => coversProblem(next, { ...cause, node: undefined }));
  return isCovered || condition === "Down" ? next : undefined;
}

/** These runbooks have their own subject, but also bring nodes back. */
const RECOVERS_TOO: ReadonlySet<string> = new Set(["kms-unavailable", "high-latency"]);

/** Never replaces a team's own runbook, or a runbook that gives the same advice. */
function findRecovery(next: NextAction, own: string): string | undefined {
  if (RECOVERY_RUNBOOKS.has(own)) return own;
  const isStep = next.runbook?.id === RECOVERY_RUNBOOK && next.problem === null;
  if (isStep && RECOVERS_TOO.has(own)) return own;
  const isShipped = PROBLEMS.some(({ runbook }) => runbook === own);
  return isStep && isShipped ? RECOVERY_RUNBOOK : undefined;
}
