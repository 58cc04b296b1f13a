import type { DocumentPath } from "../../lib/document/positions.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { StepCompilation } from "../compile-step.ts";
import { inputDefault, readInputValue, type ValueSpec } from "../input-value.ts";
import { compilePattern } from "../pattern.ts";
import type { Runbook } from "../schema.ts";
import { locatedTemplates } from "../text.ts";
import type { Rule } from "./rule.ts";

export const missingInputCluster: Rule = {
  name: "missing-input-cluster",
  summary: "A runbook needs exactly one input of type `cluster`: the target of its runs.",
  *check({ runbook: { inputs } }) {
    const [first, ...others] = Object.keys(inputs).filter((name) => inputs[name]?.type === "cluster");
    if (first === undefined)
      yield { path: ["inputs"], on: "key", message: 'no input has the type cluster; add "cluster: { type: cluster }"' };
    for (const name of others)
      yield { path: ["inputs", name], on: "key", message: `"${first}" is the cluster already; a run has one target` };
  },
};

export const duplicateOption: Rule = {
  name: "duplicate-option",
  summary: "An enum lists the same option twice.",
  *check({ runbook, compilations }) {
    for (const { spec, path } of valueSpecs(runbook, compilations)) {
      if (spec.type !== "enum") continue;
      for (const [index, option] of spec.options.entries())
        if (spec.options.indexOf(option) < index)
          yield { path: [...path, "options", index], message: `the option "${option}" is there already` };
    }
  },
};

export const inputDefaultRule: Rule = {
  name: "input-default",
  summary: "The default of an input or an answer is not one of its options, or not within its bounds.",
  *check({ runbook, compilations }) {
    for (const { spec, path } of valueSpecs(runbook, compilations)) {
      const value = inputDefault(spec);
      // invalid-pattern checks the default of a text with a pattern.
      if (value === undefined || (spec.type === "string" && spec.pattern !== undefined)) continue;
      const reading = readInputValue(spec, value);
      if (!reading.ok) yield { path: [...path, "default"], message: `the default ${reading.why}` };
    }
  },
};

export const inputRange: Rule = {
  name: "input-range",
  summary: "The `min` of an input or an answer is greater than its `max`.",
  *check({ runbook, compilations }) {
    for (const { spec, path } of valueSpecs(runbook, compilations)) {
      if (spec.type !== "int" && spec.type !== "duration") continue;
      const { min, max } = spec;
      if (min === undefined || max === undefined || min <= max) continue;
      const write = spec.type === "int" ? String : formatDuration;
      yield {
        path: [...path, "min"],
        message: `no value is possible: "min" is ${write(min)}, and "max" is ${write(max)}`,
      };
    }
  },
};

export const invalidPattern: Rule = {
  name: "invalid-pattern",
  summary:
    "The pattern of an input or an answer is not a regular expression, looks around or refers back, or does not match its own default.",
  *check({ runbook, compilations }) {
    for (const { spec, path } of valueSpecs(runbook, compilations)) {
      const message = patternProblem(spec);
      if (message !== undefined) yield { path: [...path, "pattern"], message };
    }
  },
};

function patternProblem(spec: ValueSpec): string | undefined {
  if (spec.type !== "string" || spec.pattern === undefined) return undefined;
  const compiled = compilePattern(spec.pattern, "whole");
  if (typeof compiled === "string") return compiled;
  return spec.default === undefined || readInputValue(spec, spec.default).ok
    ? undefined
    : "the default does not match the pattern";
}

/** An input or an answer, with its position in the file. */
type PositionedSpec = {
  readonly spec: ValueSpec;
  readonly path: DocumentPath;
  /** The texts that say what is asked for: the name, the description, the question. */
  readonly asks: readonly { readonly path: DocumentPath; readonly on: "key" | "value"; readonly text: string }[];
};

/** Lists the inputs of a runbook and the answers of its `ask` steps. */
export function valueSpecs({ inputs }: Runbook, compilations: readonly StepCompilation[]): readonly PositionedSpec[] {
  return [
    ...Object.entries(inputs).map(([name, spec]): PositionedSpec => {
      const path = ["inputs", name];
      const described = { path: [...path, "description"], on: "value", text: spec.description ?? "" } as const;
      return { spec, path, asks: [{ path, on: "key", text: name }, described] };
    }),
    ...compilations.flatMap(({ step, at }): PositionedSpec[] => {
      if (!("ask" in step)) return [];
      const asks = [
        { path: [...at, "id"], on: "value", text: step.id },
        ...locatedTemplates(step.ask).map(
          (each) => ({ path: [...at, "ask", ...each.at], on: "value", text: each.template }) as const,
        ),
      ] as const;
      return [{ spec: step.answer, path: [...at, "answer"], asks }];
    }),
  ];
}
