import type { Action } from "../../actions/action.ts";
import { FailureError } from "../../lib/failure.ts";
import { annotateMessage, annotateText } from "../../runbook/annotate.ts";
import type { Annotations } from "../../runbook/annotations.ts";
import { compileRunbook } from "../../runbook/compile.ts";
import { renderWith, type CompiledCheck, type CompiledStep, type CompiledWatch } from "../../runbook/compiled.ts";
import type { Expression } from "../../runbook/expression/compile-expression.ts";
import { evaluate, evaluateCondition, evaluateList, type ExpressionValues } from "../../runbook/expression/evaluate.ts";
import { references } from "../../runbook/expression/syntax-tree.ts";
import { branchesOn, explainsFailure, renderText } from "../../runbook/expression/template.ts";
import { nodeByNode, splitCommands } from "../../runbook/host-operations.ts";
import { renderRemedy } from "../../runbook/remedy.ts";
import { writeCauses, writeCommands, writeText, type CompiledText } from "../../runbook/render-text.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Declarations } from "../../runbook/scope.ts";
import { showValues, type Program, type ScopeValues, type StepProgram, type StepText } from "../engine/program.ts";
import type { Values } from "../engine/run.ts";

/** A runbook uses something that this version or its configuration does not have. */
export class UnusableRunbookError extends FailureError {
  /** For a run that has begun: it stores its runbook's text, but not the checks and calls that the text names. */
  get withAdvice(): string {
    return `${this.message}; restore the \`calls\` or the version of sealwatch that the run began with, or abort the run`;
  }
}

/** One missing check can cause a problem in every step that reads it. */
const MAX_PROBLEMS = 3;

/** Throws `UnusableRunbookError`, with reason `refused`. */
export function compileProgram(
  runbook: Runbook,
  included: Readonly<Record<string, Runbook>>,
  declarations: Declarations,
  actions: ReadonlyMap<string, Action>,
): Program {
  const compilation = compileRunbook(runbook, declarations, included);
  if (!compilation.ok) {
    const problems = [...new Set(compilation.problems.map(({ message }) => message))].slice(0, MAX_PROBLEMS);
    throw new UnusableRunbookError({
      reason: "refused",
      retryable: false,
      message: `cannot carry out runbook ${runbook.id}: ${problems.join("; ")}`,
    });
  }
  const steps = [...compilation.compiled.steps].map(([path, step]): [string, StepProgram] => [
    path,
    withSentence(programOf(step), step, declarations),
  ]);
  return { steps: new Map(steps), actions };
}

function programOf(step: CompiledStep): StepProgram {
  const { when, title } = step;
  return {
    when: (scope) => when === undefined || evaluateCondition(when, valuesOf(scope)),
    title: (scope) => (title === undefined ? step.id.replaceAll("_", " ") : renderText(title, valuesOf(scope))),
    input: (scope) =>
      "with" in step ? renderWith(step.with, valuesOf(scope), "call" in step ? step.call : undefined) : {},
    condition: conditionOf(step),
    text: textOf(step),
    annotate: (which, scope) => annotate(step, which, valuesOf(scope)),
    asides: (scope) =>
      Object.fromEntries((step.asides ?? []).map(([key, text]) => [key, writeText(text, valuesOf(scope))])),
    commands: (scope) => (step.kind === "manual" ? writeCommands(step.commands, valuesOf(scope)) : []),
    shows: showsOf(step),
    showsNo: step.kind === "check" ? showsNoOf(step) : undefined,
    watch: step.kind === "manual" && step.watch !== undefined ? watchOf(step.watch) : undefined,
    list: (scope) => (step.kind === "forEach" ? evaluateList(step.list, valuesOf(scope)) : []),
    ...remedyOf(step),
    ...operationsOf(step),
    ...repeatOf(step),
    ...(step.kind === "causes" && { causes: (scope) => writeCauses(step, valuesOf(scope)).causes }),
    ...(step.kind === "include" && { gives: (scope) => givenValues(step.gives ?? {}, valuesOf(scope)) }),
  };
}

function annotate(step: CompiledStep, which: StepText, values: ExpressionValues): Annotations | undefined {
  if (which === "text") return annotateMessage(step, values);
  const text = which === "showsNo" && step.kind === "check" ? unexpectedText(step, values) : resultText(step);
  return annotateText(step, text, values);
}

