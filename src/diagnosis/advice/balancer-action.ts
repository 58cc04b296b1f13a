import type { Evaluation } from "../evaluation/evaluation.ts";
import type { Prohibition } from "../guards/prohibitions.ts";
import { balancerDown } from "../problems/balancer-down.ts";
import type { CurrentStep } from "../recovery/current-step.ts";
import type { StepKind } from "../recovery/step.ts";
import { adviceAction, type NextAction } from "./next-action.ts";

/** These steps only restore redundancy. Any other protects data, and keeps its place. */
const CAN_WAIT: ReadonlySet<StepKind> = new Set(["done", "wait", "unseal", "start", "restart", "inspect", "test-kms"]);

/**
 * While the cluster is Down only because the clients' address fails, that address comes before any work on a node. A
 * run that leads the cluster or its recovery keeps its own order.
 */
export function balancerAction(
  { cluster, problems, operations }: Evaluation,
  step: CurrentStep,
  prohibitions: readonly Prohibition[],
): NextAction | undefined {
  const [outage, ...others] = problems.filter(({ traits }) => traits?.impact === "outage");
  const isLed = step.run !== undefined || operations?.inCharge !== undefined;
  if (outage?.name !== balancerDown.name || others.length > 0 || isLed) return undefined;
  const canWait = CAN_WAIT.has(step.kind) || step.problem === outage.name;
  return canWait ? adviceAction({ cluster, prohibitions }, outage) : undefined;
}
