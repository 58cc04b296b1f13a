import { formatDuration } from "../../lib/duration.ts";
import { mergeAnnotations, type Annotations } from "../../runbook/annotations.ts";
import { marksOf } from "../../runbook/assembly/marks.ts";
import { advance, attemptEvaluation, fail } from "./advance.ts";
import { stepOf, valuesAt } from "./blocks.ts";
import type { Command } from "./commands.ts";
import { recordGoal } from "./decide-goal.ts";
import { recordGuard } from "./decide-guard.ts";
import { followedBy, emit, nothing, type Decision } from "./decision.ts";
import { leftOutChange, plannedStep } from "./dry-run.ts";
import { endBlock } from "./end-block.ts";
import type { RunEvent } from "./events.ts";
import { shownText, summarizeFailure, withFullStop, withSummary } from "./failure-summary.ts";
import { finishEarly } from "./finish.ts";
import { guardOf, isWithdrawn } from "./guard.ts";
import { openHostWork } from "./host-work.ts";
import { messageOf, resultMessage, stepProgram, type Message, type Program } from "./program.ts";
import type { Gate, OpenRun, Values, WaitingPhase } from "./run.ts";
import { currentStall, detectStall } from "./stall.ts";

/** Records a reading: of a step's check, of the goal, or of the diagnosis about a remedy. */
export function recordCheck(command: Command<"record-check">, run: OpenRun, program: Program): Decision {
  const { phase } = run;
  if (phase.name === "between" || phase.step !== command.step) return nothing;
  const poll =
    command.watched && ({ type: "record-poll", step: command.step, at: command.at, outcome: command.watched } as const);
  if (poll !== undefined && evaluatePoll(poll, run, program).done) return recordPoll(poll, run, program);
  const guard = guardOf(phase);
  if (guard !== undefined) return recordGuard(command, run, guard, program);
  if (phase.name !== "checking") return nothing;
  return phase.goal === undefined ? recordStep(command, run, program) : recordGoal(command, run, phase.goal, program);
}

/** The check's expectation holds, or the run takes its `otherwise`, or the step fails. */
function recordStep(command: Command<"record-check">, run: OpenRun, program: Program): Decision {
  const { step, at, outcome } = command;
  const plan = (text: string, annotations?: Annotations): Decision =>
    emit(...followedBy(run, [plannedStep(step, text, at, annotations)], (state) => advance(state, at, program)));
  const later = describeRealRun(run, step);
  if (!outcome.ok) {
    if (later !== undefined) return plan(`${later}; now: ${outcome.failure.message}`);
    return emit(...fail(run, { step, failure: outcome.failure, at, program }));
  }
  const compiled = stepProgram(program, step);
  const evaluation = attemptEvaluation(() => {
    const scope = { ...valuesAt(run, step, at), result: outcome.value };
    const holds = compiled.condition(scope);
    return {
      holds,
      ...resultMessage(compiled, scope, holds),
      otherwise: holds ? { text: "" } : messageOf(compiled, scope),
    };
  });
  if (!evaluation.ok && evaluation.isLater) return plan(`Would be compared; ${evaluation.failure.message}.`);
  if (!evaluation.ok) return emit(...fail(run, { step, failure: evaluation.failure, at, program }));
  const { holds, text: shown, annotations, otherwise } = evaluation.value;
  if (!holds && later !== undefined)
    return plan(`${later}; now: ${shown}`, withSummary(`Decided in a real run; now: ${shown}`, annotations));
  const text = leftOutChange(run) ? `As things are now: ${shown}` : shown;
  const ending = { step, result: outcome.value, text, annotations, at };
  return emit(...(holds ? succeed(run, ending, program) : unexpected(run, { ...ending, otherwise }, program)));
}

/** Says what a real run would do, where a dry run's reading proves nothing: at a wait, or after a left-out change. */
function describeRealRun(run: OpenRun, step: string): string | undefined {
  const declared = stepOf(run, step);
  if ("wait" in declared) return `Would wait until ${declared.until} holds`;
  if (!("check" in declared) || !leftOutChange(run)) return undefined;
  if (declared.expect === undefined) return `Would read ${declared.check}`;
  const finish = declared.otherwise?.finish;
  return `Would check that ${declared.expect} holds${finish === undefined ? "" : `, and else end here (${finish})`}`;
}

/** The step ends when its condition holds. Progress is stored only when it changes. */
export function recordPoll(command: Command<"record-poll">, run: OpenRun, program: Program): Decision {
  const { phase } = run;
  if (phase.name === "gate") return recordPollAtGate(command, run, phase.gate, program);
  if ((phase.name !== "waiting" && phase.name !== "manual") || phase.step !== command.step) return nothing;
  const evaluation = evaluatePoll(command, run, program);
  const { step, at } = command;
  const { result, text, annotations } = evaluation;
  if (evaluation.done) {
    const shown =
      phase.name === "manual" ? { text: `seen by ${phase.watch?.call.name ?? "the run"}` } : { text, annotations };
    return emit(...succeed(run, { step, result, ...shown, at }, program));
  }
  if (phase.name === "waiting" && command.at >= phase.deadline)
    return emit(...timeOut({ ...phase, progress: text, annotations }, run, { at, program }));
  const stall = detectStall(phase, text, at);
  // Progress such as "0 of 3 key shares" would ask for what is withdrawn.
  return (text === phase.progress && stall === currentStall(run)) || isWithdrawn(phase)
    ? nothing
    : emit({ type: "Polled", at, step, progress: text, annotations, stall });
}

