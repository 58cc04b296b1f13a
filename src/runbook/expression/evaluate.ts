import { EvaluationError } from "@marcbachmann/cel-js";
import { FailureError } from "../../lib/failure.ts";
import { isRecord, type Json } from "../../lib/json.ts";
import { redact } from "../../lib/secret.ts";
import { CLOCK } from "./built-ins.ts";
import type { ExpectedType, Expression } from "./compile-expression.ts";
import { fromCel, rootPath, toCel, ValueMismatch, type Extent } from "./environment.ts";
import { COMMANDS } from "./server-commands.ts";
import { estimateCost, MAX_COST, MAX_TEXT, readChain, references, stepReferences } from "./syntax-tree.ts";

export type ExpressionValues = { readonly [name: string]: Json };

/**
 * `values` is `{ inputs, steps, result }`, where `steps` lacks skipped steps. Throws `FailureError` reason
 * `invalid-answer` if a value is absent or not of its declared type, and the subclass `NotKnownYet` if only a real run
 * would have the value.
 */
export function evaluate(expression: Expression, values: ExpressionValues): Json {
  const open = notKnownYet(expression.text, values["steps"], ({ $mayBeSkipped }) => $mayBeSkipped);
  if (open !== undefined) throw open;
  try {
    const result = fromCel(expression.program(prepare(expression, values)));
    if (!isExpected(result, expression.expected))
      throw new ValueMismatch(`it gave a ${typeof result} where ${expression.expected} is wanted`);
    return result;
  } catch (error) {
    const isAbsent = error instanceof EvaluationError && error.code === "no_such_key";
    throw (
      (isAbsent ? notKnownYet(expression.text, values["steps"], () => true) : undefined) ?? failure(expression, error)
    );
  }
}

function isExpected(result: Json, expected: ExpectedType): boolean {
  if (expected === "any") return true;
  return expected === "list" ? Array.isArray(result) : typeof result === (expected === "bool" ? "boolean" : "string");
}

export function evaluateList(expression: Expression, values: ExpressionValues): readonly Json[] {
  return evaluate(expression, values) as readonly Json[];
}

export function evaluateCondition(expression: Expression, values: ExpressionValues): boolean {
  return evaluate(expression, values) === true;
}

function prepare(expression: Expression, given: ExpressionValues): Record<string, unknown> {
  const { scope, cel, cost } = expression;
  const values = withOnlyReadSteps(expression, given);
  const extent: Extent = { longestList: 0, textLength: 0 };
  const prepared: Record<string, unknown> = { [CLOCK]: values[CLOCK], [COMMANDS]: values[COMMANDS] };
  for (const [name, type] of Object.entries(scope)) {
    const value = toCel(Object.hasOwn(values, name) ? values[name] : undefined, type, rootPath(name), { cel, extent });
    if (value !== undefined) prepared[name] = value;
  }
  if (extent.textLength > MAX_TEXT) throw new ValueMismatch(`the values hold more than ${MAX_TEXT} characters of text`);
  if (estimateCost(cost, extent) > MAX_COST)
    throw new ValueMismatch(`the lists are too long for it (${extent.longestList} items in the longest)`);
  return prepared;
}

const referencesToSteps = new WeakMap<Expression, readonly (string | undefined)[]>();

/** Converting the results of all earlier steps would cost more than the evaluation. */
function withOnlyReadSteps(expression: Expression, values: ExpressionValues): ExpressionValues {
  const read =
    referencesToSteps.get(expression) ??
    references(expression.text).flatMap(({ path: [root, step] }) => (root === "steps" ? [step] : []));
  referencesToSteps.set(expression, read);
  const { steps } = values;
  // A reference without a step's name, as in `steps[name]`, may read any.
  if (!isRecord(steps) || read.includes(undefined)) return values;
  return { ...values, steps: Object.fromEntries(Object.entries(steps).filter(([id]) => read.includes(id))) };
}

function failure({ source }: Expression, error: unknown): FailureError {
  const message = redact(`cannot evaluate "${source}": ${reasonOf(error)}`);
  return new FailureError({ reason: "invalid-answer", message, retryable: false }, { cause: error });
}

function reasonOf(error: unknown): string {
  if (error instanceof ValueMismatch) return error.message;
  if (error instanceof RangeError) return "the values are too deeply nested";
  if (!(error instanceof EvaluationError)) return "it cannot be carried out with these values";
  const chain = error.node === undefined ? undefined : readChain(error.node);
  if (error.code !== "no_such_key" || chain === undefined) return error.summary;
  const path = chain.join(".");
  return `there is no ${path} (a step that was skipped gives nothing); ask has(${path}) first`;
}

/** In a dry run, stands for the result of a step that was not run. No real output has these keys. */
export type Placeholder = {
  /** A description of when the result will be known. */
  readonly $known: string;
  /** Not even `has(…)` is known, because a real run may skip the step. */
  readonly $mayBeSkipped: boolean;
};

/** In a dry run, an expression needs a value that only a real run has. Neither runbook nor cluster is at fault. */
export class NotKnownYet extends FailureError {
  readonly known: string;

  constructor(step: string, { $known }: Placeholder) {
    super({ reason: "invalid-answer", retryable: false, message: `the result of "${step}" is ${$known}` });
    this.known = $known;
  }
}

function notKnownYet(
  text: string,
  steps: Json | undefined,
  counts: (placeholder: Placeholder) => boolean,
): NotKnownYet | undefined {
  const waiting = Object.entries(steps ?? {}).filter(
    (entry): entry is [string, Placeholder] => isPlaceholder(entry[1]) && counts(entry[1]),
  );
  if (waiting.length === 0) return undefined;
  const read = new Set(stepReferences(text).map(({ step }) => step));
  const found = waiting.find(([step]) => read.has(step));
  return found === undefined ? undefined : new NotKnownYet(...found);
}

function isPlaceholder(value: unknown): value is Placeholder {
  return typeof value === "object" && value !== null && "$known" in value;
}
