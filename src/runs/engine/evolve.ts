import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { cancelPaths, pathsInside, scopeAt, stepOf, pendingStep } from "./blocks.ts";
import { commandContextIn } from "./command-context.ts";
import { withBriefing } from "./briefing.ts";
import { pastFailure, withPlaceholder } from "./dry-run.ts";
import type { RunEvent } from "./events.ts";
import { probingAfter, unknownAfter, withPrinted, polled } from "./evolve-call.ts";
import { afterTakeover } from "./evolve-takeover.ts";
import { gateClosed, type GateClosing } from "./evolve-gate.ts";
import { assigned, lockLost, reopened, said } from "./evolve-notes.ts";
import { withFallback } from "./fallback.ts";
import { countingVotes } from "./gate-terms.ts";
import { withGuardedTitle } from "./guard.ts";
import { withHostWork } from "./host-work.ts";
import { withMaintenance } from "./maintenance.ts";
import { planHash } from "./plan.ts";
import { undoneAttempts } from "./rewind.ts";
import { withNextRound } from "./rounds.ts";
import type { Attempt, Block, FinishedRun, Gate, GateRecord, OpenRun, Phase, Run, StepRecord } from "./run.ts";
import { withStops } from "./stops.ts";

type RunStartedEvent = Extract<RunEvent, { type: "RunStarted" }>;

export const initialRun: Run = { status: "none" };

/** Applies one event. Reads no clock and decides nothing; an event that does not fit leaves the run unchanged. */
export function evolve(run: Run, event: RunEvent): Run {
  return apply(run, event, new WeakSet());
}

/** Does not modify `from`. */
export function replay(events: Iterable<RunEvent>, from: Run = initialRun): Run {
  return createReplay(from)(events);
}

/**
 * A replay that continues each time it is given events. It never modifies `from`, but it DOES modify the states that it
 * returned earlier.
 */
export function createReplay(from: Run): (events: Iterable<RunEvent>) => Run {
  const own: OwnedObjects = new WeakSet();
  let run = from;
  return (events) => {
    for (const event of events) run = apply(run, event, own);
    return run;
  };
}

/** The lists that a replay created and may change in place. Copying them for every event would take quadratic time. */
type OwnedObjects = WeakSet<object>;

/** Returns the list itself if this replay created it, and otherwise a copy that it may change. */
function ownArray<T>(list: readonly T[], own: OwnedObjects): T[] {
  if (own.has(list)) return list as T[];
  const copy = [...list];
  own.add(copy);
  return copy;
}

function ownRecord<T>(record: Readonly<Record<string, T>>, own: OwnedObjects): Record<string, T> {
  if (own.has(record)) return record;
  const copy = { ...record };
  own.add(copy);
  return copy;
}

function apply(run: Run, event: RunEvent, own: OwnedObjects): Run {
  if (event.type === "RunStarted") return run.status === "none" ? begin(event) : run;
  if (run.status !== "open") return run;
  return applyToOpen(
    withFallback(withStops(withMaintenance(withHostWork(run, event), event), event), event),
    event,
    own,
  );
}

function begin(event: RunStartedEvent): OpenRun {
  return {
    status: "open",
    phase: { name: "between" },
    id: event.runId,
    runbook: event.runbook,
    runbookText: event.runbookText,
    runbookDigest: event.runbookDigest,
    included: event.included ?? {},
    cluster: event.cluster,
    ...(event.product !== undefined && { product: event.product }),
    ...(event.site !== undefined && { site: event.site }),
    inputs: event.inputs,
    startedBy: event.by,
    startedAt: event.at,
    assignee: event.by,
    origin: event.origin,
    dryRun: event.dryRun ?? false,
    drill: event.drill ?? false,
    driver: event.driver,
    epoch: 0,
    attempts: 0,
    steps: event.runbook.steps.map((step) =>
      pendingStep(step.id, step, { inputs: event.inputs, steps: {}, items: {} }),
    ),
    results: {},
    notes: [],
    gates: [],
    alert: event.origin.alertGroup === undefined ? "none" : "firing",
    reopened: false,
    blocks: {},
    locked: false,
    ...(event.needsLock && { needsLock: true }),
    ...(event.readOnly && { readOnly: event.readOnly }),
    ...(event.annotated && { annotated: true }),
    cancelling: undefined,
    evidence: [],
  };
}

