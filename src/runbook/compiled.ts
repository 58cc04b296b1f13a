import type { Json } from "../lib/json.ts";
import type { Declared } from "./annotations.ts";
import type { Expression } from "./expression/compile-expression.ts";
import { evaluateCondition, type ExpressionValues } from "./expression/evaluate.ts";
import { renderPromql } from "./expression/promql.ts";
import { renderValue, type Template } from "./expression/template.ts";
import type { CompiledRemedy } from "./remedy.ts";
import type { Chains, CompiledCauses, CompiledText } from "./render-text.ts";
import type { Gate, Runbook } from "./schema.ts";
import type { AnswerSpec } from "./input-schema.ts";
import type { AsideKey } from "./steps.ts";

/** A step's `with`: templates to render, and plain values. */
export type CompiledWith = Readonly<Record<string, Template | number | boolean>>;

type Common = {
  readonly id: string;
  readonly title: Template | undefined;
  readonly asides?: readonly (readonly [AsideKey, CompiledText])[];
  readonly when: Expression | undefined;
  readonly onFailure: "ask" | "stop" | "continue";
  readonly warning: boolean | undefined;
};

/** `expect`, `shows` and `otherwise.say` can read `result`. */
export type CompiledCheck = Common & {
  readonly kind: "check";
  readonly call: string;
  readonly with: CompiledWith;
  readonly expect: Expression | undefined;
  /** `shows.yes`, or the single text. */
  readonly shows: CompiledText | undefined;
  readonly showsNo: CompiledText | undefined;
  readonly otherwise:
    (Declared & { readonly finish: "resolved" | "stopped" | undefined; readonly say: CompiledText }) | undefined;
};

/** `until` and `progress` can read `result`. */
type CompiledWait = Common & {
  readonly kind: "wait";
  readonly call: string;
  readonly with: CompiledWith;
  readonly until: Expression;
  readonly progress: CompiledText | undefined;
  readonly everyMs: number;
  readonly timeoutMs: number;
};

type CompiledDo = Common & {
  readonly kind: "do";
  readonly call: string;
  readonly with: CompiledWith;
  readonly gate: Gate | undefined;
  readonly shows: CompiledText | undefined;
};

/** `commands` must be rendered with `writeCommands`, which quotes their values. */
type CompiledManual = Common & {
  readonly kind: "manual";
  readonly text: CompiledText;
  readonly remedy?: CompiledRemedy;
  readonly commands: Chains;
  readonly upcoming: Chains;
  readonly textFirst: Expression | boolean | undefined;
  readonly secrets: Expression | boolean | undefined;
  readonly watch: CompiledWatch | undefined;
};

export type CompiledWatch = {
  readonly call: string;
  readonly with: CompiledWith;
  readonly until: Expression;
  readonly progress: CompiledText | undefined;
  readonly everyMs: number;
};

type CompiledSay = Common & {
  readonly kind: "say";
  readonly say: CompiledText;
  /** Set for the marker that ends a round. */
  readonly repeat?: { readonly until: Expression; readonly remember: readonly (readonly [string, Expression])[] };
};

type CompiledTable = Common & { readonly kind: "causes" } & CompiledCauses;

type CompiledAsk = Common & { readonly kind: "ask"; readonly text: CompiledText; readonly answer: AnswerSpec };

type CompiledInclude = Common & {
  readonly kind: "include";
  readonly runbook: string;
  readonly with: CompiledWith;
  /** The other runbook's `gives`; set when the runbooks are compiled together. */
  readonly gives?: Readonly<Record<string, Expression>>;
};

/** The loop's own steps are in `CompiledRunbook.steps`, under their paths. */
type CompiledForEach = Common & { readonly kind: "forEach"; readonly list: Expression; readonly as: string };

export type CompiledStep =
  | CompiledCheck
  | CompiledWait
  | CompiledDo
  | CompiledAsk
  | CompiledManual
  | CompiledSay
  | CompiledTable
  | CompiledInclude
  | CompiledForEach;

/** What the engine runs: every step by its definition path, including those of included runbooks. */
export type CompiledRunbook = { readonly runbook: Runbook; readonly steps: ReadonlyMap<string, CompiledStep> };

/** The checks whose input `query` is PromQL. */
const QUERIES: ReadonlySet<string> = new Set(["prometheus.query", "prometheus.query-range"]);

/** The inputs of `call`. Throws `FailureError` reason `invalid-answer` if a value is absent. */
export function renderWith(
  compiled: CompiledWith,
  values: ExpressionValues,
  call = "",
): { readonly [key: string]: Json } {
  const render = (key: string, template: Template): Json =>
    key === "query" && QUERIES.has(call) ? renderPromql(template, values) : renderValue(template, values);
  return Object.fromEntries(
    Object.entries(compiled).map(([key, part]) => [key, typeof part === "object" ? render(key, part) : part]),
  );
}

/** The literal value; undefined if it contains an expression. */
export function constantOf(value: Template | number | boolean): string | number | boolean | undefined {
  if (typeof value !== "object") return value;
  return value.parts.every((part) => typeof part === "string") ? value.parts.join("") : undefined;
}

const READS = /\b(?:inputs|steps|result)\b/u;

/** The value of a constant condition; undefined if it reads anything, including the item of a loop. */
export function constantCondition(expression: Expression | undefined): boolean | undefined {
  if (expression === undefined || READS.test(expression.text)) return undefined;
  try {
    return evaluateCondition(expression, { inputs: {}, steps: {}, result: {} });
  } catch {
    return undefined;
  }
}

/** The CEL type of a template's value: that of its expression if it consists of just one, or else `string`. */
export function givenType({ parts }: Template): string {
  const [only, ...others] = parts;
  return typeof only === "object" && others.length === 0 ? only.type : "string";
}
