import type { Timestamp } from "../../lib/clock.ts";
import type { Instruction } from "../../vocabulary/manual-remedy.ts";
import { PLANNED_PROCEDURES, type Procedure } from "../../vocabulary/procedure.ts";
import { RECOVERY_RUNBOOKS } from "../../vocabulary/recovery-runbook.ts";
import { chargeDeclarationOf } from "../../runbook/in-charge.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { hostCallOf } from "../../vocabulary/host-calls.ts";
import { enclosingInclude, runbookAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import type { FinishedRun, OpenRun } from "./run.ts";
import { isAtWork } from "./same-work.ts";

/** How long a node may be down after the run's latest task or call for it. */
export const MAINTENANCE_MS = 30 * 60_000;

/** An extension counts from the request, so a double click adds nothing. */
export const EXTENSION_MS = 60 * 60_000;

/** Undefined unless the run has taken a node down on purpose. Its time limit may have passed. */
export function maintenanceOfRun(run: OpenRun | FinishedRun): OpenRun["maintenance"] {
  return run.status === "open" && isAtWork(run) ? run.maintenance : undefined;
}

/** Follows the nodes that the run takes down on purpose. A recovery means that the work has left its plan. */
export function withMaintenance(run: OpenRun, event: RunEvent): OpenRun {
  const { maintenance } = run;
  if (maintenance !== undefined && leavesPlan(run, event)) return { ...run, maintenance: undefined };
  if (maintenance !== undefined && event.type === "Said" && event.kind === "extended")
    return { ...run, maintenance: { ...maintenance, until: Math.max(maintenance.until, event.at + EXTENSION_MS) } };
  const work = workIn(run, event);
  const procedure = work && plannedProcedureAt(run, work.step);
  return work === undefined || procedure === undefined
    ? run
    : { ...run, maintenance: afterWork(maintenance, { ...work, procedure }, event.at) };
}

function leavesPlan(run: OpenRun, event: RunEvent): boolean {
  if (event.type === "ManualBegun") return event.guard?.state === "shown" && event.guard.remedy.outage;
  if (event.type === "StepAttempted") return isOutageCall(event);
  const step = event.type === "IncludeBegun" ? stepAtPath(run, event.step) : undefined;
  return step !== undefined && "include" in step && RECOVERY_RUNBOOKS.has(step.include);
}

function isOutageCall({ plan }: Extract<RunEvent, { type: "StepAttempted" }>): boolean {
  return hostCallOf(plan.call)?.remedy?.outage === true;
}

/** Without `takesDown`, the work brings a node back. */
type Work = { readonly step: string; readonly nodes: readonly string[]; readonly takesDown: boolean };

const TAKES_DOWN: ReadonlySet<Instruction["kind"]> = new Set(["restart", "stop", "wipe"]);

function workIn(run: OpenRun, event: RunEvent): Work | undefined {
  if (event.type === "StepAttempted" && !isOutageCall(event)) {
    const { node } = event.plan.call.with;
    const takesDown = event.plan.danger !== "reversible";
    return typeof node === "string" && node !== "" ? { step: event.step, nodes: [node], takesDown } : undefined;
  }
  if (event.type === "WaitBegun")
    return watchesOperator(run, event) ? { step: event.step, nodes: [], takesDown: true } : undefined;
  if (event.type !== "ManualBegun" || event.guard?.state !== "shown" || event.guard.remedy.outage) return undefined;
  // An instruction that comes back after it was withdrawn gets no more time.
  if ("guard" in run.phase && run.phase.guard?.wasShown) return undefined;
  const { kind, nodes } = event.guard.remedy;
  return { step: event.step, nodes, takesDown: TAKES_DOWN.has(kind) };
}

/** A Kubernetes operator chooses the pods itself, and the run only watches its upgrade. */
function watchesOperator(run: OpenRun, { step, call }: Extract<RunEvent, { type: "WaitBegun" }>): boolean {
  const isOwned = Boolean(run.site?.placement?.kubernetes?.owner);
  return isOwned && call.name === "vault.upgrade-order" && plannedProcedureAt(run, step) === "upgrade";
}

/** The innermost runbook that is a recovery or declares a procedure decides. */
function plannedProcedureAt(run: OpenRun, path: string): Procedure | undefined {
  const runbook = runbookAt(run, path);
  if (RECOVERY_RUNBOOKS.has(runbook.id)) return undefined;
  const { procedure } = chargeDeclarationOf(runbook) ?? {};
  if (procedure !== undefined) return PLANNED_PROCEDURES.has(procedure) ? procedure : undefined;
  const include = enclosingInclude(run, path);
  return include === undefined ? undefined : plannedProcedureAt(run, include);
}

function afterWork(
  before: OpenRun["maintenance"],
  { nodes, takesDown, procedure }: Work & { readonly procedure: Procedure },
  at: Timestamp,
): OpenRun["maintenance"] {
  const until = at + MAINTENANCE_MS;
  const isSame = before?.nodes.join(" ") === nodes.join(" ");
  if (before !== undefined && (isSame || (!takesDown && before.nodes.length === 0)))
    return { ...before, ...(takesDown && { requestedAt: at }), until: Math.max(before.until, until) };
  return takesDown ? { procedure, nodes: [...nodes], since: at, requestedAt: at, until } : before;
}
