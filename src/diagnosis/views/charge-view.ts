import type { Evaluation } from "../evaluation/evaluation.ts";
import { canExplain } from "../evaluation/explained-problems.ts";
import { isAlertOfProblem, type FiringAlertSummary } from "../evaluation/firing.ts";
import type { NextAction } from "../advice/next-action.ts";
import { PROBLEMS } from "../problems/index.ts";
import type { RunInCharge } from "../advice/recorded-run.ts";
import { chargeSentence, isExplained } from "../advice/run-in-charge.ts";

/** The run in charge, as the surfaces show it. `says` describes the run in sentences. */
export type ChargeView = Pick<RunInCharge, "run" | "procedure" | "explains" | "leader" | "task" | "status"> & {
  readonly says: string;
};

type Advice = {
  readonly inCharge?: ChargeView | undefined;
  readonly next?: NextAction | undefined;
};

export function buildChargeView({ operations, at }: Evaluation): ChargeView | undefined {
  if (operations?.inCharge === undefined) return undefined;
  const { run, procedure, explains, leader, task, status } = operations.inCharge;
  return { run, procedure, explains, leader, task, status, says: chargeSentence(operations, at) ?? "" };
}

/** Whether the run in charge explains this alert, which may outlast its problem. */
export function isAlertOfRun(evaluation: Evaluation, { name, node }: FiringAlertSummary): boolean {
  return PROBLEMS.some(
    (problem) => isAlertOfProblem(name, problem) && isExplained(evaluation, { name: problem.name, node }),
  );
}

/** Whether people should follow the run in charge instead of starting this runbook. */
export function replacesRunbook({ inCharge, next }: Advice, runbook: string): boolean {
  if (inCharge === undefined || next?.isRunInCharge !== true) return false;
  return PROBLEMS.some((problem) => problem.runbook === runbook && canExplain(inCharge, problem.name));
}
