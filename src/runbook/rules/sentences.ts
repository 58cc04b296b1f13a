import { constantCondition } from "../compiled.ts";
import type { ListPosition, RunbookProblem } from "../field-compiler.ts";
import { chainsOf, sentencesOf } from "../text.ts";
import type { Rule } from "./rule.ts";

export const sentenceOrder: Rule = {
  name: "sentence-order",
  summary: "An `elseWhen` or an `else` does not stand right below a `when` or an `elseWhen`.",
  *check({ compilations }) {
    for (const { path, list } of compilations.flatMap(({ lists }) => lists))
      for (const [first] of chainsOf(list))
        if (first?.keyword === "elseWhen" || first?.keyword === "else")
          yield {
            path: [...path, first.index, first.keyword],
            on: "key",
            message: `"${first.keyword}" must stand right below a "when" or an "elseWhen", and "else" comes last`,
          };
  },
};

export const unreachableSentence: Rule = {
  name: "unreachable-sentence",
  summary: "The condition of a sentence is always true, is never true, or repeats one above it.",
  *check({ compilations }) {
    for (const { lists, problems } of compilations)
      if (problems.length === 0) for (const list of lists) yield* needlessConditions(list);
  },
};

function* needlessConditions({ path, list, chains }: ListPosition): Generator<RunbookProblem> {
  for (const [number, chain] of chainsOf(list).entries()) {
    const above = new Set<string>();
    for (const [position, { keyword = "", index }] of chain.entries()) {
      const condition = chains[number]?.[position]?.condition;
      if (condition === undefined) continue;
      const at = [...path, index, keyword];
      const constant = constantCondition(condition);
      const written = condition.text.trim();
      if (constant !== undefined)
        yield { path: at, message: `this condition is ${constant ? "always" : "never"} true` };
      else if (above.has(written)) yield { path: at, message: "this is never shown: the same condition appears above" };
      above.add(written);
    }
  }
}

export const causesTable: Rule = {
  name: "causes-table",
  summary: "A row of `causes` may stay empty, or no row can be a likely cause.",
  *check({ compilations }) {
    for (const { step, at } of compilations) {
      if (!("causes" in step)) continue;
      for (const { subject, sentences } of step.causes)
        if (chainsOf(sentences).every((chain) => chain.at(-1)?.condition !== undefined))
          yield {
            path: [...at, "causes", subject],
            on: "key",
            message: `the row "${subject}" says nothing if none of its conditions is true; end it with "else"`,
          };
      if (!step.causes.some(({ sentences }) => sentencesOf(sentences).some(({ isCause }) => isCause)))
        yield { path: [...at, "causes"], on: "key", message: 'no sentence is a "cause", so "none" is always said' };
    }
  },
};

/** A text that was written for the expected result must not be shown for the unexpected one. */
export const showsOutcome: Rule = {
  name: "shows-outcome",
  summary: "A check with `expect` has a list of sentences under `shows` that does not say which outcome it describes.",
  *check({ compilations }) {
    for (const { step, at } of compilations)
      if ("check" in step && step.expect !== undefined && Array.isArray(step.shows))
        yield {
          path: [...at, "shows"],
          on: "key",
          message: 'with "expect", put the sentences under "yes" and "no", or under "both" if they fit either outcome',
        };
  },
};