/** A task whose effect is there needs no calls, whoever has done it. */
function recordPollAtGate(command: Command<"record-poll">, run: OpenRun, { id }: Gate, program: Program): Decision {
  const { step, at } = command;
  const evaluation = openHostWork(run, step) && evaluatePoll(command, run, program);
  if (evaluation?.done !== true) return nothing;
  const voided: RunEvent = { type: "GateVoided", at, gate: id, differences: ["the task is done without its calls"] };
  const { result, text, annotations } = evaluation;
  return emit(
    ...followedBy(run, [voided], (state) => succeed(state, { step, result, text, annotations, at }, program)),
  );
}

export function timeOut(
  phase: WaitingPhase,
  run: OpenRun,
  { at, program }: { readonly at: number; readonly program: Program },
): readonly RunEvent[] {
  const seconds = Math.round(
    (phase.deadline - (run.steps.find((step) => step.id === phase.step)?.startedAt ?? at)) / 1000,
  );
  const { step, progress: last, annotations } = phase;
  const seen = last === undefined ? "" : `: ${shownText({ text: last, annotations })}`;
  const summary = withFullStop(`Still not done after ${formatDuration(seconds * 1000)}${seen}`);
  const message = `waited ${seconds}s in vain for "${phase.step}" (${phase.call.name}); last seen: ${last ?? "nothing"}`;
  return fail(run, {
    step,
    annotations,
    failure: { reason: "timeout", message, summary, retryable: true },
    at,
    program,
  });
}

type CheckResult = Message & { readonly step: string; readonly result: Values; readonly at: number };

function succeed(run: OpenRun, ending: CheckResult, program: Program): readonly RunEvent[] {
  const result = { ...ending.result, ...(marksOf(stepOf(run, ending.step)).stops?.endsBlock && { stopped: false }) };
  const succeeded: RunEvent = { type: "StepSucceeded", ...ending, result, by: undefined };
  return followedBy(run, [succeeded], (state) => advance(state, ending.at, program));
}

function unexpected(
  run: OpenRun,
  ending: CheckResult & { readonly otherwise: Message },
  program: Program,
): readonly RunEvent[] {
  const { step, text, annotations: shown, at } = ending;
  const declared = stepOf(run, step);
  const { otherwise, ...rest } = ending;
  if (marksOf(declared).stops?.endsBlock)
    return followedBy(run, endBlock(run, rest, otherwise, program), (state) => advance(state, at, program));
  if (!("check" in declared) || declared.otherwise === undefined) {
    const expected = "expect" in declared ? (declared.expect ?? "") : "";
    const message = `"${step}" is not as expected: ${expected} does not hold (${text})`;
    return fail(run, {
      step,
      annotations: shown,
      failure: { reason: "refused", message, summary: withFullStop(`Not as expected: ${text}`), retryable: true },
      at,
      program,
    });
  }
  const { text: message, annotations } = otherwise;
  const showsBoth = typeof declared.shows === "object";
  const fullText = showsBoth ? `${text} ${message}` : message;
  const endEvent = { type: "StepSucceeded", ...rest, by: undefined, unexpected: true } as const;
  const { finish } = declared.otherwise;
  const events =
    finish === undefined || run.cancelling !== undefined
      ? [{ ...endEvent, text: fullText, annotations: showsBoth ? mergeAnnotations(shown, annotations) : annotations }]
      : finishEarly(run, { finish, ended: endEvent, message, fullText, annotations }, program);
  return followedBy(run, events, (state) => advance(state, at, program));
}

type PollEvaluation = Message & { readonly done: boolean; readonly result: Values };

function evaluatePoll(command: Command<"record-poll">, run: OpenRun, program: Program): PollEvaluation {
  const { outcome } = command;
  if (!outcome.ok)
    return {
      done: false,
      result: {},
      text: outcome.failure.message,
      annotations: withSummary(summarizeFailure(outcome.failure)),
    };
  const compiled = stepProgram(program, command.step);
  const evaluation = attemptEvaluation(() => {
    const scope = { ...valuesAt(run, command.step, command.at), result: outcome.value };
    const done = compiled.watch === undefined ? compiled.condition(scope) : compiled.watch.until(scope);
    return { done, ...resultMessage(compiled, scope) };
  });
  if (!evaluation.ok) return { done: false, result: {}, text: evaluation.failure.message };
  return { ...evaluation.value, result: outcome.value };
}
