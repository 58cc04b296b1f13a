import type { Evaluation } from "../evaluation/evaluation.ts";
import { isGapInSeal } from "../evaluation/intentional-seal.ts";
import type { Prohibition } from "../guards/prohibitions.ts";
import { adviceAction, type NextAction } from "./next-action.ts";

/**
 * A node that an attacker may reach comes before every other step, also before the task of a run in charge. Undefined
 * if no seal has left such a node. A reopening that unseals nodes deals with the unreachable ones itself.
 */
export function sealGapAction(
  { cluster, problems, operations }: Evaluation,
  prohibitions: readonly Prohibition[],
): NextAction | undefined {
  const gap = problems.find(isGapInSeal);
  const { inCharge } = operations ?? {};
  if (gap === undefined || (inCharge?.procedure === "reopening" && inCharge.isPreparing !== true)) return undefined;
  const action = adviceAction({ cluster, prohibitions }, gap);
  return inCharge?.procedure === "sealing" ? { ...action, run: inCharge.run, runbook: null } : action;
}
