import type { Timestamp } from "../../lib/clock.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import type { Person } from "../../people/access/person.ts";
import { peopleToRecheck } from "./decide-vote.ts";
import { openFallback } from "./fallback.ts";
import { guardCall } from "./guard.ts";
import { openHostWork } from "./host-work.ts";
import type { Attempt, OpenRun, Plan, ResolvedCall, StopWatch } from "./run.ts";
import { watchedStops } from "./stops.ts";
import { nextExpiry } from "./vote-expiry.ts";

/** How often a waiting run retries the cluster's lock. */
const LOCK_EVERY_MS = 5000;

/** Work that the engine wants the runner to do. The runner does not start a second one with the same `key`. */
export type Effect = { readonly key: string; readonly step: string } & (
  | {
      readonly type: "read";
      readonly call: ResolvedCall;
      readonly everyMs?: number;
      readonly watch?: ResolvedCall;
      /** The check is part of a runbook's goal. */
      readonly isGoal?: boolean;
      /** Whose rights are looked up again, after the approval of a task. */
      readonly people?: readonly Person[];
    }
  | {
      readonly type: "poll";
      readonly call: ResolvedCall;
      readonly everyMs: number;
      readonly watch?: Pick<StopWatch, "step" | "call">;
    }
  | { readonly type: "notify"; readonly id: number; readonly call: ResolvedCall; readonly everyMs: number }
  | { readonly type: "lock"; readonly everyMs: number }
  | {
      readonly type: "preconditions";
      readonly call: ResolvedCall;
      readonly people?: readonly Person[];
      readonly stops?: readonly StopWatch[];
    }
  | { readonly type: "perform"; readonly plan: Plan; readonly attempt: Attempt; readonly withinMs: number }
  | { readonly type: "fallback"; readonly plan: Plan; readonly attempt: Attempt; readonly everyMs: number }
  | { readonly type: "probe"; readonly plan: Plan; readonly attempt: Attempt; readonly isAnswered?: true }
);

/** The pause before a notification that failed is sent again. */
const NOTIFY_AGAIN_MS = 2000;

/** Notifications are sent beside the steps, and one at a time, so that an end never overtakes a beginning. */
export function effects(run: OpenRun): readonly Effect[] {
  const [oldest] = run.outbox ?? [];
  if (oldest === undefined) return workEffects(run);
  const { id, step, call } = oldest;
  const key = `${run.id}/notification/${id}`;
  return [...workEffects(run), { type: "notify", key, step, id, call, everyMs: NOTIFY_AGAIN_MS }];
}

/** Stop conditions are polled beside the step's own work, and read once more with an approved call's preconditions. */
function workEffects(run: OpenRun): readonly Effect[] {
  const [own, stops] = [guardedEffects(run), watchedStops(run)];
  if (stops.length === 0) return own;
  if (own[0]?.type === "preconditions") return [{ ...own[0], stops }];
  const watch = own.find((effect) => effect.type === "poll");
  const polls = stops.map(({ step, call, everyMs, askedAt, endsBlock }): Effect => {
    return {
      type: "poll",
      key: `${run.id}/${step}/${askedAt}/stop${endsBlock && watch ? watch.key : ""}`,
      step,
      call,
      everyMs,
      ...(endsBlock && watch && { watch }),
    };
  });
  // Such a stop reads the step's own check too, which then needs no poll of its own.
  const isShared = stops.some(
    ({ endsBlock, everyMs, call }) => endsBlock && watch && everyMs <= watch.everyMs && call.name === watch.call.name,
  );
  return [...own.filter((effect) => !isShared || effect !== watch), ...polls];
}

/** How often the diagnosis is consulted about an open instruction. */
const GUARD_EVERY_MS = 3000;

/** The step's own effect, and beside it the guard of an open instruction, so that neither delays the other. */
function guardedEffects(run: OpenRun): readonly Effect[] {
  const { phase } = run;
  if (phase.name === "checking" || !("guard" in phase) || phase.guard === undefined) return stepEffects(run);
  const { step, guard } = phase;
  if (phase.name === "rechecking") {
    const people = peopleToRecheck(run, phase.gate);
    return [{ key: `${run.id}/${phase.gate.id}/approved`, step, type: "read", call: guardCall(guard), people }];
  }
  const key = `${run.id}/${step}/guard`;
  const watch = phase.name === "manual" && guard.state === "shown" ? phase.watch?.call : undefined;
  return [
    ...stepEffects(run),
    { key, step, type: "read", call: guardCall(guard), everyMs: GUARD_EVERY_MS, ...(watch && { watch }) },
  ];
}

/** At most one effect, because a run does one step at a time. */
// oxlint-disable-next-line complexity -- one case a phase
function stepEffects(run: OpenRun): readonly Effect[] {
  const { phase } = run;
  if (phase.name === "between") return [];
  const attempts = run.steps.find(({ id }) => id === phase.step)?.attempts ?? 0;
  const common = {
    step: phase.step,
    key: `${run.id}/${phase.step}/${attempts}.${run.gates.length}.${run.attempts}/${phase.name}`,
  };
  switch (phase.name) {
    case "checking":
      return [{ ...common, type: "read", call: phase.call, ...(phase.goal && { isGoal: true }) }];
    case "waiting":
      return [{ ...common, type: "poll", call: phase.call, everyMs: phase.everyMs }];
    case "manual":
      return phase.watch === undefined
        ? []
        : [{ ...common, type: "poll", call: phase.watch.call, everyMs: phase.watch.everyMs }];
    case "locking":
      return [{ ...common, type: "lock", everyMs: LOCK_EVERY_MS }];
    case "planning":
      return [{ ...common, type: "preconditions", call: phase.call }];
    case "rechecking":
      return [
        { ...common, type: "preconditions", call: phase.gate.plan.call, people: peopleToRecheck(run, phase.gate) },
      ];
    // SAFETY: a call is wanted only in this phase, which only a stored `StepAttempted` leads to.
    case "attempted":
      return [perform(phase, common.step)];
    case "probing":
      return [
        {
          ...common,
          type: "probe",
          plan: phase.plan,
          attempt: phase.attempt,
          ...(phase.cause === "verify" && { isAnswered: true }),
        },
      ];
    case "gate": {
      const watch = openHostWork(run, phase.step)?.task.watch;
      return watch === undefined ? fallbackEffects(run) : [{ ...common, type: "poll", ...watch }];
    }
    case "stuck":
      return fallbackEffects(run);
    case "held":
    case "asking":
    case "unknown":
      return [];
    default:
      return exhaustive(phase);
  }
}

function fallbackEffects(run: OpenRun): readonly Effect[] {
  const fallback = openFallback(run);
  if (fallback === undefined) return [];
  const { step, plan, attempt, instruction } = fallback;
  const everyMs = instruction?.isExpired ? 60_000 : GUARD_EVERY_MS;
  return [{ key: `${attempt.id}/fallback`, type: "fallback", step, plan, attempt, everyMs }];
}

/** When the run needs a `tick`: at the deadline of an abort or a wait, or when its gate or an approval expires. */
export function wakeAt({ phase, cancelling, ending }: OpenRun): Timestamp | undefined {
  if (ending !== undefined) return undefined;
  if (cancelling !== undefined) return cancelling.deadline;
  if (phase.name === "gate") return nextExpiry(phase.gate);
  if (phase.name === "waiting") return phase.deadline;
  return undefined;
}

function perform({ plan, attempt }: Extract<OpenRun["phase"], { name: "attempted" }>, step: string): Effect {
  return { key: attempt.id, step, type: "perform", plan, attempt, withinMs: attempt.deadline - attempt.at };
}
