import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { NEXT_STEP_CHECK } from "../../vocabulary/manual-remedy.ts";
import { RECOVERY_RUNBOOKS } from "../../vocabulary/recovery-runbook.ts";
import { readInputText } from "../../runbook/input-value.ts";
import { allSteps, stepAtPath } from "../../runbook/steps.ts";
import type { FinishedRun, OpenRun } from "./run.ts";

/** What someone is about to start. An input that is not given yet matches any value. */
export type Work = {
  readonly runbook: string;
  readonly cluster: string | undefined;
  readonly inputs: Readonly<Record<string, string>>;
  readonly dryRun?: boolean;
  readonly drill?: boolean;
};

/** The first of these runs that is open and does the same work. This is the only definition of "already open". */
export function findSameWork(
  runs: readonly { readonly run: OpenRun | FinishedRun }[],
  work: Work,
): OpenRun | undefined {
  return runs.map(({ run }) => run).find((run): run is OpenRun => run.status === "open" && doesWork(run, work));
}

export function doesWork(run: OpenRun, work: Work): boolean {
  if (run.cluster !== work.cluster || work.dryRun === true || !isAtWork(run)) return false;
  // A drill never counts for a real start, so that a real emergency is not redirected to an exercise.
  if (run.drill && work.drill !== true) return false;
  if (RECOVERY_RUNBOOKS.has(work.runbook) && leadsRecovery(run)) return true;
  return run.runbook.id === work.runbook ? hasSameTargets(run, work) : isInside(run, work.runbook);
}

export function isAtWork({ dryRun, readOnly, cancelling }: OpenRun): boolean {
  return !dryRun && readOnly === undefined && cancelling === undefined;
}

/**
 * Whether the run has the recovery loop, which brings back every node, whichever node the run was started for. A
 * scheduled run does not count, because there the loop only reports the next step.
 */
function leadsRecovery(run: OpenRun): boolean {
  return (
    run.origin.surface !== "schedule" &&
    allSteps(run).some(({ step }) => "check" in step && step.check === NEXT_STEP_CHECK && "session" in step.with)
  );
}

/** These runbooks work on the whole cluster. Their node input only says where the work begins. */
const WHOLE_CLUSTER: ReadonlySet<string> = new Set(["rebuild-from-snapshot", "rollback-upgrade"]);

/**
 * A target is a node, or what an alert's label names, such as a mount. A different reason or version is still the same
 * work.
 */
function hasSameTargets({ runbook, inputs }: OpenRun, work: Work): boolean {
  if (WHOLE_CLUSTER.has(runbook.id)) return true;
  return Object.entries(runbook.inputs).every(([name, input]) => {
    const isTarget = input.type === "node" || (input.label !== undefined && input.label !== "alertname");
    const given = Object.hasOwn(work.inputs, name) ? work.inputs[name] : undefined;
    if (!isTarget || !given || inputs[name] === "") return true;
    const reading = readInputText(input, given);
    return reading.ok && reading.value === inputs[name];
  });
}

function isInside(run: OpenRun, runbook: string): boolean {
  return run.steps.some(({ id, status }) => {
    const step = status === "running" ? stepAtPath(run, id) : undefined;
    return step !== undefined && "include" in step && step.include === runbook;
  });
}

export function inChargeSince({ notes, startedAt }: OpenRun): Timestamp {
  return notes.findLast(({ kind }) => kind === "assigned")?.at ?? startedAt;
}

/** The nodes that a run was started for. */
export function targetNodes({ runbook, inputs }: Pick<OpenRun, "runbook" | "inputs">): readonly string[] {
  return Object.entries(inputs).flatMap(([name, value]) =>
    runbook.inputs[name]?.type === "node" && typeof value === "string" && value !== "" ? value : [],
  );
}

/** Such as "Sealed node (vault-2) on prod". */
export function describeWork({ runbook, inputs, cluster, drill }: OpenRun): string {
  const nodes = targetNodes({ runbook, inputs });
  return `${drill ? "Drill: " : ""}${runbook.title}${nodes.length === 0 ? "" : ` (${nodes.join(", ")})`} on ${cluster}`;
}

/** Such as "alice is on this since 18:40 UTC: Leader loss on prod". A time on another day includes its date. */
export function describeOpenRun(run: OpenRun, now: Timestamp): string {
  const [today] = formatMinute(now).split(" ");
  const since = formatMinute(inChargeSince(run)).replace(`${today} `, "");
  return `${run.assignee.name} is on this since ${since} UTC: ${describeWork(run)}`;
}
