import type { Danger } from "../../vocabulary/danger.ts";
import type { Json } from "../../lib/json.ts";
import type { Annotated, Annotations } from "../../runbook/annotations.ts";
import type { SplitCommands } from "../../runbook/host-operations.ts";
import type { RenderedRemedy } from "../../runbook/remedy.ts";
import { definitionPath } from "../../runbook/steps.ts";
import type { Asides } from "./briefing.ts";
import type { Values } from "./run.ts";

/** The values that an expression can read: the inputs, the results of finished steps, and the current step's `result`. */
export type ScopeValues = {
  readonly inputs: Values;
  readonly steps: { readonly [step: string]: Values };
  readonly result?: Values;
  /** The current items of the enclosing loops, by their `as` names. */
  readonly items: Values;
  /** `today`, `program` and the other built-in names. */
  readonly builtIn?: Values;
};

/** Throws `FailureError` if it cannot be evaluated. */
type Evaluate<T> = (values: ScopeValues) => T;

export type StepText = "text" | "shows" | "showsNo";

/** A step's expressions and texts, compiled and type-checked. */
export type StepProgram = {
  readonly when: Evaluate<boolean>;
  readonly title: Evaluate<string>;
  readonly asides?: Evaluate<Asides>;
  /** The step's `with`. */
  readonly input: Evaluate<Values>;
  /** `expect` of a check, `until` of a wait or a `repeat`. */
  readonly condition: Evaluate<boolean>;
  /** `otherwise.say` of a check, the text of `ask`, `manual` and `say`. */
  readonly text: Evaluate<string>;
  readonly commands: Evaluate<readonly string[]>;
  /** A task's commands, and those that it announces, as operations on the nodes' hosts. */
  readonly operations?: Evaluate<SplitCommands & { readonly upcoming: SplitCommands["operations"] }>;
  /** Describes the result: the `shows` of a check or an action, or the `progress` of a wait or a watch. */
  readonly shows: Evaluate<string> | undefined;
  /** Replaces `shows` when a check's expectation does not hold. */
  readonly showsNo: Evaluate<string> | undefined;
  /** The offers and warnings in one of those texts. Never throws. */
  readonly annotate?: (text: StepText, values: ScopeValues) => Annotations | undefined;
  readonly watch: { readonly input: Evaluate<Values>; readonly until: Evaluate<boolean> } | undefined;
  readonly remedy?: Evaluate<RenderedRemedy | undefined>;
  /** The list of a `forEach`. */
  readonly list: Evaluate<readonly Json[]>;
  /** The subjects of a table's likely causes. */
  readonly causes?: Evaluate<readonly string[]>;
  /** What a `repeat` remembers, or those outputs of an included runbook that can be evaluated. */
  readonly gives?: Evaluate<Values>;
};

/** What the engine needs to know about an action. */
export type ActionFacts = {
  readonly danger: Exclude<Danger, "observe">;
  readonly effect: "idempotent" | "once";
  readonly verifyWithinMs: number;
  /** The time limit of the call. After it and `verifyWithinMs`, the call can no longer arrive. */
  readonly performWithinMs: number;
  readonly isNotification?: true;
  /** Set if a person can make the call. */
  readonly manualCommand?: unknown;
};

/** A compiled runbook: its steps by their path in the text, and its actions by name. */
export type Program = {
  readonly steps: ReadonlyMap<string, StepProgram>;
  readonly actions: ReadonlyMap<string, ActionFacts>;
};

export function stepProgram(program: Program, path: string): StepProgram {
  const compiled = program.steps.get(definitionPath(path));
  if (compiled === undefined) throw new Error(`no program for step "${path}"`);
  return compiled;
}

export type Message = Annotated & { readonly text: string };

/** The step's `text` with its annotations. */
export function messageOf({ text, annotate }: StepProgram, scope: ScopeValues): Message {
  return { text: text(scope), annotations: annotate?.("text", scope) };
}

/** Describes `scope.result`. `holds` says whether it is as expected. */
export function resultMessage({ shows, showsNo, annotate }: StepProgram, scope: ScopeValues, holds = true): Message {
  const text = (holds ? shows : (showsNo ?? shows))?.(scope) ?? showValues(scope.result ?? {});
  return { text, annotations: annotate?.(holds ? "shows" : "showsNo", scope) };
}

/** Formats a value for people. */
export function showValue(value: Json): string {
  if (Array.isArray(value)) {
    if (value.length === 0) return "none";
    // A list of objects is meant for a chart or a condition, so only its length is shown.
    if (value.some((item) => typeof item === "object" && item !== null)) return String(value.length);
    return value.map((item) => showValue(item as Json)).join(", ");
  }
  if (value !== null && typeof value === "object") return JSON.stringify(value);
  return String(value);
}

/** Formats outputs as `name: value` pairs: the default text of a step. */
export function showValues(values: Values): string {
  return Object.entries(values)
    .map(([name, value]) => `${name.replaceAll("_", " ")}: ${value === "" ? "none" : showValue(value)}`)
    .join(" · ");
}

const EXPRESSION = /\$\{(?<expression>[^}]*)\}/gu;
const NAMES = /^[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*$/u;
const UNKNOWN = "…";

/** The title of a step that has not begun: names with a known value are filled in, other expressions become "…". */
export function pendingTitle(
  title: string,
  scope: ScopeValues,
  show: (value: Json | undefined) => string = (value) => (value === undefined ? UNKNOWN : showValue(value)),
): string {
  return title.replaceAll(EXPRESSION, (_whole, expression: string) => {
    const names = expression.trim();
    return show(NAMES.test(names) ? valueOf(names.split("."), scope) : undefined);
  });
}

function valueOf(names: readonly string[], { inputs, steps, items }: ScopeValues): Json | undefined {
  let value: Json | undefined = { ...items, inputs, steps };
  for (const name of names) {
    if (value === null || typeof value !== "object" || Array.isArray(value) || !Object.hasOwn(value, name))
      return undefined;
    value = (value as { readonly [key: string]: Json })[name];
  }
  return value;
}
