import { z } from "zod";
import { explainIssue } from "../../lib/document/explain-issue.ts";
import type { DocumentPath } from "../../lib/document/positions.ts";
import { nearest, suggestion } from "../../lib/nearest.ts";
import type { StepCompilation } from "../compile-step.ts";
import { constantOf, givenType, type CompiledStep, type CompiledWith } from "../compiled.ts";
import type { Template } from "../expression/template.ts";
import { describeType, zodValueType, type ValueType } from "../expression/types.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import type { Step } from "../schema.ts";
import { calledBy, type CheckDeclaration } from "../scope.ts";
import type { Rule } from "./rule.ts";

export const unknownAction: Rule = {
  name: "unknown-action",
  summary: "A step names a check or an action that does not exist, or a check under `do`.",
  *check({ compilations, declarations: { checks, actions } }) {
    const hasOwn = [...checks.keys(), ...actions.keys()].some(isCustomCall);
    for (const { kind, name, namePath } of callsOf(compilations)) {
      if (kind === "action" && checks.has(name))
        yield { path: namePath, message: `${name} is a check, it only reads; use "check" instead of "do"` };
      else if (!checks.has(name) && !actions.has(name))
        yield {
          path: namePath,
          message: `there is no ${kind} "${name}"${adviceFor(name, [...(kind === "check" ? checks : actions).keys()], hasOwn)}`,
        };
    }
  },
};

/** A name without a dot is that of a call from the configuration. */
function isCustomCall(name: string): boolean {
  return !name.includes(".");
}

function adviceFor(name: string, known: readonly string[], hasOwn: boolean): string {
  if (!isCustomCall(name)) return suggestion(name, known);
  const meant = known.find((each) => each.endsWith(`.${name}`)) ?? nearest(name, known.filter(isCustomCall));
  if (meant !== undefined) return `; did you mean "${meant}"?`;
  const declare = "; a name without a dot must be declared under `calls` in the configuration";
  return hasOwn ? declare : `${declare}, and no call is known here: name that file with --config`;
}

/** Checks run without approval, so an action must never take the place of one. */
export const actionInCheck: Rule = {
  name: "action-in-check",
  summary: "A `check`, `wait` or `watch` names an action, which would change something without a gate.",
  *check({ compilations, declarations: { checks, actions } }) {
    for (const { kind, name, namePath } of callsOf(compilations))
      if (kind === "check" && actions.has(name) && !checks.has(name))
        yield {
          path: namePath,
          message: `${name} is an action, it changes something; use "do" instead of "${String(namePath.at(-1))}"`,
        };
  },
};

export const withInputs: Rule = {
  name: "with-inputs",
  summary: "`with` has an unknown key, a value of the wrong type, or lacks an input that the check or action needs.",
  *check({ declarations: { checks, actions }, compilations }) {
    for (const call of callsOf(compilations)) {
      const declared = (call.kind === "check" ? checks : actions).get(call.name);
      if (declared === undefined) continue;
      const { problems, compiled } = call.compilation;
      if (problems.length > 0) yield* misnamed(call, declared);
      else yield* [...misnamed(call, declared), ...mistyped(call, declared, withOf(compiled))];
    }
  },
};

function* misnamed({ name, withPath, namePath, given }: Call, { input }: CheckDeclaration): Generator<RunbookProblem> {
  const known = Object.keys(input.shape);
  for (const key of Object.keys(given))
    if (!known.includes(key))
      yield { path: [...withPath, key], on: "key", message: `${name} takes no "${key}"${suggestion(key, known)}` };
  for (const key of known)
    if (!Object.hasOwn(given, key) && !z.safeParse(field(input, key), undefined).success)
      yield { path: namePath, message: `${name} needs "${key}" under "with"` };
}

function* mistyped({ withPath }: Call, { input }: CheckDeclaration, given: CompiledWith): Generator<RunbookProblem> {
  for (const [key, value] of Object.entries(given)) {
    if (!Object.hasOwn(input.shape, key)) continue;
    const message = valueProblem(key, value, field(input, key));
    if (message !== undefined) yield { path: [...withPath, key], message };
  }
}

function valueProblem(key: string, value: Template | number | boolean, schema: z.core.$ZodType): string | undefined {
  const constant = constantOf(value);
  if (constant !== undefined) return constantProblem(key, constant, schema);
  const wanted = zodValueType(schema);
  const given = givenType(value as Template);
  return fits(given, wanted) ? undefined : `"${key}" must be ${describeType(wanted)}, but this gives ${given}`;
}

function constantProblem(key: string, value: string | number | boolean, schema: z.core.$ZodType): string | undefined {
  const whole = z.object({ [key]: schema });
  const validation = { schema: whole, value: { [key]: value }, choose: () => undefined };
  const issues = whole.safeParse(validation.value).error?.issues ?? [];
  return issues.flatMap((issue) => explainIssue(issue, validation)).map(({ message }) => message)[0];
}

function fits(given: string, wanted: ValueType): boolean {
  if (given === "dyn" || wanted === "any") return true;
  if (typeof wanted === "string") return given === wanted || (wanted === "double" && given === "int");
  return "list" in wanted && given.startsWith("list");
}

function field(input: z.ZodObject, key: string): z.core.$ZodType {
  return input.shape[key] ?? z.never();
}

function withOf(step: CompiledStep): CompiledWith {
  if (step.kind === "manual") return step.watch?.with ?? {};
  return "with" in step ? step.with : {};
}

/** A step's call of a check or action, with its position in the file. */
type Call = {
  readonly compilation: StepCompilation;
  readonly kind: "check" | "action";
  readonly name: string;
  readonly namePath: DocumentPath;
  readonly withPath: DocumentPath;
  readonly given: Readonly<Record<string, string | number | boolean>>;
};

/** A step has at most one call. */
function callsOf(compilations: readonly StepCompilation[]): readonly Call[] {
  return compilations.flatMap((compilation) => {
    const { step, at } = compilation;
    const called = calledBy(step);
    if (called === undefined) return [];
    const base: DocumentPath = "manual" in step ? [...at, "watch"] : at;
    const paths = { namePath: [...base, keyOf(step)], withPath: [...base, "with"] };
    return [{ compilation, ...called, ...paths, given: givenBy(step) }];
  });
}

function keyOf(step: Step): string {
  if ("wait" in step) return "wait";
  return "do" in step ? "do" : "check";
}

function givenBy(step: Step): Call["given"] {
  if ("manual" in step) return step.watch?.with ?? {};
  return "with" in step ? step.with : {};
}