/** A step without a text of its own shows its check's sentence. */
function withSentence(program: StepProgram, step: CompiledStep, { checks }: Declarations): StepProgram {
  const call = step.kind === "manual" ? step.watch?.call : "call" in step ? step.call : undefined;
  const sentence = checks.get(call ?? "")?.sentence;
  if (program.shows !== undefined || sentence === undefined) return program;
  const shows = (scope: ScopeValues): string => sentence(scope.result ?? {}, (program.watch ?? program).input(scope));
  const expect = step.kind === "check" && step.otherwise === undefined ? step.expect : undefined;
  // Nothing else explains the failure then, and the sentence may be about other outputs.
  const showsNo = expect && ((scope: ScopeValues) => showValues(readBy(expect, scope.result ?? {})));
  return { ...program, shows, showsNo };
}

function givenValues(gives: Readonly<Record<string, Expression>>, values: ExpressionValues): Values {
  const given = Object.entries(gives).flatMap(([name, expression]) => {
    try {
      return [[name, evaluate(expression, values)] as const];
    } catch {
      return [];
    }
  });
  return Object.fromEntries(given);
}

function conditionOf(step: CompiledStep): StepProgram["condition"] {
  const expression = step.kind === "check" ? step.expect : step.kind === "wait" ? step.until : undefined;
  return (scope) => expression === undefined || evaluateCondition(expression, valuesOf(scope));
}

function textOf(step: CompiledStep): StepProgram["text"] {
  if (step.kind === "causes") return (scope) => writeCauses(step, valuesOf(scope)).text;
  const template = templateOf(step);
  return (scope) => (template === undefined ? "" : writeText(template, valuesOf(scope)));
}

function templateOf(step: CompiledStep): CompiledText | undefined {
  switch (step.kind) {
    case "check":
      return step.otherwise?.say;
    case "ask":
    case "manual":
      return step.text;
    case "say":
      return step.say;
    default:
      return undefined;
  }
}

function resultText(step: CompiledStep): CompiledText | undefined {
  if (step.kind === "check" || step.kind === "do") return step.shows;
  if (step.kind === "wait") return step.progress;
  return step.kind === "manual" ? step.watch?.progress : undefined;
}

function showsOf(step: CompiledStep): StepProgram["shows"] {
  const template = resultText(step);
  return template === undefined ? undefined : (scope) => writeText(template, valuesOf(scope));
}

/**
 * A single `shows` text may be true only of the expected result. Unless it branches on the expectation, people see the
 * compared values instead.
 */
function unexpectedText({ expect, shows, showsNo }: CompiledCheck, values: ExpressionValues): CompiledText | undefined {
  if (expect === undefined || shows === undefined || showsNo !== undefined) return showsNo;
  return "chains" in shows || branchesOn(shows, expect) || explainsFailure(shows, expect, values) ? shows : undefined;
}

function showsNoOf(step: CompiledCheck): StepProgram["showsNo"] {
  const { expect, shows } = step;
  if (expect === undefined || shows === undefined) return undefined;
  return (scope) => {
    const template = unexpectedText(step, valuesOf(scope));
    return template === undefined
      ? showValues(readBy(expect, scope.result ?? {}))
      : writeText(template, valuesOf(scope));
  };
}

/** The outputs that an expression reads; all of them when it reads none. */
function readBy({ text }: Expression, result: Values): Values {
  const names = new Set(references(text).flatMap(({ path: [root, name] }) => (root === "result" ? [name] : [])));
  const read = Object.entries(result).filter(([name]) => names.has(name));
  return read.length === 0 ? result : Object.fromEntries(read);
}

function remedyOf(step: CompiledStep): Pick<StepProgram, "remedy"> {
  const remedy = step.kind === "manual" ? step.remedy : undefined;
  return remedy === undefined ? {} : { remedy: (scope) => renderRemedy(remedy, valuesOf(scope)) };
}

function operationsOf(step: CompiledStep): Pick<StepProgram, "operations"> {
  if (step.kind !== "manual") return {};
  return {
    operations: (scope) => ({
      ...splitCommands(step.commands, valuesOf(scope)),
      upcoming: nodeByNode(splitCommands(step.upcoming, valuesOf(scope)).operations),
    }),
  };
}

function repeatOf(step: CompiledStep): Partial<StepProgram> {
  if (step.kind !== "say" || step.repeat === undefined) return {};
  const { until, remember } = step.repeat;
  return {
    condition: (scope) => evaluateCondition(until, valuesOf(scope)),
    gives: (scope) => Object.fromEntries(remember.map(([name, value]) => [name, evaluate(value, valuesOf(scope))])),
  };
}

function watchOf(watch: CompiledWatch): NonNullable<StepProgram["watch"]> {
  return {
    input: (scope) => renderWith(watch.with, valuesOf(scope), watch.call),
    until: (scope) => evaluateCondition(watch.until, valuesOf(scope)),
  };
}

function valuesOf({ inputs, steps, items, builtIn, result }: ScopeValues): ExpressionValues {
  return { ...builtIn, ...items, inputs, steps, ...(result !== undefined && { result }) };
}
