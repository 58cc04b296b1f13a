import type { RecordedCharge } from "../../diagnosis/advice/recorded-run.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { byReach } from "../../vocabulary/procedure.ts";
import { chargeDeclarationOf } from "../../runbook/in-charge.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { childPath, firstStepOfPhase, ownSteps, plainPath, stepAtPath } from "../../runbook/steps.ts";
import type { RunEvent } from "../engine/events.ts";
import { replay } from "../engine/evolve.ts";
import { isByHand } from "../engine/fallback.ts";
import { isWithdrawn } from "../engine/guard.ts";
import type { OpenRun, Phase, Run } from "../engine/run.ts";
import { isAtWork } from "../engine/same-work.ts";

const STATUSES: Readonly<Partial<Record<Phase["name"], RecordedCharge["status"]>>> = {
  gate: "approval",
  held: "paused",
  locking: "paused",
  stuck: "failed",
  unknown: "failed",
};

/** Undefined unless the run's runbook, or an included one that is running, has taken charge of the cluster. */
export function recordedChargeOf(events: readonly RunEvent[], run: Run = replay(events)): RecordedCharge | undefined {
  if (run.status !== "open" || !isAtWork(run)) return undefined;
  const charges = runningRunbooks(run).flatMap((running) => chargeTakenBy(run, running) ?? []);
  const [charge] = charges.toSorted(byReach);
  if (charge === undefined) return undefined;
  const { phase } = run;
  const task = run.steps.find(({ id }) => "step" in phase && id === phase.step);
  return {
    ...charge,
    explains: charges.flatMap(({ explains }) => explains),
    title: run.runbook.title,
    leader: run.assignee.name,
    task: (task?.title ?? "Verify the result").replaceAll("`", ""),
    status: isWithdrawn(phase) ? "paused" : isByHand(run) ? "open" : (STATUSES[phase.name] ?? "open"),
    ...(phase.name === "unknown" && { isOutcomeUnknown: true }),
    activeAt: events.findLast(isActivity)?.at ?? run.startedAt,
    nodes: nodesAtWork(events),
  };
}

/** `path` is the path of the step that includes the runbook. */
type RunningRunbook = { readonly runbook: Runbook; readonly path?: string; readonly at: Timestamp };

function runningRunbooks(run: OpenRun): readonly RunningRunbook[] {
  const included = run.steps.flatMap(({ id, kind, status, startedAt = run.startedAt }) => {
    const step = kind === "include" && status === "running" ? stepAtPath(run, id) : undefined;
    const runbook = step !== undefined && "include" in step ? run.included[step.include] : undefined;
    return runbook === undefined ? [] : [{ runbook, path: id, at: startedAt }];
  });
  return [{ runbook: run.runbook, at: run.startedAt }, ...included];
}

function chargeTakenBy(
  { steps }: OpenRun,
  { runbook, path, at }: RunningRunbook,
): Pick<RecordedCharge, "procedure" | "explains" | "since" | "isPreparing"> | undefined {
  const declaration = chargeDeclarationOf(runbook);
  if (declaration === undefined) return undefined;
  const { procedure, fromPhase, explains = [] } = declaration;
  const startOf = (phase: string | undefined): Timestamp | undefined => {
    const first = phase === undefined ? undefined : firstStepOfPhase(runbook, phase);
    if (first === undefined) return at;
    const wanted = path === undefined ? first.id : childPath(path, first.id);
    const reached = steps.find(({ id, status }) => plainPath(id) === wanted && status !== "pending");
    return reached && (reached.startedAt ?? reached.endedAt ?? at);
  };
  const since = startOf(fromPhase);
  if (since === undefined) return undefined;
  const [, second] = new Set(ownSteps(runbook).flatMap(({ step }) => step.phase ?? []));
  return { procedure, explains, since, ...(startOf(second) === undefined && { isPreparing: true }) };
}

function isActivity(event: RunEvent): boolean {
  return event.type === "StepStarted" || ("by" in event && event.by !== undefined);
}

/** The nodes of the latest call or remedy. A remedy that was withdrawn before people saw it has touched none. */
function nodesAtWork(events: readonly RunEvent[]): RecordedCharge["nodes"] {
  const last = events.findLast(
    (event) => event.type === "StepAttempted" || (event.type === "ManualBegun" && event.guard !== undefined),
  );
  if (last?.type === "StepAttempted") {
    const { node } = last.plan.call.with;
    return typeof node === "string" ? [node] : undefined;
  }
  const guard = last?.type === "ManualBegun" ? last.guard : undefined;
  if (guard?.wasShown === false) return [];
  return guard === undefined || guard.remedy.nodes.length === 0 ? undefined : [...guard.remedy.nodes];
}