type OpenEvent = Exclude<RunEvent, RunStartedEvent>;
type Apply<T extends OpenEvent["type"]> = (
  run: OpenRun,
  event: Extract<OpenEvent, { type: T }>,
  own: OwnedObjects,
) => OpenRun | FinishedRun;

const APPLY: { readonly [T in OpenEvent["type"]]: Apply<T> } = {
  StepStarted: (run, event, own) => stepStarted(withBriefing(run, event), event, own),
  CheckRequested: (run, event) => inPhase(run, { ...phaseFields(event), name: "checking" }),
  WaitBegun: (run, event) => inPhase(run, { ...phaseFields(event), name: "waiting", progress: undefined }),
  ManualBegun: (run, event) =>
    inPhase(withBriefing(run, event), { ...phaseFields(event), name: "manual", progress: undefined }),
  AskBegun: (run, event) => inPhase(withBriefing(run, event), { ...phaseFields(event), name: "asking" }),
  LoopBegun: (run, { step, items }, own) => blockBegun(run, step, { items }, own),
  IncludeBegun: (run, { step, inputs }, own) => blockBegun(run, step, { inputs }, own),
  Polled: polled,
  StepSucceeded: (run, { step, result, text, by, at, unexpected, annotations, nextRound }, own) => {
    const results = ownRecord(run.results, own);
    results[step] = result;
    const status = unexpected === true ? "unexpected" : "done";
    const ending = { status, text, annotations, by, endedAt: at } as const;
    const ended = stepEnded({ ...run, ...commandContextIn(result, run, step), results }, step, ending, own);
    return nextRound === undefined ? ended : withNextRound(ended, step, nextRound);
  },
  StepFailed: (run, { step, failure: { message: text }, annotations, at }, own) =>
    stepEnded(pastFailure(run, step), step, { status: "failed", text, annotations, endedAt: at }, own),
  StepSkipped: (run, { step, text, by, at, annotations, withdrawn, title }, own) =>
    stepEnded(
      run,
      step,
      {
        status: "skipped",
        text,
        by,
        endedAt: at,
        annotations,
        ...(withdrawn && { withdrawn }),
        ...(title && { title }),
      },
      own,
    ),
  StepStuck: (run, { step, failure, annotations }) =>
    inPhase(withBriefing(run, { step, failure }), { name: "stuck", step, failure, annotations }),
  StepPlanned: (run, { step, text, annotations, at, mayBeSkipped = false }, own) =>
    stepEnded(
      withPlaceholder(run, step, mayBeSkipped),
      step,
      { status: "planned", text, annotations, endedAt: at },
      own,
    ),
  LockRequested: (run, { step, call }) => inPhase(run, { name: "locking", step, call, heldBy: undefined }),
  LockAwaited: (run, { heldBy }) => (run.phase.name === "locking" ? inPhase(run, { ...run.phase, heldBy }) : run),
  LockTaken: (run) => ({ ...run, locked: true }),
  LockLost: lockLost,
  PlanRequested: (run, { step, call }) => inPhase(run, { name: "planning", step, call }),
  GateOpened: gateOpened,
  GateVoted: voted,
  GateAgreed: passed,
  GateBroken: passed,
  GateRejected: closed,
  GateExpired: closed,
  GateVoided: closed,
  RecheckBegun: (run, { step, gate }) => inPhase(run, { name: "rechecking", step, gate }),
  StepAttempted: attempted,
  ProbeBegun: probing,
  OutcomeUnknown: (run, { evidence }) =>
    run.phase.name === "probing" ? inPhase(run, unknownAfter(run.phase, evidence)) : run,
  DriverChanged: (run, { driver, at }) => ({
    ...run,
    driver,
    epoch: run.epoch + 1,
    phase: afterTakeover(run.phase, at),
    unusable: undefined,
  }),
  Said: said,
  EvidenceAttached: (run, { evidence }) => ({ ...run, evidence: [...run.evidence, evidence] }),
  Assigned: assigned,
  CancelBegun: cancelBegun,
  AlertNoted: (run, { status }) => ({ ...run, alert: status, reopened: false }),
  StepHeld: (run, { step, call }) => inPhase(run, { name: "held", step, call }),
  RunReopened: reopened,
  RunFinished: finished,
};

