import type { Timestamp } from "../../lib/clock.ts";
import type { Danger } from "../../vocabulary/danger.ts";
import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import { withKeyHolders } from "../../vocabulary/site.ts";
import { isRepeatMarker } from "../../runbook/assembly/marks.ts";
import { NotKnownYet } from "../../runbook/expression/evaluate.ts";
import { inputDefault, readInputValue } from "../../runbook/input-value.ts";
import type { CheckStep, DoStep, ForEachStep, IncludeStep, ManualStep, Step, WaitStep } from "../../runbook/schema.ts";
import { allSteps, CANCEL } from "../../runbook/steps.ts";
import { countInside, enclosingInclude, isInside, pathsInside, stepOf, valuesAt } from "./blocks.ts";
import { followedBy, refusal } from "./decision.ts";
import { endOfDryRun, leftOutChange, plannedStep } from "./dry-run.ts";
import { afterEarlierApproval } from "./earlier-approval.ts";
import type { RunEvent } from "./events.ts";
import { createReplay } from "./evolve.ts";
import { failOnce, type StepFailure } from "./fail-step.ts";
import { withSummary } from "./failure-summary.ts";
import { ENDS_HERE, finishEarly, includeOutputs } from "./finish.ts";
import { isClosing, reachedText, requestGoal } from "./goal.ts";
import { guardCall, newGuard } from "./guard.ts";
import { offerHostCalls } from "./host-task.ts";
import { notificationStep } from "./notifications.ts";
import { withOperatorNotes } from "./operator-notes.ts";
import { messageOf, showValue, stepProgram, type Program, type ScopeValues, type StepProgram } from "./program.ts";
import { passMarker } from "./repeat.ts";
import { isCurrentRound, isHidden } from "./rounds.ts";
import type { OpenRun, ResolvedCall, Run, StepRecord, Values } from "./run.ts";
import { staleStop, staleBlockStop } from "./stops.ts";
import { allowWipedNodes } from "./wiped-nodes.ts";

/**
 * Moves the run on until a step has to wait: ends finished blocks, begins due steps, and ends the run after the last.
 */
export function advance(run: OpenRun, at: Timestamp, program: Program): readonly RunEvent[] {
  const events: RunEvent[] = [];
  const goOn = createReplay(run);
  let state: Run = run;
  // A loop and no recursion: a thousand steps may end at one moment.
  while (state.status === "open" && state.phase.name === "between") {
    const next = advanceOnce(state, at, program);
    events.push(...next);
    state = goOn(next);
  }
  return events;
}

function advanceOnce(run: OpenRun, at: Timestamp, program: Program): readonly RunEvent[] {
  const stop = staleStop(run);
  if (stop !== undefined) return begin(run, stop, at, program);
  const block = completedBlock(run);
  if (block !== undefined)
    return [requestGoal(run, { since: at }, program, block.id) ?? endOfBlock(run, block, at, program)];
  const next = run.steps.find((step) => step.status === "pending" && isDue(run, step));
  if (next === undefined) return [requestGoal(run, { since: at }, program) ?? endOfRun(run, at, program)];
  const reading = isClosing(run, next) && requestGoal(run, { since: at }, program, enclosingInclude(run, next.id));
  return reading ? [reading] : beginIfDue(run, next, at, program);
}

function beginIfDue(run: OpenRun, next: StepRecord, at: Timestamp, program: Program): readonly RunEvent[] {
  const due = attemptEvaluation(() => stepProgram(program, next.id).when(valuesAt(run, next.id, at)));
  const stop = due.ok && !due.value ? undefined : staleBlockStop(run, next);
  if (stop !== undefined) return begin(run, stop, at, program);
  if (!due.ok) {
    const started: RunEvent = { type: "StepStarted", at, step: next.id, title: next.title };
    if (due.isLater)
      return [started, { ...plannedStep(next.id, `May be needed: ${due.failure.message}.`, at), mayBeSkipped: true }];
    return [started, ...failOnce(run, { step: next.id, failure: due.failure, at, program })];
  }
  if (due.value) return begin(run, next, at, program);
  return [{ type: "StepSkipped", at, step: next.id, text: "not needed", by: undefined }];
}

/** Begins a step, for the first time or as a retry. */
export function startStep(run: OpenRun, record: StepRecord, at: Timestamp, program: Program): readonly RunEvent[] {
  return followedBy(run, begin(run, record, at, program), (state) => advance(state, at, program));
}

