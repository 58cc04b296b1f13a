import type { RecordedRun, Sighting } from "../../diagnosis/advice/recorded-run.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { hostCallOf } from "../../vocabulary/host-calls.ts";
import { ALL_PROBLEMS, STALE_NODES_CHECK } from "../../vocabulary/manual-remedy.ts";
import { SEALING_ACTIONS } from "../../vocabulary/procedure.ts";
import type { RunEvent } from "../engine/events.ts";

type Event<T extends RunEvent["type"]> = Extract<RunEvent, { type: T }>;

/** A step that has ended well, with the event that began its work. */
type DoneStep = {
  readonly begun: Event<"CheckRequested" | "ManualBegun" | "StepAttempted">;
  readonly end: Event<"StepSucceeded">;
};

const OPEN_NODES_CHECK = "vault.open-nodes";

/** What a run that seals or reopens a cluster has seen and done, apart from its calls. */
export function recordedSealOf(
  events: readonly RunEvent[],
): Pick<RecordedRun, "sightings" | "sealedByHandAt" | "mayAdmitClients"> {
  const abortAt = events.findIndex(({ type }) => type === "CancelBegun");
  const done = doneSteps(events);
  const planned = abortAt === -1 ? done : doneSteps(events.slice(0, abortAt));
  return {
    sightings: done.flatMap(sightingsOf),
    sealedByHandAt: done.find(isEmergencyStop)?.begun.at ?? (abortAt === -1 ? watchedSince(events) : undefined),
    mayAdmitClients: planned.some(
      ({ begun, end }) => checkOf(begun) === STALE_NODES_CHECK && namesIn(end, "nodes").length === 0,
    ),
  };
}

function doneSteps(events: readonly RunEvent[]): readonly DoneStep[] {
  const begunAt = new Map<string, DoneStep["begun"]>();
  return events.flatMap((event) => {
    if (event.type === "CheckRequested" || event.type === "ManualBegun" || event.type === "StepAttempted")
      begunAt.set(event.step, event);
    const begun = event.type === "StepSucceeded" ? begunAt.get(event.step) : undefined;
    return event.type === "StepSucceeded" && begun !== undefined ? [{ begun, end: event }] : [];
  });
}

function sightingsOf(step: DoneStep): readonly Sighting[] {
  const { begun, end } = step;
  const seen = (state: Sighting["state"], nodes: readonly string[]): readonly Sighting[] =>
    nodes.map((node) => ({ node, state, at: end.at }));
  const stopped = nodesShownStopped(step);
  if (stopped !== undefined)
    return stopped.length === 0 ? [{ state: "stopped", at: end.at }] : seen("stopped", stopped);
  if (checkOf(begun) !== OPEN_NODES_CHECK) return [];
  return [...seen("running", namesIn(end, "open_nodes")), ...seen("sealed", namesIn(end, "shut_nodes"))];
}

/** Empty for every node, and undefined for none. */
function nodesShownStopped(step: DoneStep): readonly string[] | undefined {
  const { begun, end } = step;
  if (begun.type === "StepAttempted") {
    const { name, with: input } = begun.plan.call;
    return SEALING_ACTIONS.has(name) && !("node" in input) && input["allow_partial"] !== true ? [] : undefined;
  }
  if (begun.type === "ManualBegun" && end.by !== undefined && isEmergencyStop(step)) return begun.guard?.remedy.nodes;
  const hasNoPod = end.result["replicas"] === 0 && end.result["pods"] === 0;
  return checkOf(begun) === "kubernetes.stateful-set" && hasNoPod ? [] : undefined;
}

function isEmergencyStop({ begun }: DoneStep): boolean {
  const task =
    begun.type === "StepAttempted" ? hostCallOf(begun.plan.call) : "guard" in begun ? begun.guard : undefined;
  return begun.type !== "CheckRequested" && task?.remedy?.despite?.includes(ALL_PROBLEMS) === true;
}

/** A run that finds the cluster closed and begins to watch it takes over a seal that was made without sealwatch. */
function watchedSince(events: readonly RunEvent[]): Timestamp | undefined {
  return events.find(
    (event) => event.type === "ManualBegun" && event.guard === undefined && checkOf(event) === OPEN_NODES_CHECK,
  )?.at;
}

function checkOf(begun: DoneStep["begun"]): string | undefined {
  if (begun.type === "ManualBegun") return begun.watch?.call.name;
  return begun.type === "CheckRequested" ? begun.call.name : undefined;
}

function namesIn({ result }: DoneStep["end"], output: string): readonly string[] {
  const names = result[output];
  return Array.isArray(names) ? names.filter((name) => typeof name === "string") : [];
}
