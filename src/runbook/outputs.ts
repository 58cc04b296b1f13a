import type { Expression } from "./expression/compile-expression.ts";
import { valueTypeOf } from "./expression/environment.ts";
import type { ValueType } from "./expression/types.ts";
import { createFieldCompiler, type ExpressionPosition, type RunbookProblem } from "./field-compiler.ts";
import type { Runbook } from "./schema.ts";
import { scopeOf, type Declarations } from "./scope.ts";

/** The outputs (`gives`) that a runbook returns to one that includes it. The expressions may read all of its top-level steps. */
export type CompiledOutputs = {
  readonly expressions: Readonly<Record<string, Expression>>;
  readonly types: Readonly<Record<string, ValueType>>;
  readonly problems: readonly RunbookProblem[];
  readonly positions: readonly ExpressionPosition[];
};

export type OutputsCompiler = {
  readonly of: (runbook: Runbook) => CompiledOutputs;
  /** Empty for a runbook that is missing. */
  readonly typesOf: (id: string) => CompiledOutputs["types"];
};

const NOTHING: CompiledOutputs = { expressions: {}, types: {}, problems: [], positions: [] };

/** Compiles each runbook's `gives` once. A circular include has no outputs; the linter refuses it. */
export function createOutputsCompiler(
  declarations: Declarations,
  find: (id: string) => Runbook | undefined,
): OutputsCompiler {
  const known = new Map<Runbook, CompiledOutputs>();
  const typesOf = (id: string): CompiledOutputs["types"] => {
    const runbook = find(id);
    return runbook === undefined ? {} : of(runbook).types;
  };
  const of = (runbook: Runbook): CompiledOutputs => {
    const held = runbook.gives === undefined ? NOTHING : known.get(runbook);
    if (held !== undefined) return held;
    known.set(runbook, NOTHING);
    const scope = scopeOf({ before: runbook.steps, loops: [] }, { runbook, declarations, items: new Map(), typesOf });
    const { value, problems, positions } = createFieldCompiler(["gives"], runbook.names ?? {});
    const compiled = Object.entries(runbook.gives ?? {}).map(
      ([name, text]) => [name, value([name], text, scope)] as const,
    );
    const types = Object.fromEntries(compiled.map(([name, { type }]) => [name, valueTypeOf(type, scope)]));
    const gives = { expressions: Object.fromEntries(compiled), types, problems, positions };
    known.set(runbook, gives);
    return gives;
  };
  return { of, typesOf };
}
