import type { Timestamp } from "../../lib/clock.ts";
import { builtInValues } from "../../runbook/expression/built-ins.ts";
import type { Json } from "../../lib/json.ts";
import type { Names } from "../../runbook/expression/expand-names.ts";
import { stepKind, type Runbook, type Step } from "../../runbook/schema.ts";
import { calledBy } from "../../runbook/scope.ts";
import { CANCEL, childPath, parentOf, stepAtPath, stepsInside } from "../../runbook/steps.ts";
import { pendingTitle, type ScopeValues } from "./program.ts";
import type { Block, OpenRun, StepRecord, Values } from "./run.ts";

type Blocks = Pick<OpenRun, "runbook" | "included" | "blocks" | "inputs" | "results">;

/** Finds a step of the run's runbook or of an included one. */
export function stepOf(run: Pick<OpenRun, "id" | "runbook" | "included">, path: string): Step {
  const step = stepAtPath(run, path);
  if (step === undefined) throw new Error(`run ${run.id} has no step "${path}"`);
  return step;
}

/** The paths of a block's steps in order; for a `forEach`, repeated for each item. */
export function pathsInside(run: Blocks & Pick<OpenRun, "id">, path: string, block: Block): readonly string[] {
  const steps = stepsInside(stepOf(run, path), run.included);
  if (!("items" in block)) return steps.map(({ id }) => childPath(path, id));
  return block.items.flatMap((_item, round) => steps.map(({ id }) => childPath(path, id, round)));
}

export function cancelPaths({ runbook }: Pick<OpenRun, "runbook">): readonly string[] {
  return (runbook.onCancel?.steps ?? []).map(({ id }) => childPath(CANCEL, id));
}

/** At any depth. */
export function isInside(path: string, block: string): boolean {
  return path.startsWith(`${block}.`) || path.startsWith(`${block}[`);
}

/** Gives the innermost `include` that a step is in; undefined for a step of the run's own runbook. */
export function enclosingInclude(run: Blocks, path: string): string | undefined {
  let parent = parentOf(path);
  while (parent !== undefined) {
    const block = run.blocks[parent.path];
    if (block !== undefined && "inputs" in block) return parent.path;
    parent = parentOf(parent.path);
  }
  return undefined;
}

/** The values that a step's expressions can read: the inputs and results of its own runbook, and the items of enclosing loops. */
export function scopeAt(run: Blocks, path: string): ScopeValues {
  const include = enclosingInclude(run, path);
  const frame = include === undefined ? undefined : run.blocks[include];
  const rounds = enclosingRounds(run, path, include);
  const own = path.startsWith(`${CANCEL}.`) ? [`${CANCEL}.`] : [];
  const prefixes = [include === undefined ? "" : `${include}.`, ...rounds.map(({ prefix }) => prefix), ...own];
  return {
    inputs: frame !== undefined && "inputs" in frame ? frame.inputs : run.inputs,
    steps: Object.fromEntries(prefixes.flatMap((prefix) => resultsUnder(run, prefix))),
    items: Object.fromEntries(rounds.map(({ name, item }) => [name, item])),
  };
}

/** The runbook that a step belongs to. */
export function runbookAt(run: Blocks, path: string): Runbook {
  const include = enclosingInclude(run, path);
  const step = include === undefined ? undefined : stepAtPath(run, include);
  return (step !== undefined && "include" in step && run.included[step.include]) || run.runbook;
}

export function namesAt(run: Blocks, path: string): Names {
  return runbookAt(run, path).names ?? {};
}

/** Like `scopeAt`, with the built-in names. */
export function valuesAt(run: OpenRun, path: string, now: Timestamp): ScopeValues {
  return {
    ...scopeAt(run, path),
    builtIn: {
      attended: run.origin.surface !== "schedule" && run.readOnly !== "assistant",
      dry_run: run.dryRun,
      ...builtInValues({ product: run.product, site: run.site, startedAt: run.startedAt, now }),
    },
  };
}

/** If no node responded when the run began, a later check of the nodes or of a snapshot identifies the product. */
export function productIn({ product }: Values, run: OpenRun, step: string): Pick<OpenRun, "product"> {
  const isNewlyKnown = (product === "vault" || product === "openbao") && (run.product ?? "unknown") === "unknown";
  const called = isNewlyKnown ? calledBy(stepOf(run, step))?.name : undefined;
  return isNewlyKnown && (called === "vault.cluster-nodes" || called === "backup.last-good") ? { product } : {};
}

export function countInside(
  steps: readonly StepRecord[],
  path: string,
): Readonly<Record<"done" | "failed" | "skipped", number>> {
  const inside = steps.filter(({ id }) => parentOf(id)?.path === path);
  const count = (status: StepRecord["status"]): number => inside.filter((step) => step.status === status).length;
  return { done: count("done") + count("unexpected"), failed: count("failed"), skipped: count("skipped") };
}

type Round = { readonly prefix: string; readonly name: string; readonly item: Json };

/** The loop rounds that enclose a step within its own runbook, outermost first. */
function enclosingRounds(run: Blocks, path: string, include: string | undefined): readonly Round[] {
  const rounds: Round[] = [];
  for (let parent = parentOf(path); parent !== undefined && parent.path !== include; parent = parentOf(parent.path)) {
    const block = run.blocks[parent.path];
    const step = stepAtPath(run, parent.path);
    if (parent.round === undefined || block === undefined || !("items" in block)) continue;
    if (step === undefined || !("forEach" in step)) continue;
    const item = block.items[parent.round] ?? null;
    rounds.unshift({ prefix: `${parent.path}[${parent.round}].`, name: step.as, item });
  }
  return rounds;
}

/** The results of the steps directly under a prefix, by id. Looked up one by one, because a run may have a thousand. */
function resultsUnder(run: Blocks, prefix: string): readonly (readonly [string, Values])[] {
  return stepsUnder(run, prefix).flatMap(({ id }) => {
    const path = `${prefix}${id}`;
    // A step may be called "constructor", which every object has.
    const values = Object.hasOwn(run.results, path) ? run.results[path] : undefined;
    return values === undefined ? [] : [[id, values] as const];
  });
}

function stepsUnder(run: Blocks, prefix: string): readonly Step[] {
  if (prefix === "") return run.runbook.steps;
  if (prefix === `${CANCEL}.`) return run.runbook.onCancel?.steps ?? [];
  const block = stepAtPath(run, prefix.slice(0, -1));
  return block === undefined ? [] : stepsInside(block, run.included);
}

export function pendingStep(path: string, step: Step, scope: ScopeValues): StepRecord {
  return {
    id: path,
    kind: stepKind(step),
    title: pendingTitle(step.title ?? step.id, scope),
    status: "pending",
    text: undefined,
    startedAt: undefined,
    endedAt: undefined,
    by: undefined,
    attempts: 0,
  };
}

/** The path of the step `id` in the same list as the step at `path`. */
export function siblingPath(path: string, id: string): string {
  return path.slice(0, path.lastIndexOf(".") + 1) + id;
}
