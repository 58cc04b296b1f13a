import type { RecordedRun } from "../../diagnosis/advice/recorded-run.ts";
import { hostCallOf } from "../../vocabulary/host-calls.ts";
import type { RunEvent } from "../engine/events.ts";

type Event<T extends RunEvent["type"]> = Extract<RunEvent, { type: T }>;

const ROTATION = "vault.rotate-keyring";
const KEY_STATUS = "vault.key-status";

/** The events after which a call is known to have had no effect, and those after which it may have had one. */
const WITHOUT_EFFECT: ReadonlySet<RunEvent["type"]> = new Set([
  "StepFailed",
  "StepStuck",
  "PlanRequested",
  "RecheckBegun",
]);
const WITH_EFFECT: ReadonlySet<RunEvent["type"]> = new Set(["StepSucceeded", "OutcomeUnknown", "RunFinished"]);

/** What a run has done that decides whether every node has the newest encryption key. */
export function recordedRotationOf(events: readonly RunEvent[]): Pick<RecordedRun, "cutRotationAt" | "keyringLoads"> {
  const cut = events.findLast(
    (event, index) =>
      event.type === "StepAttempted" && event.plan.call.name === ROTATION && wasCutOff(events.slice(index + 1)),
  );
  const [first] = events;
  // Vault's standbys forward the question about their key to the leader.
  const isReported = cut?.type === "StepAttempted" && first?.type === "RunStarted" && first.product === "openbao";
  const replacedTerm = isReported ? Number(cut.plan.call.with["term"]) : Infinity;
  return {
    cutRotationAt: cut?.at,
    keyringLoads: events.flatMap((event, index) => {
      if (event.type !== "ManualBegun" && event.type !== "WaitBegun" && event.type !== "StepAttempted") return [];
      const end = events.find((later, at) => at > index && later.type === "StepSucceeded" && later.step === event.step);
      if (end?.type !== "StepSucceeded") return [];
      const nodes = event.type === "WaitBegun" ? reportedTo(event, end, replacedTerm) : restartedBy(event);
      return nodes.map((node) => ({ node, at: event.at }));
    }),
  };
}

function restartedBy(event: Event<"ManualBegun" | "StepAttempted">): readonly string[] {
  const { remedy } = (event.type === "ManualBegun" ? event.guard : hostCallOf(event.plan.call)) ?? {};
  return remedy?.kind === "restart" ? remedy.nodes : [];
}

/** The node that has reported a newer key to this step. */
function reportedTo({ call }: Event<"WaitBegun">, { result }: Event<"StepSucceeded">, term: number): readonly string[] {
  const { node } = call.with;
  return call.name === KEY_STATUS && typeof node === "string" && Number(result["term"]) > term ? [node] : [];
}

/** Only the server's answer gives the call an output. */
function wasCutOff(later: readonly RunEvent[]): boolean {
  const index = later.findIndex(({ type }) => WITHOUT_EFFECT.has(type) || WITH_EFFECT.has(type));
  const end = later[index];
  if (end === undefined || WITHOUT_EFFECT.has(end.type)) return false;
  const outputs = later.slice(0, index + 1).flatMap((event) => {
    if (event.type === "ProbeBegun") return [event.output];
    return event.type === "StepSucceeded" ? [event.result] : [];
  });
  return outputs.every((output) => !("replaced_term" in output));
}
