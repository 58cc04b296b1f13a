import { isGoalPath } from "../../runbook/goal.ts";
import { parentOf, plainPath } from "../../runbook/steps.ts";
import { isInside } from "./blocks.ts";
import { guardOf } from "./guard.ts";
import { hasBegun, isAnswered, isCurrentRound, recordIdOf, withPlainId } from "./rounds.ts";
import type { OpenRun, StepRecord, UndoneStep } from "./run.ts";
import { shownAt } from "./shown.ts";

/**
 * The latest answered question, unless its answer has been acted on: a later call was approved, or a later task has
 * ended.
 */
export function changeableAnswer(run: OpenRun): StepRecord | undefined {
  const index = run.steps.findLastIndex(isAnswered);
  const question = run.steps[index];
  if (question === undefined || run.cancelling !== undefined || guardOf(run.phase)?.isConfirmed === true)
    return undefined;
  return run.steps.slice(index + 1).some((step) => wasActedOn(run, step)) ? undefined : withPlainId(question);
}

/** A task that was skipped, has failed or was retried may be half done. */
function wasActedOn(run: OpenRun, { id, kind, attempts, status }: StepRecord): boolean {
  const { gates, phase } = run;
  if (kind === "manual")
    return attempts > 0 && (status !== "running" || phase.name === "stuck" || attempts > undoneAttempts(run, id) + 1);
  // Count the votes instead of reading the outcome, because a passed gate can become void later, even after a first
  // attempt.
  return gates
    .filter(({ gate }) => recordIdOf(run, gate) === id)
    .some(({ gate, brokenBy }) => brokenBy !== undefined || gate.votes.length >= gate.approvals);
}

export function undoneAttempts({ undone }: Pick<OpenRun, "undone">, step: string): number {
  return (undone ?? []).reduce((most, { id, attempts }) => (id === step ? Math.max(most, attempts) : most), 0);
}

const UNENDED = { text: undefined, endedAt: undefined, by: undefined } as const;

/** Goes back to the latest answered question, also if later rounds have begun. */
export function rewound(run: OpenRun, question: string): Partial<OpenRun> {
  const index = run.steps.findLastIndex(isAnswered);
  const [answered, round] = [run.steps[index], run.answeredRound];
  if (answered === undefined || round === undefined || isCurrentRound(answered)) return forgetSince(run, question);
  const since = run.steps.slice(index);
  const restored = {
    ...round,
    phase: { name: "between" } as const,
    gates: run.gates.map((record, at) => ({ ...record, recordId: round.gates[at]?.recordId })),
    undone: [...(run.undone ?? []), ...undoneSteps(run, since, question)],
  };
  return { ...restored, ...rewound({ ...run, ...restored }, question) };
}

/** Forgets a question's answer and every step since. The blocks around the question run again. */
function forgetSince(
  run: OpenRun,
  question: string,
): Pick<OpenRun, "steps" | "results" | "blocks" | "undone" | "stops" | "phase"> {
  const index = run.steps.findIndex(({ id }) => id === question);
  const since = run.steps.slice(index);
  const begunBlocks = since.map(({ id }) => id).filter((id) => Object.hasOwn(run.blocks, id));
  const steps = [
    ...run.steps
      .slice(0, index)
      .map((step): StepRecord => (isInside(question, step.id) ? { ...step, ...UNENDED, status: "running" } : step)),
    ...since
      .filter(isCurrentRound)
      .filter(({ id }) => !begunBlocks.some((block) => isInside(id, block)))
      .map(({ id, kind, title }): StepRecord => ({
        id,
        kind,
        title,
        ...UNENDED,
        status: "pending",
        startedAt: undefined,
        attempts: 0,
      })),
  ];
  const ended = new Set(steps.filter(({ endedAt }) => endedAt !== undefined).map(({ id }) => id));
  return {
    steps,
    results: Object.fromEntries(
      Object.entries(run.results).filter(([id]) => ended.has(isGoalPath(id) ? (parentOf(id)?.path ?? id) : id)),
    ),
    blocks: Object.fromEntries(Object.entries(run.blocks).filter(([id]) => !begunBlocks.includes(id))),
    ...(run.stops && { stops: run.stops.filter(({ step }) => since.every(({ id }) => id !== step)) }),
    undone: [...(run.undone ?? []), ...undoneSteps(run, since, question)],
    phase: { name: "between" },
  };
}

function undoneSteps(run: OpenRun, steps: readonly StepRecord[], question: string): readonly UndoneStep[] {
  return steps
    .filter(hasBegun)
    .map((step) => ({ id: plainPath(step.id), attempts: step.attempts, question, shown: shownAt(run, step) }));
}