function applyToOpen(run: OpenRun, event: OpenEvent, own: OwnedObjects): OpenRun | FinishedRun {
  if (!Object.hasOwn(APPLY, event.type)) throw unknownEvent(run, event);
  // TypeScript cannot see that the entry and the event have the same type.
  return withGuardedTitle(run, (APPLY[event.type] as Apply<OpenEvent["type"]>)(run, event, own));
}

/** Refuses to guess at an event that a newer version wrote. */
function unknownEvent(run: OpenRun, { type }: OpenEvent): FailureError {
  return new FailureError({
    reason: "refused",
    retryable: false,
    message: `cannot read run ${run.id}: its event "${type}" is of a newer version of sealwatch; go on with that version`,
  });
}

function inPhase(run: OpenRun, phase: Phase): OpenRun {
  return { ...run, phase };
}

function phaseFields<E extends { readonly at: Timestamp; readonly type: string }>(event: E): Omit<E, "at" | "type"> {
  const { at: _at, type: _type, ...fields } = event;
  return fields;
}

function withStep(run: OpenRun, id: string, change: (step: StepRecord) => StepRecord, own: OwnedObjects): OpenRun {
  const steps = ownArray(run.steps, own);
  const position = steps.findIndex((step) => step.id === id);
  const step = steps[position];
  if (step !== undefined) steps[position] = change(step);
  return { ...run, steps };
}

type StepStart = { readonly step: string; readonly title: string; readonly at: Timestamp };

function stepStarted(run: OpenRun, { step: id, title, at }: StepStart, own: OwnedObjects): OpenRun {
  const start = (step: StepRecord): StepRecord => ({
    ...withPrinted(step, undefined),
    title,
    status: "running",
    text: undefined,
    annotations: undefined,
    startedAt: step.startedAt ?? at,
    endedAt: undefined,
    attempts: (step.attempts || undoneAttempts(run, id)) + 1,
  });
  return withStep(run, id, start, own);
}

type StepOutcome = Pick<StepRecord, "status" | "text" | "annotations" | "withdrawn"> & {
  readonly by?: StepRecord["by"];
  readonly endedAt: Timestamp;
};

function stepEnded(run: OpenRun, id: string, { by, annotations, ...how }: StepOutcome, own: OwnedObjects): OpenRun {
  const end = (step: StepRecord): StepRecord => ({
    ...step,
    ...how,
    by,
    annotations,
    startedAt: step.startedAt ?? how.endedAt,
  });
  return inPhase(withStep(run, id, end, own), { name: "between" });
}

/** Inserts the block's steps right after the block. */
function blockBegun(run: OpenRun, path: string, block: Block, own: OwnedObjects): OpenRun {
  const blocks = ownRecord(run.blocks, own);
  blocks[path] = block;
  const begun: OpenRun = { ...run, blocks };
  const inside = pathsInside(begun, path, block).map((each) =>
    pendingStep(each, stepOf(begun, each), scopeAt(begun, each)),
  );
  const steps = ownArray(run.steps, own);
  const position = steps.findIndex((step) => step.id === path);
  if (position !== -1) steps.splice(position + 1, 0, ...inside);
  return inPhase({ ...begun, steps }, { name: "between" });
}

