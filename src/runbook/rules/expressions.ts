import type { DocumentPath } from "../../lib/document/positions.ts";
import { suggestion } from "../../lib/nearest.ts";
import type { StepCompilation } from "../compile-step.ts";
import type { ExpressionPosition, RunbookProblem } from "../field-compiler.ts";
import type { StepReference } from "../expression/syntax-tree.ts";
import { givesResult } from "../scope.ts";
import type { OwnStep } from "../steps.ts";
import { sentencesOf } from "../text.ts";
import type { Rule } from "./rule.ts";

export const expressionType: Rule = {
  name: "expression-type",
  summary: "An expression or a template does not parse, names something unknown, or has the wrong type.",
  *check({ compilations, gives }) {
    const problems = compilations.flatMap((compilation) => {
      const strays = compilation.problems.length > 0 ? strayPositions(compilation, compilations) : [];
      const own = compilation.problems.filter((problem) => !strays.some((position) => isAt(problem, position)));
      return own.map((problem) => ({ problem, at: compilation.at }));
    });
    // A fault in a name would else be reported at each of its uses.
    const inNames = new Set<string>();
    for (const { problem, at } of [...problems, ...gives.problems.map((each) => ({ problem: each, at: [] }))]) {
      if (inNames.has(problem.message)) continue;
      if (problem.name !== undefined) inNames.add(problem.message);
      yield { ...problem, message: `${describePosition(problem, at)}: ${problem.message}` };
    }
  },
};

/** References to steps that are not available are left to use-before-exists, which explains them better. */
function strayPositions(own: StepCompilation, all: readonly StepCompilation[]): readonly ExpressionPosition[] {
  return own.positions.filter((position) => strayReferences(own, all, position).length > 0);
}

function isAt({ path, offset = 0 }: RunbookProblem, position: ExpressionPosition): boolean {
  return (
    offset >= position.offset &&
    offset <= position.offset + position.text.length &&
    path.length === position.path.length &&
    path.every((part, index) => part === position.path[index])
  );
}

function describePosition({ path }: RunbookProblem, at: DocumentPath): string {
  return path
    .slice(at.length)
    .map((step) => (typeof step === "number" ? step + 1 : String(step)))
    .join(" ");
}

export const useBeforeExists: Rule = {
  name: "use-before-exists",
  summary:
    "An expression reads the result of a step that comes later, is inside a loop, does not exist or has no result.",
  *check({ compilations }) {
    for (const own of compilations)
      for (const position of own.positions)
        for (const stray of strayReferences(own, compilations, position))
          yield {
            path: position.path,
            offset: position.offset + stray.offset,
            message: `${stray.name === undefined ? "" : `the name "${stray.name}": `}${describeStray(stray, own)}`,
          };
  },
};

function describeStray({ step, why }: StrayReference, { before }: OwnStep): string {
  if (why === "later") return `steps.${step} is read before it exists: step "${step}" does not come earlier`;
  if (why === "no-result") return `steps.${step} never has a value: step "${step}" gives none`;
  if (why === "cancel") return `steps.${step} is read before it exists: step "${step}" is one of "onCancel"`;
  if (why !== "unknown")
    return `steps.${step} cannot be read here: step "${step}" is inside the loop "${why.inside}", of which only steps.${why.inside} is left`;
  return `there is no step "${step}"${suggestion(
    step,
    before.map(({ id }) => id),
  )}`;
}

/** A read of a step's result that is not available at this position. */
type StrayReference = StepReference & {
  readonly why: "unknown" | "later" | "no-result" | "cancel" | { readonly inside: string };
};

/** `all` has every step of the file. */
function strayReferences(
  own: OwnStep,
  all: readonly OwnStep[],
  { reads }: ExpressionPosition,
): readonly StrayReference[] {
  return reads.flatMap((read): StrayReference[] => {
    const { step } = read;
    const found = own.before.find(({ id }) => id === step);
    if (found !== undefined) return givesResult(found) ? [] : [{ ...read, why: "no-result" }];
    return [
      {
        ...read,
        why: whyNot(
          own,
          all.find((other) => other.step.id === step),
        ),
      },
    ];
  });
}

function whyNot(own: OwnStep, found: OwnStep | undefined): StrayReference["why"] {
  if (found === undefined) return "unknown";
  if (found.onCancel && !own.onCancel) return "cancel";
  const strange = found.loops.find((loop) => !own.loops.includes(loop));
  return strange === undefined ? "later" : { inside: strange.id };
}

/** Values are quoted automatically. Extra quotes would cancel that and let untrusted text escape into the shell. */
export const quotedInCommand: Rule = {
  name: "quoted-in-command",
  summary:
    "A command has quotes around `${…}`: values are quoted when they need it, and quotes around quotes undo that.",
  *check({ compilations }) {
    for (const { step, compiled, at } of compilations) {
      if (compiled.kind !== "manual" || !("manual" in step)) continue;
      const commands = compiled.commands.chains.flat();
      for (const command of sentencesOf(step.commands))
        if (hasQuotedValue(commands[command.index]?.template.parts ?? []))
          yield {
            path: [...at, "commands", ...command.at],
            message: "remove the quotes around ${…}; values are quoted automatically",
          };
    }
  },
};

function hasQuotedValue(parts: readonly unknown[]): boolean {
  let open: string | undefined;
  for (const part of parts) {
    if (typeof part !== "string") {
      if (open !== undefined) return true;
      continue;
    }
    for (const character of part)
      if (open === undefined) open = /["'`]/u.test(character) ? character : undefined;
      else if (character === open) open = undefined;
  }
  return false;
}
