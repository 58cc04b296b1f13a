import type { DocumentPath } from "../lib/document/positions.ts";
import type { CompiledWith } from "./compiled.ts";
import { compileExpression, type Expression, type ExpectedType } from "./expression/compile-expression.ts";
import { expandNames, type Names } from "./expression/expand-names.ts";
import { splitTemplate } from "./expression/split-template.ts";
import { stepReferences, type StepReference } from "./expression/syntax-tree.ts";
import { compileTemplate, type Template } from "./expression/template.ts";
import type { Scope } from "./expression/types.ts";
import type { Chains, CompiledSentence, CompiledText } from "./render-text.ts";
import { chainsOf, type Choice, type ListedSentence, type Text } from "./text.ts";

/** `offset` is the 0-based position in the text at `path`. `name` is set if the fault lies in one of the `names`. */
export type RunbookProblem = {
  readonly path: DocumentPath;
  readonly on?: "key" | "value";
  readonly offset?: number;
  readonly name?: string;
  readonly message: string;
};

/** Where an expression is in a runbook: alone, or at `offset` in a template. */
export type ExpressionPosition = {
  readonly path: DocumentPath;
  readonly text: string;
  readonly offset: number;
  readonly reads: readonly StepReference[];
};

/** A text that is a list, a row of causes or the commands of a step, as written and compiled. */
export type ListPosition = { readonly path: DocumentPath; readonly list: readonly Choice[] } & Chains;

type Compile<Source, Compiled> = (path: DocumentPath, source: Source, scope: Scope) => Compiled;

/** Compiles the texts of one step, and collects their problems and the positions of their expressions. */
export type FieldCompiler = {
  readonly condition: Compile<string, Expression>;
  readonly list: Compile<string, Expression>;
  readonly string: Compile<string, Expression>;
  readonly value: Compile<string, Expression>;
  readonly template: Compile<string, Template>;
  readonly chains: Compile<readonly Choice[], Chains>;
  readonly text: Compile<Text, CompiledText>;
  readonly with: Compile<Readonly<Record<string, string | number | boolean>>, CompiledWith>;
  readonly problems: readonly RunbookProblem[];
  readonly positions: readonly ExpressionPosition[];
  readonly lists: readonly ListPosition[];
};

/** A text that does not compile becomes a problem, and is replaced by a stand-in that is never run. */
export function createFieldCompiler(base: DocumentPath, names: Names): FieldCompiler {
  const problems: RunbookProblem[] = [];
  const positions: ExpressionPosition[] = [];
  const lists: ListPosition[] = [];
  const template: Compile<string, Template> = (path, text, scope) => {
    const at = [...base, ...path];
    for (const part of splitTemplate(text))
      if (part.kind === "expression") positions.push(positionOf(at, part.text, part.offset, names));
    const compiled = compileTemplate(text, scope, names);
    if (compiled.ok) return compiled.template;
    problems.push(...compiled.problems.map((problem) => ({ path: at, ...problem })));
    return { text, parts: [] };
  };
  const expression =
    (expected: ExpectedType): Compile<string, Expression> =>
    (path, text, scope) => {
      const at = [...base, ...path];
      positions.push(positionOf(at, text, 0, names));
      const compiled = compileExpression(text, scope, expected, names);
      if (compiled.ok) return compiled.expression;
      const { ok: _ok, ...problem } = compiled;
      problems.push({ path: at, ...problem });
      return standIn(scope, expected);
    };
  const condition = expression("bool");
  const chains: Compile<readonly Choice[], Chains> = (path, list, scope) => {
    const compiled = chainsOf(list).map((chain) =>
      chain.map((sentence) => compileSentence(sentence, path, scope, { condition, template })),
    );
    lists.push({ path: [...base, ...path], list, chains: compiled });
    return { chains: compiled };
  };
  return {
    problems,
    positions,
    lists,
    template,
    condition,
    chains,
    list: expression("list"),
    string: expression("string"),
    value: expression("any"),
    text: (path, text, scope) => (typeof text === "string" ? template(path, text, scope) : chains(path, text, scope)),
    with: (path, values, scope) =>
      Object.fromEntries(
        Object.entries(values).map(([key, value]) => [
          key,
          typeof value === "string" ? template([...path, key], value, scope) : value,
        ]),
      ),
  };
}

function compileSentence(
  sentence: ListedSentence,
  path: DocumentPath,
  scope: Scope,
  compile: Pick<FieldCompiler, "condition" | "template">,
): CompiledSentence {
  const { keyword = "", condition, template, addedWarning, index, at, ...declared } = sentence;
  return {
    ...declared,
    condition: condition === undefined ? undefined : compile.condition([...path, index, keyword], condition, scope),
    template: compile.template([...path, ...at], template, scope),
    ...(addedWarning && { addedWarning: compile.template([...path, index, "warning"], addedWarning, scope) }),
  };
}

/** Finding the references costs as much as compiling, so it is skipped for expressions that do not mention `steps`. */
function positionOf(path: DocumentPath, text: string, offset: number, names: Names): ExpressionPosition {
  const expanded = expandNames(text, names);
  const reads = expanded.text.includes("steps") ? stepReferences(expanded.text) : [];
  return { path, text, offset, reads: reads.map((read) => ({ ...read, ...expanded.origin(read.offset) })) };
}

function standIn(scope: Scope, expected: ExpectedType): Expression {
  const compiled = compileExpression(
    expected === "list" ? "[]" : expected === "string" ? "''" : "false",
    scope,
    expected,
  );
  if (!compiled.ok) throw new Error(`the stand-in does not compile: ${compiled.message}`);
  return compiled.expression;
}
