import type { StepCompilation } from "../compile-step.ts";
import type { CompiledOutputs } from "../outputs.ts";
import type { Library } from "../library.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import type { Runbook } from "../schema.ts";
import type { Declarations } from "../scope.ts";

export type LintSubject = {
  readonly runbook: Runbook;
  readonly declarations: Declarations;
  /** Every step of the file in order, including those in loops and in `onCancel`. */
  readonly compilations: readonly StepCompilation[];
  /** The outputs that the runbook returns to one that includes it. */
  readonly gives: CompiledOutputs;
  readonly library: Library;
  /** Undefined if no configuration is known. */
  readonly groups: readonly string[] | undefined;
};

/** Finds one kind of mistake in runbooks. `summary` is a sentence for the documentation. Add a new rule to lint.ts. */
export type Rule = {
  readonly name: string;
  readonly summary: string;
  readonly check: (subject: LintSubject) => Iterable<RunbookProblem>;
};
