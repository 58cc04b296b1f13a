import type { RecordedCall, RecordedRun } from "../../diagnosis/advice/recorded-run.ts";
import { NEXT_STEP_CHECK } from "../../vocabulary/manual-remedy.ts";
import { chargeDeclarationOf } from "../../runbook/in-charge.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import type { RunEvent } from "../engine/events.ts";
import { replay } from "../engine/evolve.ts";
import { maintenanceOfRun } from "../engine/maintenance.ts";
import type { Run } from "../engine/run.ts";
import type { ListedRun, RunStore } from "./ports.ts";
import { recordedChargeOf } from "./recorded-charge.ts";
import { recordedRotationOf } from "./recorded-rotation.ts";
import { recordedSealOf } from "./recorded-seal.ts";

export type Runs = Pick<RunStore, "list" | "read">;
/** `hash` is the hash of the last event, and `state` is the result of replaying the events. */
type History = { readonly events: readonly RunEvent[]; readonly hash: string | undefined; readonly state: Run };
/** Only an open run keeps its history. */
export type CachedRun = { readonly version: number; readonly run: RecordedRun | undefined; readonly history?: History };

/** Reads what one run has done to its cluster. With `known`, it reads only the newer events. */
export async function readRun(store: Runs, listed: ListedRun, known: History | undefined): Promise<CachedRun> {
  const { id, version, summary } = listed;
  if (summary.finishedAt !== undefined) {
    const events = (await store.read(id)).map(({ event }) => event);
    return { version, run: recordOf(listed, events, undefined) };
  }
  const history = await readHistory(store, id, known);
  return { version, run: recordOf(listed, history.events, history.state), history };
}

/** Reads the last known event again: its hash proves that the new events continue the known ones. */
async function readHistory(store: Runs, id: string, known: History | undefined): Promise<History> {
  const stored = await store.read(id, known?.events.length);
  if (known !== undefined && stored[0]?.hash !== known.hash) return await readHistory(store, id, undefined);
  const added = stored.slice(known === undefined ? 0 : 1).map(({ event }) => event);
  return {
    events: [...(known?.events ?? []), ...added],
    hash: stored.at(-1)?.hash,
    state: replay(added, known?.state),
  };
}

function recordOf(
  { id, summary }: ListedRun,
  events: readonly RunEvent[],
  open: Run | undefined,
): RecordedRun | undefined {
  const [first] = events;
  if (first?.type !== "RunStarted" || first.dryRun === true) return undefined;
  const procedures = proceduresOf(first, events);
  const version = events.map((event) => ("inputs" in event ? event.inputs["version"] : undefined)).find(Boolean);
  const results = events.flatMap((event) => (event.type === "StepSucceeded" ? [event.result] : []));
  return {
    id,
    startedBy: summary.startedBy,
    startedAt: summary.startedAt,
    outcome: summary.finishedAt === undefined ? "" : summary.state,
    procedures,
    charge: open !== undefined && procedures.length > 0 ? recordedChargeOf(events, open) : undefined,
    ...(typeof version === "string" && { version, isVersionRequired: results.some(requiresVersion) }),
    recovery: recoveryOf(events),
    maintenance: open && maintenanceRequestOf(open),
    measuredFastAt: measuredFastAt(events),
    ...recordedSealOf(events),
    ...recordedRotationOf(events),
    restartedNodes: restartedNodesOf(results),
    calls: events.flatMap((event, index) =>
      event.type === "StepAttempted" ? callOf(event, events.slice(index + 1)) : [],
    ),
  };
}

function maintenanceRequestOf(run: Run): RecordedRun["maintenance"] {
  if (run.status !== "open") return undefined;
  const maintenance = maintenanceOfRun(run);
  return maintenance && { ...maintenance, run: run.id, title: run.runbook.title };
}

