import type { DocumentPath, Positions } from "../../lib/document/positions.ts";
import type { Finding } from "../../lib/finding.ts";
import { redact } from "../../lib/secret.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import { plainConditionKeys } from "../plain-conditions.ts";
import type { Step } from "../schema.ts";
import type { Marks } from "./marks.ts";
import type { Line } from "./outline.ts";

export type Source = { readonly file: string; readonly text: string; readonly positions: Positions };

/** Where something was written. */
export type Origin = { readonly source: Source; readonly at: DocumentPath };

export type Condition = Origin & { readonly text: string };

/** An assembled step. The origin of a part's step is its `use`. */
export type AssembledStep = Origin & {
  readonly step: Step & Marks;
  /** The conditions that its `when` was joined from, the outermost first. */
  readonly conditions: readonly Condition[];
  /** The lines of the page that cover it, the outermost first. */
  readonly lines: readonly Line[];
  readonly inner: readonly AssembledStep[];
};

/** The origins of a runbook's `names`, `goal` and `onEnd`, by key and index. A name without one was generated. */
export type Origins = Readonly<Record<"names" | "goal" | "onEnd", ReadonlyMap<PropertyKey, Origin>>>;

export function flatten(steps: readonly AssembledStep[]): readonly AssembledStep[] {
  return steps.flatMap((each) => [each, ...flatten(each.inner)]);
}

const AND = " && ";

export function joinConditions(conditions: readonly Condition[]): string | undefined {
  return conditions.length < 2 ? conditions[0]?.text : conditions.map(({ text }) => bracketed(text)).join(AND);
}

/** Puts an expression in parentheses. After a `//` comment, the closing parenthesis needs a new line. */
export function bracketed(expression: string): string {
  return `(${expression}${expression.includes("//") ? "\n" : ""})`;
}

export function findingAt({ source, at }: Origin, rule: string, problem: RunbookProblem): Finding {
  const { path, on = "value", offset, message } = problem;
  const position = source.positions.at([...at, ...path], { on, offset });
  return { file: source.file, ...position, rule, message: redact(message) };
}

/**
 * Rules that are not reported inside a part. A constant input makes some of a part's conditions constant, which is not
 * a mistake.
 */
const FINE_IN_PARTS: ReadonlySet<string> = new Set(["unreachable-step", "unreachable-sentence"]);

const CONDITION_KEYS: ReadonlySet<unknown> = new Set(["when", ...Object.keys(plainConditionKeys)]);

/** Traces a problem of the assembled runbook back to its file. Undefined if it is not the author's mistake. */
export function traceBack(
  around: Origin & Pick<AssembledStep, "inner"> & { readonly origins?: Origins },
  rule: string,
  problem: RunbookProblem,
): (Origin & { readonly problem: RunbookProblem }) | undefined {
  const [key, index, ...path] = problem.path;
  if (around.origins !== undefined && index !== undefined && (key === "names" || key === "goal" || key === "onEnd")) {
    const origin = around.origins[key].get(index);
    return origin && { ...origin, problem: { ...problem, path } };
  }
  return traceToStep(around, rule, problem);
}

function traceToStep(
  around: Origin & Pick<AssembledStep, "inner">,
  rule: string,
  problem: RunbookProblem,
): ReturnType<typeof traceBack> {
  const [key, index, ...path] = problem.path;
  const assembled = key === "steps" && typeof index === "number" ? around.inner[index] : undefined;
  if (assembled === undefined) return { ...around, problem };
  const { part, stops } = assembled.step;
  const inside = { ...problem, path };
  if (path[0] === "steps" && path.length > 1) return traceBack(assembled, rule, inside);
  if (part !== undefined && FINE_IN_PARTS.has(rule) && path.length > 0) return undefined;
  const condition = path[0] === "when" ? inCondition(assembled, inside) : undefined;
  if (condition !== undefined && CONDITION_KEYS.has(condition.at.at(-1))) return condition;
  if (part !== undefined)
    return { ...assembled, problem: { path: ["use"], message: `in the part "${part}": ${problem.message}` } };
  return stops === undefined ? traceBack(assembled, rule, inside) : { ...assembled, problem: inStop(inside) };
}

function inCondition({ conditions }: AssembledStep, problem: RunbookProblem): ReturnType<typeof traceBack> {
  let offset = (problem.offset ?? 0) - (conditions.length > 1 ? 1 : 0);
  for (const condition of conditions) {
    const position = problem.offset === undefined ? {} : { offset: Math.max(0, offset) };
    if (offset <= condition.text.length || condition === conditions.at(-1))
      return { ...condition, problem: { ...problem, ...position, path: [] } };
    offset -= bracketed(condition.text).length + AND.length;
  }
  return undefined;
}

/** A `stop` becomes a check with `expect: !(when)` and `otherwise.say`. */
function inStop(problem: RunbookProblem): RunbookProblem {
  const [key, ...rest] = problem.path;
  const message = problem.message.replace(/^expect:/u, "when:").replace(/^otherwise /u, "");
  if (key === "expect") return { path: ["when"], offset: Math.max(0, (problem.offset ?? 0) - "!(".length), message };
  return key === "otherwise" ? { ...problem, path: rest, message } : problem;
}
