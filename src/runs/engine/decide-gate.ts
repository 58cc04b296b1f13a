import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { Failure } from "../../lib/failure.ts";
import type { Team } from "../../people/access/team.ts";
import type { DoStep } from "../../runbook/schema.ts";
import { hostCallOf, REMEDY_FACT } from "../../vocabulary/host-calls.ts";
import { advance, fail, requestCall, wantsLock } from "./advance.ts";
import { stepOf } from "./blocks.ts";
import type { PreconditionReading, Command } from "./commands.ts";
import { isHeld } from "./decide-hold.ts";
import { approversOf, lapsedApprovals, outdatedApprovals } from "./decide-vote.ts";
import { followedBy, emit, nothing, personOf, refusal, type Decision } from "./decision.ts";
import { leftOutChange } from "./dry-run.ts";
import type { RunEvent } from "./events.ts";
import { withFullStop } from "./failure-summary.ts";
import { gateTerms } from "./gate-terms.ts";
import { planHash } from "./plan.ts";
import type { Program } from "./program.ts";
import { RESTORE_WARNING } from "./restored.ts";
import type { Gate, OpenRun, Plan, ResolvedCall } from "./run.ts";
import { warnAtGate } from "./approver-shortage.ts";
import { needsPhrase } from "./guard.ts";
import { requestGate, sequenceDifferences, withTaskTerms } from "./host-sequence.ts";
import { showTask } from "./host-task.ts";
import { openHostWork } from "./host-work.ts";
import { approvalsReached } from "./vote-expiry.ts";

/** Preconditions are read twice: before the gate opens, and again after it is approved. */
export function recordPreconditions(
  command: Command<"record-preconditions">,
  run: OpenRun,
  program: Program,
): Decision {
  const { phase } = run;
  if (phase.name === "planning" && phase.step === command.step)
    return emit(...openGate(command, run, { call: phase.call, program }));
  // An instance that has lost the run must not record an attempt that it cannot make.
  if (phase.name === "rechecking" && phase.step === command.step && command.holder === run.driver)
    return emit(...recheck(command, run, { gate: phase.gate, program }));
  return nothing;
}

type GateRequest = { readonly call: ResolvedCall; readonly program: Program; readonly differences?: readonly string[] };

function openGate(
  command: Command<"record-preconditions">,
  run: OpenRun,
  { call, program, differences = [] }: GateRequest,
): readonly RunEvent[] {
  const { outcome, at, step } = command;
  if (!outcome.ok) return fail(run, { step, failure: outcome.failure, at, program });
  if (run.dryRun) return planned(command, run, { call, program });
  const broken = outcome.value.preconditions.filter(({ ok }) => !ok);
  const work = openHostWork(run, step);
  // A gate lists only the calls that are left, and a task to which the diagnosis objects is withdrawn.
  if (work !== undefined && hostCallOf(call)?.position !== 0) return [requestGate(run, work, at)];
  if (work !== undefined && broken.some(({ name }) => name === REMEDY_FACT)) return [showTask(work, at)];
  if (broken.length > 0) {
    return fail(run, {
      step,
      failure: refusedByFacts(
        run,
        call,
        broken.map(({ text }) => text),
      ),
      at,
      program,
    });
  }
  const plan = planOf(run, call, outcome.value, program);
  if (isHeld(run, plan.danger)) return [{ type: "StepHeld", at, step, call }];
  const team = teamOf(outcome.value);
  const gate = gateFor(run, plan, { step, at, differences: work?.differences ?? differences }, team);
  return [{ type: "GateOpened", at, gate }, ...warnAtGate(gate, run, { team, at })];
}

function refusedByFacts({ cluster }: OpenRun, call: ResolvedCall, broken: readonly string[]): Failure {
  const subject =
    hostCallOf(call) === undefined ? `cannot ${call.name} on ${cluster}` : "sealwatch cannot make its calls";
  const more = broken.length > 1 ? ` (+${broken.length - 1} more)` : "";
  return {
    ...refusal(`${subject}: ${broken.join("; ")}`),
    summary: withFullStop(`Not possible now: ${broken[0]}${more}`),
  };
}

/** `rights` come from the file as it is now, also in a terminal that read it earlier. */
function teamOf({ rights, team }: PreconditionReading): Team | undefined {
  return rights?.team ?? team;
}

/** Ends the step in a dry run: says what would be called, who would have to approve, and what prevents it now. */
function planned(
  command: Command<"record-preconditions">,
  run: OpenRun,
  { call, program }: GateRequest,
): readonly RunEvent[] {
  const { outcome, at, step } = command;
  if (!outcome.ok) return [];
  const plan = planOf(run, call, outcome.value, program);
  const gate = gateFor(run, plan, { step, at, differences: [] }, teamOf(outcome.value));
  const people = gate.approvals === 1 ? "1 person" : `${gate.approvals} people`;
  const broken = plan.preconditions.filter(({ ok }) => !ok).map(({ text }) => text);
  const isShort = warnAtGate(gate, run, { team: teamOf(outcome.value), at }).length > 0;
  const possible = isShort ? "There are too few approvers for that." : "It could be done now.";
  const now = broken.length === 0 ? possible : `Now it would be refused: ${broken.join("; ")}.`;
  const text = `Would call: ${plan.explain.call}. ${people} must approve. ${now}`;
  const event: RunEvent = { type: "StepPlanned", at, step, text, plan };
  const failure = refusedByFacts(run, call, broken);
  // In a real run, an earlier change might have fixed what prevents the call now.
  const stops = broken.length > 0 && !leftOutChange(run);
  if (!stops) return followedBy(run, [event], (state) => advance(state, at, program));
  return followedBy(run, [event], (state) => fail(state, { step, failure, at, program }));
}