/** Skips running steps, except a call in progress, and appends the steps of `onCancel`. */
function cancelBegun(run: OpenRun, event: Extract<RunEvent, { type: "CancelBegun" }>): OpenRun {
  const { by, reason, deadline, underWay, caution } = event;
  const left = run.steps.map((step): StepRecord =>
    step.status === "running" && step.id !== underWay
      ? { ...step, status: "skipped", text: `aborted by ${by.name}`, endedAt: event.at, by }
      : step,
  );
  const steps = [...left, ...cancelPaths(run).map((path) => pendingStep(path, stepOf(run, path), scopeAt(run, path)))];
  const cancelling = { since: event.at, by, reason, deadline, underWay, caution };
  return { ...run, steps, cancelling, phase: underWay === undefined ? { name: "between" } : run.phase };
}

/** Gates from version 0.1 do not store `votesExpireMs`. */
const OLD_VOTES_EXPIRE_MS = 10 * 60_000;

function gateOpened(run: OpenRun, { gate: stored, guard }: Extract<RunEvent, { type: "GateOpened" }>): OpenRun {
  const { groups = [], votesExpireMs = OLD_VOTES_EXPIRE_MS, planHash: hash } = stored as Partial<Gate>;
  const gate: Gate = { ...stored, groups, votesExpireMs, planHash: hash ?? planHash(stored.step, stored.plan) };
  const record: GateRecord = { gate, outcome: "open", brokenBy: undefined, text: undefined, closedAt: undefined };
  return {
    ...inPhase(run, { name: "gate", step: gate.step, gate, ...(guard && { guard }) }),
    gates: [...run.gates, record],
  };
}

function voted(run: OpenRun, event: Extract<RunEvent, { type: "GateVoted" }>): OpenRun {
  if (run.phase.name !== "gate") return run;
  const counting = countingVotes(run.phase.gate, event.at);
  const gate = { ...run.phase.gate, votes: [...counting, { by: event.by, at: event.at }] };
  const gates = run.gates.map((record) => (record.gate.id === gate.id ? { ...record, gate } : record));
  return { ...inPhase(run, { ...run.phase, gate }), gates };
}

/** After approval or break-glass, the preconditions are read again. */
function passed(run: OpenRun, event: GateClosing): OpenRun {
  return run.phase.name === "gate" ? inPhase(gateClosed(run, event), { ...run.phase, name: "rechecking" }) : run;
}

function closed(run: OpenRun, event: GateClosing): OpenRun {
  return inPhase(gateClosed(run, event), { name: "between" });
}

/** Attempts from version 0.1 do not store a deadline. */
const OLD_PERFORM_MS = 30_000;

function attempted(run: OpenRun, { step, plan, attempt }: Extract<RunEvent, { type: "StepAttempted" }>): OpenRun {
  const { epoch = run.epoch, deadline = attempt.at + OLD_PERFORM_MS } = attempt as Partial<Attempt>;
  const phase: Phase = { name: "attempted", step, plan, attempt: { ...attempt, epoch, deadline } };
  return { ...inPhase(run, phase), attempts: run.attempts + 1 };
}

function probing(run: OpenRun, event: Extract<RunEvent, { type: "ProbeBegun" }>, own: OwnedObjects): OpenRun {
  if (run.phase.name !== "attempted") return run;
  const shown = withStep(run, event.step, (step) => withPrinted(step, event.printed), own);
  return inPhase(shown, probingAfter(run.phase, event));
}

function finished(run: OpenRun, event: Extract<RunEvent, { type: "RunFinished" }>): FinishedRun {
  const { phase: _phase, ...begun } = run;
  const { result, text, annotations, at } = event;
  return { ...begun, status: "finished", result, text, annotations, finishedAt: at };
}
