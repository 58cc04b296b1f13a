import type { z } from "zod";
import type { Danger } from "../vocabulary/danger.ts";
import { marksOf } from "./assembly/marks.ts";
import { BUILT_IN_NAMES } from "./expression/built-ins.ts";
import type { ExpressionValues } from "./expression/evaluate.ts";
import { RESERVED_NAMES, TYPE_NAMES, zodObjectType, type Scope, type ValueType } from "./expression/types.ts";
import type { ValueSpec } from "./input-value.ts";
import type { ForEachStep, Runbook, Step } from "./schema.ts";
import { isEndPath, type OwnStep } from "./steps.ts";

export type CheckDeclaration = {
  readonly input: z.ZodObject;
  readonly output: z.ZodObject;
  readonly sentence?: (result: ExpressionValues, input: ExpressionValues) => string;
};

type ActionDeclaration = CheckDeclaration & {
  readonly danger: Exclude<Danger, "observe">;
  readonly isNotification?: true;
};

/** The checks and actions that runbooks may name. The registry of actions has this shape. */
export type Declarations = {
  readonly checks: ReadonlyMap<string, CheckDeclaration>;
  readonly actions: ReadonlyMap<string, ActionDeclaration>;
};

/** `items` has the item type of each enclosing loop, and `typesOf` returns the output types of an included runbook. */
export type ScopeSource = {
  readonly runbook: Runbook;
  readonly declarations: Declarations;
  readonly items: ReadonlyMap<ForEachStep, ValueType>;
  readonly typesOf: (id: string) => Readonly<Record<string, ValueType>>;
};

const BUILT_IN: Scope = Object.fromEntries(Object.keys(BUILT_IN_NAMES).map((name) => [name, "string"]));

/** A step's expressions may read `inputs`, the results of earlier `steps`, and the items of enclosing loops. */
export function scopeOf(
  { before, loops, path = "" }: Pick<OwnStep, "before" | "loops"> & { readonly path?: string },
  source: ScopeSource,
): Scope {
  const { runbook, items } = source;
  const results = before.flatMap((step): [string, ValueType][] => {
    const type = resultType(step, source);
    return type === undefined ? [] : [[step.id, type]];
  });
  const inputs = Object.entries(runbook.inputs).map(([name, input]): [string, ValueType] => [name, valueTypeOf(input)]);
  return {
    ...BUILT_IN,
    attended: "bool",
    dry_run: "bool",
    ...(isEndPath(path) && { outcome: "string" }),
    ...Object.fromEntries(loops.filter(hasReadableItem).map((loop) => [loop.as, items.get(loop) ?? "any"])),
    inputs: { object: Object.fromEntries(inputs) },
    steps: { object: Object.fromEntries(results) },
  };
}

/**
 * Whether expressions can read the loop's item by its name. The rule `reserved-name` reports the names that they
 * cannot.
 */
function hasReadableItem({ as }: ForEachStep): boolean {
  return !RESERVED_NAMES.has(as) && !TYPE_NAMES.has(as);
}

/** Adds `result`, which `expect`, `until`, `shows`, `progress` and `otherwise` may read. */
export function withResult(scope: Scope, step: Step, source: ScopeSource): Scope {
  const result = calledBy(step) === undefined ? undefined : outputType(step, source);
  return result === undefined ? scope : { ...scope, result };
}

/** Expressions see a duration as whole seconds. */
export function valueTypeOf({ type }: ValueSpec): "string" | "int" | "bool" {
  if (type === "int" || type === "duration") return "int";
  return type === "bool" ? "bool" : "string";
}

/** The check or action that a step calls, if any. */
export function calledBy(step: Step): { readonly kind: "check" | "action"; readonly name: string } | undefined {
  if ("check" in step) return { kind: "check", name: step.check };
  if ("wait" in step) return { kind: "check", name: step.wait };
  if ("do" in step) return { kind: "action", name: step.do };
  if ("manual" in step && step.watch !== undefined) return { kind: "check", name: step.watch.check };
  return undefined;
}

export function givesResult(step: Step): boolean {
  if ("manual" in step || marksOf(step).remembers !== undefined) return true;
  return calledBy(step) !== undefined || "ask" in step || "causes" in step || "include" in step || "forEach" in step;
}

const COUNTS: ValueType = { object: { count: "int", done: "int", failed: "int", skipped: "int" } };
const CAUSES: ValueType = { object: { causes: { list: "string" } } };

function resultType(step: Step, source: ScopeSource): ValueType | undefined {
  const { remembers, stops } = marksOf(step);
  if (remembers !== undefined)
    return { object: { ...Object.fromEntries(remembers.map((name) => [name, "string"])), round: "int" } };
  const type = outputType(step, source);
  if (typeof type !== "object" || !("object" in type)) return type;
  if ("manual" in step && step.instead !== undefined) return { object: { ...type.object, answer: "string" } };
  return stops?.endsBlock ? { object: { ...type.object, stopped: "bool" } } : type;
}

/** For a call this is its output, or `any` if the name is unknown, which the rule unknown-action refuses. */
function outputType(step: Step, { declarations: { checks, actions }, typesOf }: ScopeSource): ValueType | undefined {
  if ("ask" in step) return { object: { answer: valueTypeOf(step.answer) } };
  if ("include" in step) return { object: { ...typesOf(step.include), result: "string" } };
  if ("causes" in step) return CAUSES;
  if ("forEach" in step) return COUNTS;
  const called = calledBy(step);
  // The result has no values, but `has(steps.ID)` distinguishes a confirmed task from a skipped one.
  if (called === undefined) return "manual" in step ? { object: {} } : undefined;
  const declared = (called.kind === "check" ? checks : actions).get(called.name);
  return declared === undefined ? "any" : zodObjectType(declared.output);
}
