import type { ClusterStatusView, ProblemView } from "../diagnosis/views/status-view.ts";
import { within } from "./timing.ts";
import { inputsFor } from "../runbook/request/targets.ts";
import type { Bot } from "./bot.ts";
import type { Prefill } from "./render/start-button.ts";

/** A runbook, prefilled with the cluster, node and mount of a problem. */
export type Fix = Required<Pick<Prefill, "id" | "inputs">> & { readonly title: string };

type FixableProblem = {
  readonly name?: string;
  readonly runbook?: string | undefined;
  readonly node?: string | undefined;
  readonly mount?: string | undefined;
};

/** A problem without a runbook of its own gets the general one. */
export function fixFor({ catalog }: Pick<Bot, "catalog">, cluster: string, problem: FixableProblem): Fix | undefined {
  const { runbook } = catalog().get(problem.runbook ?? "") ?? catalog().get("diagnose") ?? {};
  if (runbook === undefined) return undefined;
  const { name, node, mount } = problem;
  const atMount = mount !== undefined &&
    runbook.inputs["mount"]?.label === "mount" && { mount, ...(name && "alert" in runbook.inputs && { alert: name }) };
  return {
    id: runbook.id,
    title: runbook.title,
    inputs: { ...inputsFor(runbook.inputs, { cluster, node }), ...atMount },
  };
}

/**
 * The runbook for the next action; undefined if an open run already handles it. A team's own set of runbooks may lack
 * the action's runbook, and then the problem's runbook is used.
 */
export function nextFix(bot: Pick<Bot, "catalog">, { cluster, next, problems }: ClusterStatusView): Fix | undefined {
  if (next?.run !== null) return undefined;
  const isKnown = bot.catalog().has(next.runbook?.id ?? "");
  const problem = problems.find(({ isCovered }) => isCovered) ?? {};
  const { id, inputs } = next.runbook ?? {};
  return fixFor(bot, cluster, isKnown ? { runbook: id, node: next.nodes[0], mount: inputs?.["mount"] } : problem);
}

type CurrentFixes = {
  /** The fixes for critical problems come first. */
  readonly fixes: readonly (Fix & { readonly problem: ProblemView })[];
  /** The clusters that did not respond in time. */
  readonly unread: readonly string[];
};

/** Limits the wait for a cluster's state, so that a cluster that hangs does not keep people from its runbooks. */
const TIMEOUT_MS = 1500;

/** For the problems of the named clusters, or of all if none is named. */
export async function currentFixes(bot: Bot, named: readonly string[]): Promise<CurrentFixes> {
  const names = named.length > 0 ? named : bot.clusters.map(({ name }) => name);
  const read = async (name: string): Promise<ClusterStatusView | undefined> => {
    const reading = bot.insight.cluster(name);
    return (await within(TIMEOUT_MS, reading)) ? await reading : undefined;
  };
  const views = await Promise.all(names.map(read));
  const fixes = names.flatMap((name, index) =>
    (views[index]?.problems ?? []).flatMap((problem) => {
      const fix = fixFor(bot, name, problem);
      return fix === undefined ? [] : [{ ...fix, problem }];
    }),
  );
  return {
    fixes: ["critical", "warning"].flatMap((severity) => fixes.filter(({ problem }) => problem.severity === severity)),
    unread: names.filter((_name, index) => views[index] === undefined),
  };
}
