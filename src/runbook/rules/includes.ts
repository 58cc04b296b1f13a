import type { DocumentPath } from "../../lib/document/positions.ts";
import { suggestion } from "../../lib/nearest.ts";
import { constantOf, givenType, type CompiledWith } from "../compiled.ts";
import type { Template } from "../expression/template.ts";
import { inputDefault, readInputValue } from "../input-value.ts";
import { foldIncludes, includedIn, type Library } from "../library.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import type { Runbook } from "../schema.ts";
import type { Input } from "../input-schema.ts";
import { valueTypeOf } from "../scope.ts";
import { allIncludes, ownSteps, MAX_STEPS } from "../steps.ts";
import type { Rule } from "./rule.ts";

export const unknownRunbook: Rule = {
  name: "unknown-runbook",
  summary: "A step includes a runbook that is neither in the directories nor shipped.",
  *check({ runbook, compilations, library }) {
    for (const { step, at } of compilations) {
      if (!("include" in step) || library.ids.includes(step.include) || step.include === runbook.id) continue;
      const others = library.ids.filter((id) => id !== runbook.id);
      const message = `there is no runbook "${step.include}" beside this one${suggestion(step.include, others)}`;
      yield { path: [...at, "include"], message };
    }
  },
};

export const brokenInclude: Rule = {
  name: "broken-include",
  summary: "An included runbook has findings of its own.",
  *check({ runbook, compilations, library }) {
    const wayBack = createCycleFinder(runbook, library);
    for (const { step, at } of compilations) {
      if (!("include" in step) || !library.ids.includes(step.include)) continue;
      if (wayBack(step.include) !== undefined || !library.isBroken(step.include)) continue;
      yield {
        path: [...at, "include"],
        message: `the runbook "${step.include}" has findings of its own; correct it first`,
      };
    }
  },
};

export const includeCircle: Rule = {
  name: "include-circle",
  summary: "A runbook includes itself, directly or through others.",
  *check({ runbook, compilations, library }) {
    const wayBack = createCycleFinder(runbook, library);
    for (const { step, at } of compilations) {
      const way = "include" in step ? wayBack(step.include) : undefined;
      if (way === undefined) continue;
      const through = way.slice(0, -1).map((id) => `"${id}"`);
      const message = `the runbook would include itself${through.length > 0 ? ` through ${through.join(", ")}` : ""}`;
      yield { path: [...at, "include"], message };
    }
  },
};

/** The shortest chain of includes from a runbook back to the one being linted, as ids with both ends. */
type CycleFinder = (id: string) => readonly string[] | undefined;

/** Searches all includes once. There is only a cycle if the runbook includes itself. */
function createCycleFinder(runbook: Runbook, library: Library): CycleFinder {
  const includers = new Map<string, string[]>();
  for (const [id, book] of Object.entries(includedIn(runbook, library)))
    for (const { include } of allIncludes(book)) includers.getOrInsert(include, []).push(id);
  const next = new Map<string, string | undefined>([[runbook.id, undefined]]);
  const queue = [runbook.id];
  for (let at = 0; at < queue.length; at++) {
    const id = queue[at] ?? "";
    for (const includer of includers.get(id) ?? [])
      if (!next.has(includer)) {
        next.set(includer, id);
        queue.push(includer);
      }
  }
  return (id) => (next.has(id) ? follow(id, next) : undefined);
}

function follow(from: string, next: ReadonlyMap<string, string | undefined>): readonly string[] {
  const way: string[] = [];
  for (let id: string | undefined = from; id !== undefined; id = next.get(id)) way.push(id);
  return way;
}

export const MAX_INCLUDE_DEPTH = 3;

/** Keeps it easy to see which runbooks a run consists of. */
export const includeTooDeep: Rule = {
  name: "include-too-deep",
  summary: "A runbook includes others more than three deep.",
  *check({ runbook, compilations, library }) {
    const wayBack = createCycleFinder(runbook, library);
    const depthOf = foldIncludes(library, (book, inner) =>
      Math.max(1, ...allIncludes(book).map(({ include }) => 1 + inner(include))),
    );
    for (const { step, at } of compilations) {
      if (!("include" in step) || wayBack(step.include) !== undefined) continue;
      const depth = depthOf(step.include);
      if (depth > MAX_INCLUDE_DEPTH)
        yield {
          path: [...at, "include"],
          message: `runbooks may include each other ${MAX_INCLUDE_DEPTH} deep, and this is ${depth} deep`,
        };
    }
  },
};

/** Keeps a runbook, with all that it includes, short enough to read. */
export const tooManySteps: Rule = {
  name: "too-many-steps",
  summary: `A runbook has more than ${MAX_STEPS} steps, counting those in included runbooks.`,
  *check({ runbook, library }) {
    const count = (book: Runbook, inner: (id: string) => number): number =>
      ownSteps(book).reduce((sum, { step }) => sum + 1 + ("include" in step ? inner(step.include) : 0), 0);
    const total = count(runbook, foldIncludes(library, count));
    if (total > MAX_STEPS)
      yield {
        path: ["steps"],
        on: "key",
        message: `${total} steps including included runbooks; the limit is ${MAX_STEPS}`,
      };
  },
};

export const includeInputs: Rule = {
  name: "include-inputs",
  summary: "`with` of an include has an unknown input, one of the wrong type, or lacks one that the runbook needs.",
  *check({ compilations, library }) {
    for (const { step, at, compiled, problems } of compilations) {
      const included = "include" in step ? library.get(step.include) : undefined;
      if (!("include" in step) || included === undefined || library.isBroken(step.include)) continue;
      yield* misnamed(step.with, included, at);
      if (problems.length === 0 && compiled.kind === "include") yield* mistyped(compiled.with, included, at);
    }
  },
};

function* misnamed(given: object, { id, inputs }: Runbook, at: DocumentPath): Generator<RunbookProblem> {
  const takes = Object.keys(inputs).filter((name) => inputs[name]?.type !== "cluster");
  for (const name of Object.keys(given)) {
    const path = [...at, "with", name];
    if (Object.hasOwn(inputs, name) && !takes.includes(name))
      yield { path, on: "key", message: `"${name}" is always the cluster of this run; remove it` };
    else if (!takes.includes(name))
      yield { path, on: "key", message: `the runbook "${id}" has no input "${name}"${suggestion(name, takes)}` };
  }
  for (const name of takes) {
    const input = inputs[name];
    if (input !== undefined && !Object.hasOwn(given, name) && inputDefault(input) === undefined)
      yield { path: [...at, "include"], message: `the runbook "${id}" needs "${name}" under "with"` };
  }
}

function* mistyped(given: CompiledWith, { inputs }: Runbook, at: DocumentPath): Generator<RunbookProblem> {
  for (const [name, value] of Object.entries(given)) {
    const input = Object.hasOwn(inputs, name) ? inputs[name] : undefined;
    if (input === undefined || input.type === "cluster") continue;
    const message = valueProblem(name, value, input);
    if (message !== undefined) yield { path: [...at, "with", name], message };
  }
}

function valueProblem(name: string, value: Template | number | boolean, input: Input): string | undefined {
  const constant = constantOf(value);
  if (constant !== undefined) {
    const reading = readInputValue(input, constant);
    return reading.ok ? undefined : `"${name}" ${reading.why}`;
  }
  const [wanted, type] = [valueTypeOf(input), givenType(value as Template)];
  return type === "dyn" || type === wanted ? undefined : `"${name}" must be ${wanted}, but this gives ${type}`;
}
