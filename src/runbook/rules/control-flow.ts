import type { DocumentPath } from "../../lib/document/positions.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { StepCompilation } from "../compile-step.ts";
import { constantCondition, type CompiledCheck, type CompiledStep } from "../compiled.ts";
import { foldIncludes } from "../library.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import type { Runbook, Step } from "../schema.ts";
import { ownSteps } from "../steps.ts";
import type { Rule } from "./rule.ts";

/** Reports only what is certain without knowing any values. */
export const unreachableStep: Rule = {
  name: "unreachable-step",
  summary:
    "A step or a branch can never happen: a condition that is never true, a list without items, or an end before it.",
  *check({ compilations }) {
    const ends = new Map<string, string>();
    for (const { at, step, compiled, problems } of compilations) {
      const list = at.slice(0, -1).join("/");
      const end = ends.get(list);
      if (end !== undefined)
        yield { path: at, message: `step "${compiled.id}" can never run: step "${end}" always ends the run` };
      if (problems.length > 0) continue;
      yield* deadStep(compiled, at);
      if (end === undefined && alwaysEnds(step, compiled)) ends.set(list, compiled.id);
    }
  },
};

function* deadStep(step: CompiledStep, path: StepCompilation["at"]): Generator<RunbookProblem> {
  if (constantCondition(step.when) === false)
    yield { path: [...path, "when"], message: `step "${step.id}" can never run: its condition is never true` };
  if (step.kind === "check") yield* deadBranch(step, path);
  if (step.kind === "forEach" && /^\s*\[\s*\]\s*$/u.test(step.list.text))
    yield { path: [...path, "forEach"], message: `the steps of "${step.id}" can never run: the list has no items` };
}

function* deadBranch({ expect, otherwise, showsNo }: CompiledCheck, path: DocumentPath): Generator<RunbookProblem> {
  if (expect !== undefined && constantCondition(expect) !== true) return;
  const why = expect === undefined ? 'there is no "expect"' : '"expect" is always true';
  if (showsNo !== undefined)
    yield { path: [...path, "shows", "no"], on: "key", message: `"no" can never be shown: ${why}` };
  if (otherwise !== undefined)
    yield { path: [...path, "otherwise"], on: "key", message: `"otherwise" can never happen: ${why}` };
}

function alwaysEnds(written: Step, step: CompiledStep): boolean {
  if (step.when !== undefined && constantCondition(step.when) !== true) return false;
  if ("say" in written) return written.finish !== undefined;
  return step.kind === "check" && constantCondition(step.expect) === false && step.otherwise?.finish !== undefined;
}

export const MAX_LOOP_DEPTH = 3;

/** Keeps the number of rounds small enough for people to follow, even if the loops are spread over several runbooks. */
export const loopTooDeep: Rule = {
  name: "loop-too-deep",
  summary: "Loops are nested more than three deep, counting those in included runbooks.",
  *check({ compilations, library }) {
    const depthOf = foldIncludes(library, deepest);
    for (const { step, at, loops } of compilations) {
      const inside = "include" in step ? depthOf(step.include) : 0;
      const depth = loops.length + ("forEach" in step ? 1 : inside);
      if (depth <= MAX_LOOP_DEPTH || ("include" in step ? inside === 0 : !("forEach" in step))) continue;
      const message = `loops may be nested ${MAX_LOOP_DEPTH} deep, and this is ${depth} deep`;
      yield { path: [...at, "include" in step ? "include" : "forEach"], message };
    }
  },
};

function deepest(runbook: Runbook, inner: (id: string) => number): number {
  const depths = ownSteps(runbook).map(({ step, loops }) =>
    "include" in step ? loops.length + inner(step.include) : loops.length + Number("forEach" in step),
  );
  return Math.max(...depths);
}

const MAX_CANCEL_MS = 120_000;

/** Aborting must be quick: `onCancel` only checks and reports, and then the run ends. */
export const onCancelRule: Rule = {
  name: "on-cancel",
  summary: "`onCancel` takes longer than two minutes, or uses `finish` although the run always ends as aborted.",
  *check({ runbook: { onCancel } }) {
    if (onCancel === undefined) return;
    if (onCancel.timeout > MAX_CANCEL_MS)
      yield {
        path: ["onCancel", "timeout"],
        message: `"onCancel" may take at most ${formatDuration(MAX_CANCEL_MS)}, because the person who aborts is waiting`,
      };
    for (const [index, step] of onCancel.steps.entries()) {
      if ("do" in step) continue;
      const [finish, at] = "check" in step ? [step.otherwise?.finish, ["otherwise"]] : [step.finish, []];
      if (finish !== undefined)
        yield {
          path: ["onCancel", "steps", index, ...at, "finish"],
          message: `this run always ends as "aborted"; remove "finish: ${finish}"`,
        };
    }
  },
};
