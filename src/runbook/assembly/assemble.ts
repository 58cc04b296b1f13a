import type { Finding } from "../../lib/finding.ts";
import { nearest } from "../../lib/nearest.ts";
import type { Names } from "../expression/expand-names.ts";
import type { Runbook } from "../schema.ts";
import type { Context } from "./context.ts";
import { expandAll, plainStep, type AssembledPart, type Assembly, type ExtensionFile, type Parts } from "./expand.ts";
import { PART_SUFFIX } from "./marks.ts";
import { interruptedNames } from "./on-fault.ts";
import { findingAt, flatten, type AssembledStep, type Origins, type Source } from "./origins.ts";
import { outlineLines, type Outline } from "./outline.ts";
import { lowerConditions, lowerTexts } from "./plain-conditions.ts";
import { collectDeclarations, type Declarations, type RunbookFile } from "./sections.ts";

/** A runbook of plain steps. Do NOT use it if there are `mistakes`. */
export type AssembledRunbook = Source &
  AssembledPart & { readonly origins: Origins; readonly outline: Outline; readonly mistakes: readonly Finding[] };

const NO_PARTS: Parts = { names: [], get: () => undefined, section: () => undefined };

/**
 * Inlines the steps of blocks, parts and extensions, and turns `onFault` and the plain conditions into steps and
 * conditions that the engine knows. None of these appears in a step's path, so a step that is moved into a block or
 * part keeps its name for people, tests and stored runs. With `keepsPoints`, a part keeps placeholders for its
 * extension points. Never throws.
 */
export function assemble(
  file: RunbookFile,
  parts: Parts = NO_PARTS,
  extensions: readonly ExtensionFile[] = [],
  keepsPoints = false,
): AssembledRunbook {
  const { written, ...source } = file;
  const declared = collectDeclarations(file, parts.section);
  const names = Object.fromEntries([...declared.names].map(([name, { value }]) => [name, value]));
  const found = { points: new Set<string>(), sections: new Set<string>(), generated: {}, used: { count: 0 } };
  const assembly: Assembly = { written, parts, extensions, keepsPoints, ...found };
  const around = { conditions: [], marks: {}, lines: [], level: { parents: [], isSummarized: false } };
  const top: Context = { ...around, source, at: ["steps"], names, mistakes: [...declared.mistakes], earlier: [] };
  const assembledSteps = expandAll(written.steps, top, assembly);
  const all = flatten(assembledSteps);
  const steps = assembledSteps.map(({ step }) => step) as Runbook["steps"];
  const onEnd = [{ ...source, extension: written }, ...extensions].flatMap(({ extension, ...origin }) =>
    (extension.onEnd ?? []).map((step, index) => ({ step, source: origin, at: ["onEnd", index] })),
  );
  const notifications = onEnd.length > 0 && { onEnd: onEnd.map(({ step }) => step) };
  const runbook = { ...written, steps, ...endings(written, declared, top), ...notifications, names };
  return {
    ...source,
    runbook: withNames(runbook, { ...interruptedNames(all), ...assembly.generated }),
    assembledSteps,
    origins: { names: declared.names, goal: new Map(declared.goal.entries()), onEnd: new Map(onEnd.entries()) },
    outline: { lines: outlineLines(assembledSteps), recoveries: recoveriesIn(all) },
    mistakes: [...top.mistakes, ...unknownPoints(assembly), ...clashes(all), ...unhandledFaults(written.id, all)],
  };
}

/** The goal and `onCancel` come after all steps, and may read them. */
function endings(
  { onCancel }: RunbookFile["written"],
  { goal }: Declarations,
  top: Context,
): Pick<Runbook, "goal" | "onCancel"> {
  const checks = goal.map(({ value, ...origin }) => {
    const context = { ...top, ...origin };
    return lowerTexts(lowerConditions(value, context), context);
  });
  const steps = (onCancel?.steps ?? []).map((step, index) => {
    const context = { ...top, at: ["onCancel", "steps", index] };
    const lowered = plainStep(lowerConditions(step, context), context);
    top.earlier.push(lowered);
    return lowered;
  });
  return { ...(checks.length > 0 && { goal: checks }), ...(onCancel && { onCancel: { ...onCancel, steps } }) };
}

/** Adds the generated names that the runbook mentions. The author's own name of the same spelling wins. */
function withNames({ names: own, ...runbook }: Runbook, generated: Names): Runbook {
  const text = Object.keys(generated).length === 0 ? "" : JSON.stringify([runbook, own]);
  const names = { ...Object.fromEntries(Object.entries(generated).filter(([name]) => text.includes(name))), ...own };
  return { ...runbook, ...(Object.keys(names).length > 0 && { names }) };
}

function recoveriesIn(all: readonly AssembledStep[]): Outline["recoveries"] {
  return Object.fromEntries(
    all.flatMap(({ at, step }) => ("include" in step && at.at(-1) === "onFault" ? [[step.id, step.include]] : [])),
  );
}

/**
 * Reports each stop with `ends: fault` that has no `onFault` block around it. A part's stop is exempt, because a part
 * cannot know where it is used. Outside an `onFault` block, such a stop ends only its own block.
 */
function unhandledFaults(id: string, all: readonly AssembledStep[]): readonly Finding[] {
  const message = 'no block with "onFault" is around this stop, inside the same loop; add one, or write "ends: block"';
  return all
    .filter(({ step }) => step.reportsFault && step.part === undefined && !id.endsWith(PART_SUFFIX))
    .map((each) => findingAt(each, "on-fault", { path: [], message }));
}

function unknownPoints({ written: { id }, extensions, points }: Assembly): readonly Finding[] {
  const known =
    points.size === 0 ? "it has none, so include it in a runbook of your own" : `it has ${[...points].join(", ")}`;
  return extensions.flatMap((source) =>
    Object.keys(source.extension.add)
      .filter((point) => !points.has(point))
      .map((point) => {
        const meant = nearest(point, points);
        const message = `cannot add steps to ${id}: there is no point "${point}"; ${known}${meant === undefined ? "" : `; did you mean "${meant}"?`}`;
        return findingAt({ source, at: ["add", point] }, "unknown-point", { path: [], on: "key", message });
      }),
  );
}

/**
 * Reports duplicate ids at the step that the author can change. The lint rule `duplicate-step-id` would blame the later
 * step, which may be in someone else's file.
 */
function clashes(all: readonly AssembledStep[]): readonly Finding[] {
  return all.flatMap((each, index) => {
    const { id, part } = each.step;
    const isTaken = (other: AssembledStep, at: number): boolean =>
      other.step.id === id && (rankOf(other) - rankOf(each) || at - index) < 0;
    if (rankOf(each) === 0 || !all.some(isTaken)) return [];
    const advice = part === undefined ? "choose another" : 'rename the step of the part with "ids" or "prefix"';
    const message = `another step has the id "${id}" already; ${advice}`;
    return [findingAt(each, "duplicate-step-id", { path: ["id"], message })];
  });
}

/** If two steps have the same id, the step with the higher rank is reported. */
function rankOf({ step: { part, addedAt } }: AssembledStep): number {
  return (addedAt === undefined ? 0 : 2) + (part === undefined ? 0 : 1);
}