function begin(run: OpenRun, record: StepRecord, at: Timestamp, program: Program): readonly RunEvent[] {
  const { id } = record;
  const begun = attemptEvaluation(() => {
    if (isRepeatMarker(stepOf(run, id))) return [passMarker(run, id, at, program)];
    const compiled = stepProgram(program, id);
    const scope = valuesAt(run, id, at);
    const asides = run.dryRun ? {} : compiled.asides?.(scope);
    const started: RunEvent = { type: "StepStarted", at, step: id, title: compiled.title(scope), ...asides };
    const kind = beginKind(run, { path: id, step: stepOf(run, id), compiled, scope, at, program });
    return [started, ...kind];
  });
  if (begun.ok) return begun.value;
  const started: RunEvent = { type: "StepStarted", at, step: id, title: record.title };
  if (begun.isLater) return [started, plannedStep(id, `Would be carried out; ${begun.failure.message}.`, at)];
  return [started, ...failOnce(run, { step: id, failure: begun.failure, at, program })];
}

/** Applies the failed step's `onFailure`. A dry run or a run that is being aborted just continues. */
export function fail(run: OpenRun, failed: StepFailure): readonly RunEvent[] {
  return followedBy(run, failOnce(run, failed), (state) => advance(state, failed.at, failed.program));
}

/**
 * An expression that throws fails its step, not the program. `isLater`: a dry run lacks a value that a real run has.
 */
export function attemptEvaluation<T>(
  evaluate: () => T,
):
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly failure: Failure; readonly isLater: boolean } {
  try {
    return { ok: true, value: evaluate() };
  } catch (error) {
    const summary = "The runbook lacks a usable value for this step.";
    return { ok: false, failure: { summary, ...toFailure(error) }, isLater: error instanceof NotKnownYet };
  }
}

/** Says who aborted the run, and what became of a call that was in progress. */
export function abortedText({ cancelling, steps }: Pick<OpenRun, "cancelling" | "steps">): string {
  if (cancelling === undefined) return "Aborted.";
  const { by, reason, underWay, caution } = cancelling;
  const call = steps.find(({ id }) => id === underWay);
  const became =
    call === undefined
      ? ""
      : ` A call was under way (${call.title}): ${call.text ?? "whether it took effect was not verified"}.`;
  return `Aborted by ${by.name}: ${reason}.${became}${caution === undefined ? "" : ` ${caution}`}`;
}

/** While a run is being aborted, only the steps of `onCancel` are due. */
function isDue({ cancelling }: OpenRun, { id }: StepRecord): boolean {
  return cancelling === undefined || id.startsWith(`${CANCEL}.`);
}

/** The innermost block that runs and has nothing left to do. */
function completedBlock({ steps, blocks }: OpenRun): StepRecord | undefined {
  return steps.findLast(
    ({ id, status }) =>
      status === "running" &&
      Object.hasOwn(blocks, id) &&
      !steps.some((step) => (step.status === "pending" || step.status === "running") && isInside(step.id, id)),
  );
}

function endOfBlock(run: OpenRun, { id }: StepRecord, at: Timestamp, program: Program): RunEvent {
  const { steps, blocks, dryRun } = run;
  const isOpen = ({ status }: StepRecord): boolean => status === "planned" || status === "failed";
  if (dryRun && steps.some((step) => isOpen(step) && isInside(step.id, id)))
    return plannedStep(id, "Not all of its steps were carried out.", at);
  const counts = countInside(
    steps.filter((step) => isInside(step.id, id) && !isHidden(run, step)),
    id,
  );
  const block = blocks[id];
  const text = `${counts.done} done${counts.failed > 0 ? `, ${counts.failed} failed` : ""}${counts.skipped > 0 ? `, ${counts.skipped} not needed` : ""}`;
  const result =
    block !== undefined && "items" in block
      ? { count: block.items.length, ...counts }
      : { ...includeOutputs(run, id, at, program), result: "done" };
  return { type: "StepSucceeded", at, step: id, result, text, by: undefined };
}

function endOfRun(run: OpenRun, at: Timestamp, program: Program): RunEvent {
  const by = run.cancelling?.by;
  if (by !== undefined) return { type: "RunFinished", at, result: "aborted", text: abortedText(run), by };
  if (run.dryRun) return endOfDryRun(run, at);
  return { type: "RunFinished", at, result: "resolved", ...reachedText(run, at, program), by: undefined };
}

type StepStart = {
  readonly path: string;
  readonly step: Step;
  readonly compiled: StepProgram;
  readonly scope: ScopeValues;
  readonly at: Timestamp;
  readonly program: Program;
};

