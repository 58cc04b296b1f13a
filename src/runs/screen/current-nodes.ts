import type { Json } from "../../lib/json.ts";
import { NEXT_STEP_CHECK } from "../../vocabulary/manual-remedy.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { scopeAt } from "../engine/blocks.ts";
import { guardOf } from "../engine/guard.ts";
import type { OpenRun, Phase, ResolvedCall } from "../engine/run.ts";

/**
 * The nodes among `nodes` that the current step is about, according to the most specific source that names any of them.
 */
export function currentNodes(run: OpenRun, nodes: readonly string[]): readonly string[] {
  const { phase } = run;
  if (phase.name === "between") return [];
  const { items, inputs } = scopeAt(run, phase.step);
  const sources = [
    guardOf(phase)?.remedy.nodes,
    callOf(phase)?.with["node"],
    recoveringNodes(run),
    Object.values(items),
    inputs["node"],
  ];
  const named = sources.map((source) => nodes.filter((node) => [source].flat().includes(node)));
  return named.find(({ length }) => length > 0) ?? [];
}

function callOf(phase: Phase): ResolvedCall | undefined {
  if (phase.name === "manual") return phase.watch?.call;
  if ("gate" in phase) return phase.gate.plan.call;
  if ("plan" in phase) return phase.plan.call;
  return "call" in phase ? phase.call : undefined;
}

/** The nodes of the step that the diagnosis gave last. */
function recoveringNodes(run: OpenRun): Json | undefined {
  const latest = run.steps.findLast(({ id }) => {
    const step = stepAtPath(run, id);
    return step !== undefined && "check" in step && step.check === NEXT_STEP_CHECK && id in run.results;
  });
  return latest && run.results[latest.id]?.["nodes"];
}