export function planOf(run: OpenRun, call: ResolvedCall, reading: PreconditionReading, program: Program): Plan {
  const facts = program.actions.get(call.name);
  if (facts === undefined) throw new Error(`no facts for action "${call.name}"`);
  const plan: Plan = {
    call,
    danger: facts.danger,
    effect: facts.effect,
    cluster: run.cluster,
    clusterId: reading.clusterId,
    runbookDigest: run.runbookDigest,
    preconditions: reading.preconditions,
    explain: reading.explain,
    ...(reading.withoutProof !== undefined && { withoutProof: reading.withoutProof }),
  };
  return withTaskTerms(plan, run.hostWork, program);
}

function gateFor(
  run: OpenRun,
  plan: Plan,
  { step, at, differences }: Pick<Gate, "step" | "differences"> & { readonly at: Timestamp },
  team: Team | undefined,
): Gate {
  const terms = gateTerms(plan.danger, (stepOf(run, step) as DoStep).gate, team);
  const remedy = openHostWork(run, step)?.guard?.remedy;
  const isTyped = terms.typedPhrase || (remedy?.irreversible !== undefined && needsPhrase(remedy));
  return {
    id: `${step}.${run.gates.length + 1}`,
    step,
    plan,
    planHash: planHash(step, plan),
    approvals: terms.approvals,
    notTheStarter: terms.notTheStarter,
    groups: terms.groups,
    votesExpireMs: terms.votesExpireMs,
    phrase: isTyped ? run.cluster : undefined,
    openedAt: at,
    expiresAt: at + terms.expiresMs,
    votes: [],
    differences: run.gatesAtRestore === undefined ? differences : [RESTORE_WARNING, ...differences],
  };
}

/**
 * SAFETY: the only way to a call. The preconditions have been read again, and ANY difference from the approved plan
 * voids the approvals. `StepAttempted` is stored first; only that event makes the runner call.
 */
function recheck(
  command: Command<"record-preconditions">,
  run: OpenRun,
  { gate, program }: { readonly gate: Gate; readonly program: Program },
): readonly RunEvent[] {
  const { outcome, at, step, holder } = command;
  const voided = (...differences: string[]): RunEvent => ({ type: "GateVoided", at, gate: gate.id, differences });
  const giveUp = (why: string, failure = refusal(why)): readonly RunEvent[] =>
    followedBy(run, [voided(why)], (state) => fail(state, { step, failure, at, program }));
  // Not `GateExpired`, which tells people that too few approved.
  if (at >= gate.expiresAt) return giveUp("the gate was approved, but expired before the call could follow");
  if (!outcome.ok)
    return giveUp(`the preconditions could not be read again: ${outcome.failure.message}`, outcome.failure);
  const plan = planOf(run, gate.plan.call, outcome.value, program);
  const { rights } = outcome.value;
  const changes = [...sequenceDifferences(gate, plan), ...(rights ? lapsedApprovals(run, gate, rights, at) : [])];
  const differences = [...changes, ...outdatedApprovals(run, gate, at)];
  if (differences.length > 0) {
    return followedBy(run, [voided(...differences)], (state) =>
      openGate(command, state, { call: gate.plan.call, program, differences: changes }),
    );
  }
  // The alert was resolved after an earlier attempt that is known to have had no effect.
  if (isHeld(run, plan.danger))
    return [voided("the alert was resolved"), { type: "StepHeld", at, step, call: gate.plan.call }];
  // A run from version 0.1 reached its gate without the cluster's lock.
  if (!run.locked && wantsLock(run, program)) {
    const alone = voided("the cluster's lock was not taken");
    return followedBy(run, [alone], (state) => [requestCall(state, { path: step, call: gate.plan.call, at, program })]);
  }
  const attempt = {
    id: `${run.id}/${step}/${run.attempts + 1}`,
    at,
    holder,
    epoch: run.epoch,
    deadline: at + (program.actions.get(plan.call.name)?.performWithinMs ?? 0),
    approvedBy: approversOf(run, gate).map(personOf),
  };
  return [{ type: "StepAttempted", at, step, plan, attempt }];
}

export function expireGate(run: OpenRun, gate: Gate, at: Timestamp, program: Program): readonly RunEvent[] {
  const failure = refusal(
    `nobody else approved within ${formatDuration(gate.expiresAt - gate.openedAt)} (${approvalsReached(run, gate)} of ${gate.approvals})`,
  );
  return followedBy(run, [{ type: "GateExpired", at, gate: gate.id }], (state) =>
    fail(state, { step: gate.step, failure, at, program }),
  );
}
