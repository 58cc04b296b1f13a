import type { NextAction } from "../../diagnosis/advice/next-action.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { isRecord } from "../../lib/json.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { calledBy } from "../../runbook/scope.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { viewRun } from "../../runs/engine/view.ts";
import { offersIn, type OfferContext } from "../../runs/screen/offers.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import type { RunLine } from "./render-status.ts";

/** The commands that start the offered runbooks, where the run waits or has ended. */
export function offerLines(
  run: AnyRun,
  findRunbook: OfferContext["findRunbook"],
  next?: NextAction,
): readonly RunLine[] {
  const { state, prompt } = viewRun(run);
  if (state === "running") return [];
  const flags = [...(run.dryRun ? ["--dry-run"] : []), ...(run.drill ? ["--drill"] : [])];
  return offersIn(run, { findRunbook, facts: { ...lastDiagnosis(run), next } }).map(({ id, inputs }) => {
    const given = Object.entries(inputs).map(([name, value]) => `${name}=${shellWord(value)}`);
    return {
      key: `offer:${prompt}:${id}`,
      lines: [`    next: sealwatch run ${[shellWord(id), ...given, ...flags].join(" ")}`],
    };
  });
}

function lastDiagnosis(run: AnyRun): NonNullable<OfferContext["facts"]> {
  const nodes = Object.entries(run.results).findLast(([path]) => {
    const step = stepAtPath(run, path);
    return step !== undefined && calledBy(step)?.name === "cluster.problems";
  })?.[1]["nodes"];
  const problems = PROBLEMS.flatMap(({ name, runbook = "" }) => {
    const affected = isRecord(nodes) ? nodes[name.replaceAll("-", "_")] : undefined;
    return Array.isArray(affected) ? affected.map((node) => ({ runbook, node: String(node) })) : [];
  });
  return { problems };
}
