import { allSteps, definitionPath, stepAtPath, isRepeated } from "../../runbook/steps.ts";
import { isInside } from "../engine/blocks.ts";
import type { OpenRun, StepRecord } from "../engine/run.ts";
import type { RunService } from "../runner/ports.ts";
import type { AnyRun } from "./remarks.ts";

/** Another run that holds the lock which this one needs. */
export type Blocker = { readonly runId: string; readonly owner: string; readonly says: string };

const MAX_RUNS = 100;

type Runs = Pick<RunService, "summaries" | "get">;

/** Looks ahead, so that people learn of a lock before the run reaches the call. */
export async function findBlocker(runs: Runs, run: AnyRun): Promise<Blocker | undefined> {
  if (run.status !== "open" || !mayRequestLock(run)) return undefined;
  const open = await runs.summaries({ open: true, cluster: run.cluster, limit: MAX_RUNS });
  // A run that cannot be read must not keep this one from being shown.
  const others = await Promise.all(
    open.filter(({ id }) => id !== run.id).map(async ({ id }) => await runs.get(id).catch(() => undefined)),
  );
  const holder = others
    .map((other) => other?.run)
    .find((other) => other?.status === "open" && other.locked && other.cluster === run.cluster);
  if (holder === undefined) return undefined;
  const owner = holder.assignee.name;
  const says = `${owner}'s run "${holder.runbook.title}" holds the lock on ${run.cluster}. This run can make no call until that one ends.`;
  return { runId: holder.id, owner, says };
}

function mayRequestLock(run: OpenRun): boolean {
  if (run.locked || run.cancelling !== undefined) return false;
  if (run.phase.name === "locking") return true;
  if (run.needsLock !== true) return false;
  // Most rounds of a `repeat` make none of its calls.
  const calls = allSteps(run).filter(({ path, step }) => "do" in step && !isRepeated(run, path));
  // The calls of a conditionally included runbook count only once it has begun.
  const isConditionalInclude = ({ id, kind }: StepRecord): boolean =>
    kind === "include" && stepAtPath(run, id)?.when !== undefined;
  const ahead = run.steps
    .filter((step) => step.status === "pending" && !isConditionalInclude(step))
    .map(({ id }) => definitionPath(id));
  return calls.some(({ path }) => ahead.some((id) => path === id || isInside(path, id)));
}