function proceduresOf(
  { runbook, included = {}, at: startedAt }: Extract<RunEvent, { type: "RunStarted" }>,
  events: readonly RunEvent[],
): RecordedRun["procedures"] {
  const includes = events.flatMap((event) => {
    const step = event.type === "IncludeBegun" ? stepAtPath({ runbook, included }, event.step) : undefined;
    const inner = step !== undefined && "include" in step ? included[step.include] : undefined;
    return inner === undefined ? [] : [{ runbook: inner, at: event.at }];
  });
  return [{ runbook, at: startedAt }, ...includes].flatMap(({ runbook: entered, at }) => {
    const declaration = chargeDeclarationOf(entered);
    return declaration === undefined ? [] : [{ procedure: declaration.procedure, at }];
  });
}

function requiresVersion(upgradeOrder: Readonly<Record<string, unknown>>): boolean {
  return upgradeOrder["leader_done"] === true || upgradeOrder["next_is_leader"] === true;
}

function restartedNodesOf(results: readonly Readonly<Record<string, unknown>>[]): readonly string[] {
  const readings = results.filter((result) => "restarted" in result && "process" in result);
  const latest = new Map(readings.map(({ node, restarted }) => [String(node), restarted]));
  return [...latest].flatMap(([node, restarted]) => (restarted === true ? node : []));
}

/**
 * The session of the recovery that the run leads. A run leads a recovery only if it passes the session back to the
 * check, to watch its step. A run that only reads the next step does not.
 */
function recoveryOf(events: readonly RunEvent[]): RecordedRun["recovery"] {
  const readings = events.flatMap((event) =>
    event.type === "CheckRequested" && event.call.name === NEXT_STEP_CHECK ? [event] : [],
  );
  if (readings.every(({ call }) => (call.with["session"] ?? "") === "")) return undefined;
  const steps = new Set(readings.filter(({ call }) => "session" in call.with).map(({ step }) => step));
  const last = events.findLast((event) => event.type === "StepSucceeded" && steps.has(event.step));
  const session = last?.type === "StepSucceeded" ? last.result["session"] : undefined;
  return last !== undefined && typeof session === "string" ? { session, at: last.at } : undefined;
}

function measuredFastAt(events: readonly RunEvent[]): RecordedRun["measuredFastAt"] {
  const steps = new Set(
    events.flatMap((event) =>
      event.type === "CheckRequested" && event.call.name === "vault.latency" ? event.step : [],
    ),
  );
  const last = events.findLast((event) => event.type === "StepSucceeded" && steps.has(event.step));
  return last?.type === "StepSucceeded" && last.result["cause"] === "healthy" ? last.at : undefined;
}

const FAILED: ReadonlySet<RunEvent["type"]> = new Set(["StepFailed", "StepStuck"]);
const END_EVENTS: ReadonlySet<RunEvent["type"]> = new Set([
  ...FAILED,
  "StepSucceeded",
  "OutcomeUnknown",
  "PlanRequested",
  "RunFinished",
]);

/**
 * The engine fails a call without probing only if the server refused it. Such a call counts only if a person then made
 * it by hand.
 */
function callOf(
  { plan: { call }, attempt, at, step }: Extract<RunEvent, { type: "StepAttempted" }>,
  later: readonly RunEvent[],
): readonly RecordedCall[] {
  const next = later.find(({ type }) => type === "ProbeBegun" || END_EVENTS.has(type));
  const madeAt = madeByHandAt(later, step);
  if (next !== undefined && FAILED.has(next.type) && madeAt === undefined) return [];
  const deadline = next?.type === "ProbeBegun" ? next.deadline : attempt.deadline;
  const { node } = call.with;
  const until = madeAt ?? later.find(({ type }) => END_EVENTS.has(type))?.at ?? deadline;
  return [{ action: call.name, node: typeof node === "string" ? node : undefined, at, until }];
}

function madeByHandAt(later: readonly RunEvent[], step: string): number | undefined {
  const index = later.findIndex(({ type }) => ["StepSucceeded", "StepStarted", "StepAttempted"].includes(type));
  const [end, wasOffered] = [later[index], later.slice(0, index).some(({ annotations }) => annotations?.fallback)];
  return wasOffered && end?.type === "StepSucceeded" && end.step === step ? end.at : undefined;
}
