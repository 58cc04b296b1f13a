import type { Condition } from "../../diagnosis/condition.ts";
import type { ToldCluster } from "../../diagnosis/told-cluster.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import type { OpenRun, StepRecord } from "../engine/run.ts";
import { isRemark, type AnyRun } from "./remarks.ts";

/** The cluster as it is now: its state, what is wrong, and what that forbids. */
export type Situation = { readonly condition: Condition; readonly sentences: readonly string[] };

/** An older reading is not shown as the present. */
const STALE_MS = 60_000;

export function situationOf(run: OpenRun, told: ToldCluster | undefined, now: Timestamp): Situation | undefined {
  if (told === undefined) return undefined;
  if (isOutdated(run, told, now)) return { condition: "Unknown", sentences: [`Reading ${run.cluster} again.`] };
  const { condition, problems, doNot, gaps, firingNames = [] } = told;
  if (condition === "Healthy") return { condition, sentences: [] };
  const gravest = problems.filter(({ severity }) => severity === problems[0]?.severity);
  const own = gravest.filter(({ runbook }) => runbook === run.runbook.id);
  const worst = own.find(({ node }) => node === run.inputs["node"]) ?? own[0] ?? gravest[0];
  const firing = firingNames.length === 0 ? undefined : `Firing: ${firingNames.join(", ")}.`;
  const more = problems.length <= 1 ? "" : ` (+${problems.length - 1} more)`;
  const wrong = worst === undefined ? (firing ?? gaps) : `${worst.says.replace(/\.$/u, "")}${more}.`;
  const prohibition = wrong?.includes("Do not ") === true ? undefined : doNot[0];
  return { condition, sentences: [wrong, prohibition].filter((sentence) => sentence !== undefined) };
}

/** Whether the reading is old, or from before the run's last call or task ended. */
export function isOutdated({ steps }: OpenRun, { at }: ToldCluster, now: Timestamp): boolean {
  const changedSince = ({ kind, attempts, endedAt = 0 }: StepRecord): boolean =>
    (kind === "do" || kind === "manual") && attempts > 0 && endedAt > at;
  return now - at > STALE_MS || steps.some(changedSince);
}

/** What the run's first diagnosis found, for a surface that does not read the cluster itself. */
export function firstFinding(run: AnyRun): string | undefined {
  const found = run.steps.find(({ id }) => {
    const step = stepAtPath(run, id);
    return step !== undefined && "check" in step && step.check === "cluster.problems";
  });
  const says = found === undefined || isRemark(run, found) ? undefined : run.results[found.id]?.["says"];
  if (typeof says !== "string" || says === "") return undefined;
  const [worst, ...others] = says.split("\n");
  return others.length === 0 ? worst : `${worst} (+${others.length} more)`;
}
