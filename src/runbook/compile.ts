import { compileSteps, type StepCompilation } from "./compile-step.ts";
import type { CompiledRunbook, CompiledStep } from "./compiled.ts";
import { createOutputsCompiler, type OutputsCompiler } from "./outputs.ts";
import type { RunbookProblem } from "./field-compiler.ts";
import type { Runbook } from "./schema.ts";
import { calledBy, type Declarations } from "./scope.ts";
import { childPath, type RunbookWithIncludes } from "./steps.ts";

/** Compiling can fail for a stored run, which may name a check or action that this version no longer has. */
type RunbookCompilation =
  | { readonly ok: true; readonly compiled: CompiledRunbook }
  | { readonly ok: false; readonly problems: readonly RunbookProblem[] };

/** Limit for runbooks that were not linted. The linter allows far fewer. */
const MAX_STEPS = 10_000;

/** Compiles all expressions and templates of a runbook and of its includes. Never throws for a parsed runbook. */
export function compileRunbook(
  runbook: Runbook,
  declarations: Declarations,
  included: RunbookWithIncludes["included"] = {},
): RunbookCompilation {
  const gives = createOutputsCompiler(declarations, (id) => (Object.hasOwn(included, id) ? included[id] : undefined));
  const books = compileRunbooks(runbook, included, declarations, gives);
  const problems = [...books].flatMap(([book, compilations]) =>
    problemsOf(book, compilations, { declarations, gives, isIncluded: book !== runbook }),
  );
  const steps = new Map<string, CompiledStep>();
  problems.push(...expand(books, { book: runbook, prefix: undefined, around: [] }, { included, gives, steps }));
  if (steps.size >= MAX_STEPS) problems.push({ path: ["steps"], message: "too many steps are included" });
  return problems.length > 0 ? { ok: false, problems } : { ok: true, compiled: { runbook, steps } };
}

type CompiledRunbooks = ReadonlyMap<Runbook, readonly StepCompilation[]>;

function compileRunbooks(
  runbook: Runbook,
  included: RunbookWithIncludes["included"],
  declarations: Declarations,
  gives: OutputsCompiler,
): CompiledRunbooks {
  const books = new Map<Runbook, readonly StepCompilation[]>();
  const queue = [runbook];
  for (let at = 0; at < queue.length; at++) {
    const book = queue[at];
    if (book === undefined || books.has(book)) continue;
    const compilations = compileSteps(book, declarations, gives.typesOf);
    books.set(book, compilations);
    queue.push(...compilations.flatMap(({ compiled }) => bookOf(compiled, included)));
  }
  return books;
}

function bookOf(step: CompiledStep, included: RunbookWithIncludes["included"]): readonly Runbook[] {
  const inner = step.kind === "include" && Object.hasOwn(included, step.runbook) ? included[step.runbook] : undefined;
  return inner === undefined ? [] : [inner];
}

type IncludeContext = {
  readonly book: Runbook;
  readonly prefix: string | undefined;
  readonly around: readonly Runbook[];
};
type Expansion = {
  readonly included: RunbookWithIncludes["included"];
  /** Compiles a runbook's outputs. */
  readonly gives: OutputsCompiler;
  readonly steps: Map<string, CompiledStep>;
};

/** Registers a runbook's steps under `prefix`, and those of its includes below them. */
function* expand(
  books: CompiledRunbooks,
  { book, prefix, around }: IncludeContext,
  expansion: Expansion,
): Generator<RunbookProblem> {
  for (const { path, compiled, onCancel, at } of books.get(book) ?? []) {
    // Only a whole run can be aborted, so the `onCancel` of an included runbook never runs.
    if (onCancel && prefix !== undefined) continue;
    const whole = prefix === undefined ? path : childPath(prefix, path);
    if (expansion.steps.size >= MAX_STEPS) return;
    expansion.steps.set(whole, compiled);
    if (compiled.kind !== "include") continue;
    const [inner] = bookOf(compiled, expansion.included);
    if (inner !== undefined) expansion.steps.set(whole, { ...compiled, gives: expansion.gives.of(inner).expressions });
    if (inner === undefined) yield { path: at, message: `there is no runbook "${compiled.runbook}"` };
    else if (inner === book || around.includes(inner))
      yield { path: at, message: `runbook "${compiled.runbook}" would include itself` };
    else yield* expand(books, { book: inner, prefix: whole, around: [...around, book] }, expansion);
  }
}

type CompileContext = {
  readonly declarations: Declarations;
  /** Compiles a runbook's outputs. */
  readonly gives: OutputsCompiler;
  readonly isIncluded: boolean;
};

function problemsOf(book: Runbook, compilations: readonly StepCompilation[], about: CompileContext): RunbookProblem[] {
  const found = compilations.flatMap((compilation) => [
    ...undeclared(compilation, about.declarations),
    ...compilation.problems,
  ]);
  found.push(...about.gives.of(book).problems);
  return about.isIncluded
    ? found.map((problem) => ({ ...problem, message: `runbook ${book.id}: ${problem.message}` }))
    : found;
}

function undeclared({ step, at }: StepCompilation, { checks, actions }: Declarations): readonly RunbookProblem[] {
  const called = calledBy(step);
  if (called === undefined || (called.kind === "check" ? checks : actions).has(called.name)) return [];
  return [{ path: at, message: `there is no ${called.kind} "${called.name}"` }];
}
