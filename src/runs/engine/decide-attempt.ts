import { exhaustive } from "../../lib/exhaustive.ts";
import type { FailureReason } from "../../lib/failure.ts";
import type { Annotations } from "../../runbook/annotations.ts";
import { definitionPath } from "../../runbook/steps.ts";
import { advance, fail } from "./advance.ts";
import { valuesAt } from "./blocks.ts";
import type { Command } from "./commands.ts";
import { hostCallDone, hostCallFailure, hostCallNotDone } from "./decide-host-call.ts";
import { followedBy, emit, nothing, refusal, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { withFullStop } from "./failure-summary.ts";
import { openHostWork } from "./host-work.ts";
import { resultMessage, type Program } from "./program.ts";
import { predatesRestore } from "./restored.ts";
import type { OpenRun, Phase, Plan, ProbingPhase } from "./run.ts";

/** Failures that prove that the server did nothing. After any other failure the effect is probed. */
const NOTHING_DONE: readonly FailureReason[] = [
  "sealed",
  "standby",
  "uninitialized",
  "no-leader",
  "denied",
  "not-found",
  "rate-limited",
  "wrong-cluster",
  "refused",
];

const UNVERIFIED = "nothing verifies its effect";

/** Records the progress that a call reports before its response. It proves nothing. */
export function recordProgress({ attempt, text, at }: Command<"record-progress">, { phase }: OpenRun): Decision {
  if (phase.name !== "attempted" || phase.attempt.id !== attempt || phase.progress === text) return nothing;
  return emit({ type: "Polled", at, step: phase.step, progress: text });
}

/** Records a call's response. Even a success does not end the step while a probe can look for the effect. */
export function recordPerformed(command: Command<"record-performed">, run: OpenRun, program: Program): Decision {
  const { phase } = run;
  if (phase.name !== "attempted" || phase.attempt.id !== command.attempt) return nothing;
  // The caller lost the run during the call. Its response is ignored; the new driver probes for the effect.
  if (command.epoch !== run.epoch) return nothing;
  const { outcome, at } = command;
  const work = openHostWork(run, phase.step);
  if (outcome.ok || work === undefined) return recordResponse(command, run, phase, program);
  // A node that does not answer proves nothing about a call that has failed, because its host may be cut off.
  const failure = hostCallFailure(work, outcome.failure.message, command.printed);
  return emit(...fail(run, { step: phase.step, failure, at, program }));
}

function recordResponse(
  command: Command<"record-performed">,
  run: OpenRun,
  phase: AttemptedPhase,
  program: Program,
): Decision {
  const { outcome, at, credential } = command;
  const { step } = phase;
  const kind = command.isRevoked ? "token-revoked" : "token-unverified";
  const credentialNotes: RunEvent[] =
    credential === undefined ? [] : [{ type: "Said", kind, at, text: credential, by: undefined }];
  if (!outcome.ok && NOTHING_DONE.includes(outcome.failure.reason)) {
    const { failure } = outcome;
    // SAFETY: if the action or the server refuses the call permanently, nobody is offered the command to make it by
    // hand.
    const isOwnProblem = command.isUnsent === true || failure.reason === "denied" || failure.retryable;
    const annotations = isOwnProblem ? offerFallback(phase.plan, program, command.isByHand) : undefined;
    return emit(
      ...followedBy(run, credentialNotes, (state) => fail(state, { step, failure, annotations, at, program })),
    );
  }
  const begun = probeAfter(command, phase, program);
  if (phase.plan.withoutProof !== undefined)
    return emit(...followedBy(run, [...credentialNotes, begun], (state) => withoutProbe(state, command, program)));
  if (!outcome.ok && command.showsFailure === true)
    credentialNotes.push({ type: "Said", at, text: outcome.failure.message, by: undefined });
  return emit(...credentialNotes, begun);
}

function offerFallback({ call }: Plan, { actions }: Program, byHand?: true): Annotations | undefined {
  return actions.get(call.name)?.manualCommand === undefined
    ? undefined
    : { fallback: true, ...(byHand && { byHand }) };
}

type AttemptedPhase = Extract<Phase, { name: "attempted" }>;

function probeAfter(command: Command<"record-performed">, { step, plan }: AttemptedPhase, program: Program): RunEvent {
  const { outcome, at, answered, printed } = command;
  return {
    type: "ProbeBegun",
    at,
    step,
    ...(outcome.ok
      ? { cause: "verify", output: outcome.value, why: undefined }
      : { cause: "no-answer", output: {}, why: outcome.failure.message }),
    deadline: at + verifyWithin(plan, program),
    ...(answered !== undefined && { answered }),
    ...(printed !== undefined && printed.text.trim() !== "" && { printed }),
    ...(plan.withoutProof !== undefined && { withoutProof: true }),
  };
}

/** Ends a call that has no probe. A successful response ends the step if that suffices, and otherwise people decide. */
function withoutProbe(run: OpenRun, command: Command<"record-performed">, program: Program): readonly RunEvent[] {
  const { phase } = run;
  if (phase.name !== "probing") return [];
  const { outcome, at, answered = "answered" } = command;
  if (!outcome.ok) return outcomeUnknown(run, phase, { at, evidence: outcome.failure.message, program });
  return phase.plan.withoutProof === "answer-suffices"
    ? provenDone(run, phase, { at, evidence: `${answered}; ${UNVERIFIED}`, program })
    : outcomeUnknown(run, phase, { at, evidence: `it ${answered}, and ${UNVERIFIED}`, program });
}

/**
 * The instance that recorded the attempt is dead or suspended. NEVER assume that it did or did not make the call: probe
 * for the effect. That instance may still wake up and make the call until the attempt's deadline, so "not done" counts
 * only after the deadline. An idempotent call need not wait that long.
 */
export function interrupted(phase: AttemptedPhase, at: number, program: Program): RunEvent {
  const why = "sealwatch stopped between recording the attempt and its answer";
  const quiet = phase.plan.effect === "once" ? Math.max(at, phase.attempt.deadline) : at;
  return {
    type: "ProbeBegun",
    at,
    step: phase.step,
    cause: "interrupted",
    output: {},
    deadline: quiet + verifyWithin(phase.plan, program),
    why,
    ...(phase.plan.withoutProof !== undefined && { withoutProof: true }),
  };
}

/** Records a probe. While the server reports progress the run keeps probing, and it never concludes "no effect". */
export function recordProbe(command: Command<"record-probe">, run: OpenRun, program: Program): Decision {
  const { phase } = run;
  if (phase.name !== "probing" || phase.attempt.id !== command.attempt) return nothing;
  const { at } = command;
  const evidence = phase.answered === undefined ? command.evidence : `${phase.answered}; proof: ${command.evidence}`;
  if (command.verdict === "done") return emit(...provenDone(run, phase, { at, evidence, program }));
  if (command.verdict === "under-way" && evidence !== phase.progress)
    return emit({ type: "Polled", at, step: phase.step, progress: evidence });
  const { deadline, progressAt, plan } = phase;
  if (at < deadline || (progressAt !== undefined && at < progressAt + verifyWithin(plan, program))) return nothing;
  if (command.verdict === "unknown" || progressAt !== undefined)
    return emit(...outcomeUnknown(run, phase, { at, evidence, program }));
  const work = openHostWork(run, phase.step);
  const proof = { at, evidence, program };
  return emit(...(work ? hostCallNotDone(run, work, phase.cause, proof) : provenNotDone(run, phase, proof)));
}

type Proof = { readonly at: number; readonly evidence: string; readonly program: Program };

function provenDone(run: OpenRun, phase: ProbingPhase, { at, evidence, program }: Proof): readonly RunEvent[] {
  const work = openHostWork(run, phase.step);
  if (work !== undefined) return hostCallDone(run, work, { at, evidence, program });
  // An instance that cannot compile the runbook has no steps, and still records what a call did.
  const compiled = program.steps.get(definitionPath(phase.step));
  const shown = compiled?.shows && resultMessage(compiled, { ...valuesAt(run, phase.step, at), result: phase.output });
  // Without a response there is no result for `shows` to describe.
  const text =
    phase.cause === "verify"
      ? shown === undefined
        ? evidence
        : `${shown.text} (${evidence})`
      : `${evidence} (found after ${describe(phase.cause)}; the call was not made again)`;
  const succeeded: RunEvent = {
    type: "StepSucceeded",
    at,
    step: phase.step,
    result: phase.output,
    text,
    annotations: phase.cause === "verify" ? shown?.annotations : undefined,
    by: undefined,
  };
  return followedBy(run, [succeeded], (state) => advance(state, at, program));
}

/** People must decide. A run that is being aborted records the doubt and ends. */
function outcomeUnknown(run: OpenRun, phase: ProbingPhase, { at, evidence, program }: Proof): readonly RunEvent[] {
  const work = openHostWork(run, phase.step);
  if (work !== undefined) return fail(run, { step: phase.step, failure: hostCallFailure(work, evidence), at, program });
  if (run.cancelling === undefined) return [{ type: "OutcomeUnknown", at, step: phase.step, evidence }];
  const message = `whether ${phase.plan.call.name} took effect is not known: ${evidence}`;
  return fail(run, {
    step: phase.step,
    failure: { reason: "server-error", message, retryable: false },
    at,
    program,
  });
}

function provenNotDone(run: OpenRun, phase: ProbingPhase, { at, evidence, program }: Proof): readonly RunEvent[] {
  const { step, cause, plan } = phase;
  const gate = run.gates.findLast((record) => record.gate.step === step)?.gate;
  const annotations = cause === "interrupted" ? undefined : offerFallback(plan, program);
  if (cause === "verify" || run.cancelling !== undefined || (annotations && countRepeats(run) >= MAX_REPEATS)) {
    const answered = cause === "verify" ? " was answered well, but its effect is not there" : " took no effect";
    const message = `${plan.call.name}${answered}: ${evidence}`;
    const summary = withFullStop(`sealwatch's call had no effect: ${evidence}`);
    return fail(run, { step, failure: { ...refusal(message), summary }, annotations, at, program });
  }
  const text = `After ${describe(cause)}: ${evidence}. The call took no effect`;
  // An idempotent call is repeated while its approval is valid. Any other call needs a new approval.
  if (plan.effect === "idempotent" && gate !== undefined && at < gate.expiresAt && !predatesRestore(run, gate)) {
    return [
      {
        type: "Said",
        kind: "no-effect",
        at,
        text: `${text}; it may be repeated, and its approval still stands.`,
        by: undefined,
      },
      { type: "RecheckBegun", at, step, gate },
    ];
  }
  return [
    { type: "Said", at, text: `${text}; making it needs a new approval.`, annotations, by: undefined },
    { type: "PlanRequested", at, step, call: plan.call },
  ];
}

/** After this many repeats on one approval, a person gets the command. */
const MAX_REPEATS = 2;

function countRepeats({ notes, gates }: OpenRun): number {
  return notes.filter(({ kind, at }) => kind === "no-effect" && at >= (gates.at(-1)?.closedAt ?? 0)).length;
}

function describe(cause: ProbingPhase["cause"]): string {
  switch (cause) {
    case "verify":
      return "the answer";
    case "interrupted":
      return "an interruption of sealwatch";
    case "no-answer":
      return "a call without a clear answer";
    default:
      return exhaustive(cause);
  }
}

function verifyWithin(plan: Plan, program: Program): number {
  if (plan.withoutProof !== undefined) return 0;
  return program.actions.get(plan.call.name)?.verifyWithinMs ?? 10_000;
}