/** The limit for one `forEach`. People cannot follow more, so a longer list is a mistake in the runbook. */
export const MAX_ITEMS = 100;

/** The limit for a whole run: nested loops multiply, and every decision scans all steps. */
export const MAX_STEPS = 8000;

/** Throws `FailureError` if an expression cannot be evaluated. */
// oxlint-disable-next-line complexity -- one line a kind
function beginKind(run: OpenRun, beginning: StepStart): readonly RunEvent[] {
  const { path, step, compiled, scope, at } = beginning;
  if ("check" in step) return [beginCheck(step, beginning)];
  if ("wait" in step) return [run.dryRun ? beginCheck({ check: step.wait }, beginning) : beginWait(step, beginning)];
  if ("do" in step) return beginCall(run, step, beginning);
  if ("forEach" in step) return [beginLoop(run, step, beginning)];
  if ("include" in step) return [beginInclude(run, step, beginning)];
  if ("manual" in step) return beginManual(run, step, beginning);
  if (run.dryRun && "ask" in step) return [assume(step, beginning)];
  if ("ask" in step) return [{ type: "AskBegun", at, step: path, ...messageOf(compiled, scope), answer: step.answer }];
  return say(run, beginning);
}

/** After a change that a dry run left out, the text may describe something that has not happened. */
function say(run: OpenRun, { path, step, compiled, scope, at, program }: StepStart): readonly RunEvent[] {
  const { text, annotations } = messageOf(compiled, scope);
  const finish = "finish" in step ? step.finish : undefined;
  if (leftOutChange(run))
    return [
      plannedStep(
        path,
        `Would ${finish === undefined ? "say" : `end here (${finish}), and say`}: ${text}`,
        at,
        annotations,
      ),
    ];
  const result = compiled.causes === undefined ? {} : { causes: [...compiled.causes(scope)] };
  const said = { type: "StepSucceeded", at, step: path, result, text, annotations, by: undefined } as const;
  if (finish === undefined || run.cancelling !== undefined) return [said];
  const endEvent = {
    ...said,
    text: ENDS_HERE,
    annotations: undefined,
    ...(finish === "stopped" && { unexpected: true as const }),
  };
  return finishEarly(run, { finish, ended: endEvent, message: text, fullText: text, annotations }, program);
}

function beginCheck({ check }: Pick<CheckStep, "check">, { path, compiled, scope, at }: StepStart): RunEvent {
  return { type: "CheckRequested", at, step: path, call: { name: check, with: compiled.input(scope) } };
}

function beginWait(step: WaitStep, { path, compiled, scope, at }: StepStart): RunEvent {
  const call = { name: step.wait, with: compiled.input(scope) };
  return { type: "WaitBegun", at, step: path, call, everyMs: step.every, deadline: at + step.timeout };
}

const READ_ONLY = {
  assistant: "An assistant started this run, so it changes nothing; start the runbook yourself.",
  onlooker: "sealwatch changes nothing without a configuration; do this by hand, or run `sealwatch init`.",
};

/** SAFETY: every call begins here, and none does in a read-only run. */
function beginCall(run: OpenRun, step: DoStep, { path, compiled, scope, at, program }: StepStart): readonly RunEvent[] {
  const { readOnly, dryRun } = run;
  if (readOnly !== undefined && !dryRun)
    throw new FailureError({ ...refusal(READ_ONLY[readOnly]), summary: READ_ONLY[readOnly] });
  if (program.actions.get(step.do)?.isNotification) return notificationStep(run, path, at, program);
  return [requestCall(run, { path, call: { name: step.do, with: compiled.input(scope) }, at, program })];
}

function beginLoop(run: OpenRun, { forEach }: ForEachStep, { path, compiled, scope, at }: StepStart): RunEvent {
  const items = compiled.list(scope);
  if (items.length > MAX_ITEMS)
    throw refusedList(`"${forEach}" has ${items.length} items, and at most ${MAX_ITEMS} are worked off`);
  const steps = run.steps.filter(isCurrentRound).length + pathsInside(run, path, { items }).length;
  if (steps > MAX_STEPS) throw refusedList(`the run would have ${steps} steps, and ${MAX_STEPS} are the most`);
  return { type: "LoopBegun", at, step: path, items };
}

