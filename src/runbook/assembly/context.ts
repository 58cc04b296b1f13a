import type { DocumentPath } from "../../lib/document/positions.ts";
import type { Finding } from "../../lib/finding.ts";
import type { Names } from "../expression/expand-names.ts";
import type { Step } from "../schema.ts";
import type { Text } from "../text.ts";
import type { Marks } from "./marks.ts";
import { findingAt, joinConditions, type AssembledStep, type Condition, type Origin } from "./origins.ts";
import type { PagePosition } from "./outline.ts";

/** The position at which an entry is expanded, and what its enclosing blocks pass on to it. */
export type Context = Origin &
  PagePosition & {
    /** The runbook's `names`, including those of its sections. */
    readonly names: Names;
    readonly mistakes: Finding[];
    readonly conditions: readonly Condition[];
    readonly marks: Marks;
    /** The steps whose results can be read here. Each expanded step adds itself. */
    readonly earlier: Step[];
    /** Inside a block with `onFault`, what people are told at a fault. */
    readonly faultText?: Text;
  };

export function refuse(context: Context, rule: string, path: DocumentPath, message: string): readonly never[] {
  context.mistakes.push(findingAt(context, rule, { path, message }));
  return [];
}

export function below(context: Context, key: string): Context {
  return { ...context, at: [...context.at, key] };
}

export function placeStep(step: Step & Marks, context: Context): AssembledStep {
  const { source, at, conditions, marks, lines } = context;
  const when = joinConditions(conditions);
  context.earlier.push(step);
  return { source, at, conditions, lines, inner: [], step: { ...step, ...marks, ...(when !== undefined && { when }) } };
}

/** A step that only the engine or the assembly reads. */
export function marker(id: string, marks: Marks): Step & Marks {
  return { id, say: "-", onFailure: "ask", ...marks };
}
