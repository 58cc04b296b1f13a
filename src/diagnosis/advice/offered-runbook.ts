import { adviceAction } from "./next-action.ts";
import type { ClusterStatusView } from "../views/status-view.ts";

/** A team's own set of runbooks may lack the runbook of the next action. The problem's runbook is then offered. */
export function withOfferedRunbook(view: ClusterStatusView, offered: ReadonlyMap<string, unknown>): ClusterStatusView {
  const problem = view.problems.find(({ isCovered }) => isCovered);
  return problem && view.next?.runbook && !offered.has(view.next.runbook.id)
    ? { ...view, next: { ...view.next, runbook: adviceAction(view, problem).runbook } }
    : view;
}