/** An input of type cluster is always the run's own cluster, because approvals are bound to it. */
function beginInclude(run: OpenRun, step: IncludeStep, { path, compiled, scope, at }: StepStart): RunEvent {
  const runbook = run.included[step.include];
  if (runbook === undefined) throw refusedList(`the runbook "${step.include}" was not there when the run began`);
  const given = compiled.input(scope);
  const inputs: Values = Object.fromEntries(
    Object.entries(runbook.inputs).map(([name, input]) => {
      if (input.type === "cluster") return [name, run.cluster];
      const value = Object.hasOwn(given, name) ? given[name] : inputDefault(input);
      if (value === undefined) throw refusedList(`the input "${name}" of the runbook "${step.include}" is missing`);
      const read = readInputValue(input, value);
      if (!read.ok) throw refusedList(`the input "${name}" of the runbook "${step.include}" does not fit: ${read.why}`);
      return [name, read.value];
    }),
  );
  return { type: "IncludeBegun", at, step: path, inputs };
}

/** A step with a remedy first consults the diagnosis (decide-guard.ts). */
function beginManual(run: OpenRun, step: ManualStep, beginning: StepStart): readonly RunEvent[] {
  const { path, compiled, scope, at, program } = beginning;
  if (run.dryRun && run.site?.calls === undefined) return [assume(step, beginning)];
  const declared = compiled.remedy?.(scope);
  const remedy = declared && afterEarlierApproval(declared, run);
  const guard = remedy && newGuard(allowWipedNodes(remedy, run), compiled.title(scope));
  if (guard && !run.dryRun) return [{ type: "CheckRequested", at, step: path, call: guardCall(guard), guard }];
  const instruction = instructionOf(step, beginning);
  const calls = offerHostCalls({ ...run, hostWork: undefined }, { instruction, guard, scope, program });
  return calls ?? [run.dryRun ? assume(step, beginning) : instruction];
}

export function instructionOf(
  step: ManualStep,
  { path, compiled, scope, at }: Omit<StepStart, "step" | "program">,
): Extract<RunEvent, { type: "ManualBegun" }> {
  const watch =
    step.watch === undefined || compiled.watch === undefined
      ? undefined
      : { call: { name: step.watch.check, with: compiled.watch.input(scope) }, everyMs: step.watch.every };
  const commands = compiled.commands(scope);
  const { text: written, annotations } = messageOf(compiled, scope);
  const text = annotations?.keyHolders
    ? withKeyHolders(written, showValue(scope.builtIn?.["key_holders"] ?? ""))
    : written;
  return {
    type: "ManualBegun",
    at,
    step: path,
    ...withOperatorNotes({ text, annotations }, commands, scope),
    commands,
    watch,
  };
}

/** A dry run does not ask: it takes the answer's default, or says what a person would be asked to do. */
function assume(step: Step, { path, compiled, scope, at }: StepStart): RunEvent {
  const { text, annotations } = messageOf(compiled, scope);
  const answer = "ask" in step ? inputDefault(step.answer) : undefined;
  if (answer === undefined) {
    const commands = compiled.commands(scope).map((command) => `\n$ ${command}`);
    const task = text + commands.join("");
    return plannedStep(path, `A human: ${task}`, at, withSummary(`Would ask: ${task}`, annotations));
  }
  const assumed = `${text} Assumed for the dry run: ${showValue(answer)}.`;
  return { type: "StepSucceeded", at, step: path, result: { answer }, text: assumed, annotations, by: undefined };
}

function refusedList(why: string): FailureError {
  const message = `cannot start the step: ${why}; correct the runbook, and start it again`;
  return new FailureError({ reason: "refused", retryable: false, message });
}

type CallRequest = {
  readonly path: string;
  readonly call: ResolvedCall;
  readonly at: Timestamp;
  readonly program: Program;
};

/** Requests a call's preconditions, or first the cluster's lock if the run needs it and does not hold it. */
export function requestCall(run: OpenRun, { path, call, at, program }: CallRequest): RunEvent {
  const needed = !run.dryRun && !run.locked && wantsLock(run, program);
  return { type: needed ? "LockRequested" : "PlanRequested", at, step: path, call };
}

/** The runbook's `lock` decides; by default, a run with a disruptive or destructive action takes the lock. */
export function wantsLock(
  { runbook, included }: Pick<OpenRun, "runbook" | "included">,
  program: { readonly actions: ReadonlyMap<string, { readonly danger: Danger }> },
): boolean {
  if (runbook.lock !== undefined) return runbook.lock === "exclusive";
  return allSteps({ runbook, included }).some(({ step }) => {
    const danger = "do" in step ? program.actions.get(step.do)?.danger : undefined;
    return danger === "disruptive" || danger === "destructive";
  });
}
