import type { StepCompilation } from "../compile-step.ts";
import { CLOCK } from "../expression/built-ins.ts";
import { namesUsedBy } from "../expression/expand-names.ts";
import { RESERVED_NAMES, TYPE_NAMES } from "../expression/types.ts";
import type { Rule } from "./rule.ts";

export const duplicateStepId: Rule = {
  name: "duplicate-step-id",
  summary: "Two steps have the same id, so their results cannot be told apart.",
  *check({ compilations }) {
    const seen = new Map<string, StepCompilation>();
    for (const compilation of compilations) {
      const { id } = compilation.step;
      const first = seen.get(id);
      if (first === undefined) seen.set(id, compilation);
      else yield { path: [...compilation.at, "id"], message: `${nameOf(first)} has the id "${id}" already` };
    }
  },
};

function nameOf({ at, loops }: StepCompilation): string {
  const inLoop = loops.at(-1) === undefined ? "" : ` of "${loops.at(-1)?.id}"`;
  return `step ${Number(at.at(-1)) + 1}${inLoop}`;
}

export const reservedName: Rule = {
  name: "reserved-name",
  summary: "A step, an input, the item of a loop or a given value has a name that is reserved in expressions.",
  *check({ runbook, compilations }) {
    for (const name of Object.keys(runbook.inputs))
      if (RESERVED_NAMES.has(name)) yield { path: ["inputs", name], on: "key", message: reserved(name) };
    for (const name of Object.keys(runbook.gives ?? {}))
      if (RESERVED_NAMES.has(name) || name === "result")
        yield { path: ["gives", name], on: "key", message: reserved(name) };
    for (const { step, at } of compilations) {
      if (RESERVED_NAMES.has(step.id)) yield { path: [...at, "id"], message: reserved(step.id) };
      if ("forEach" in step && (RESERVED_NAMES.has(step.as) || TYPE_NAMES.has(step.as)))
        yield { path: [...at, "as"], message: reserved(step.as) };
    }
  },
};

function reserved(name: string): string {
  return `"${name}" is reserved in expressions; choose another name`;
}

const TAKEN: readonly string[] = ["inputs", "steps", "result"];

export const loopName: Rule = {
  name: "loop-name",
  summary: "The item of a loop hides `inputs`, `steps`, `result` or the item of a loop around it.",
  *check({ compilations }) {
    for (const { step, at, loops } of compilations) {
      if (!("forEach" in step)) continue;
      const outer = loops.find((loop) => loop.as === step.as);
      if (TAKEN.includes(step.as))
        yield {
          path: [...at, "as"],
          message: `"${step.as}" already has a meaning in expressions; choose another name`,
        };
      else if (outer !== undefined)
        yield {
          path: [...at, "as"],
          message: `"${step.as}" is the item of the loop "${outer.id}" around this one; choose another name with "as"`,
        };
    }
  },
};

export const nameHides: Rule = {
  name: "name-hides",
  summary: "One of the `names` is reserved, or hides `inputs`, `steps`, `result` or the item of a loop.",
  *check({ runbook, compilations }) {
    const loops = compilations.flatMap(({ step }) => ("forEach" in step ? [step] : []));
    for (const name of Object.keys(runbook.names ?? {})) {
      const position = { path: ["names", name], on: "key" } as const;
      const loop = loops.find(({ as }) => as === name);
      if (RESERVED_NAMES.has(name) || TYPE_NAMES.has(name) || TAKEN.includes(name) || name === CLOCK)
        yield { ...position, message: reserved(name) };
      else if (loop !== undefined)
        yield { ...position, message: `"${name}" is the item of the loop "${loop.id}"; choose another name` };
    }
  },
};

/** A name is checked where it is used, so a mistake in an unused one would go unnoticed. */
export const unusedName: Rule = {
  name: "unused-name",
  summary: "No expression uses one of the `names`.",
  *check({ runbook: { names = {} }, compilations, gives }) {
    const texts = [...compilations, gives].flatMap(({ positions }) => positions.map(({ text }) => text));
    const used = namesUsedBy(texts, names);
    for (const name of Object.keys(names))
      if (!used.has(name))
        yield { path: ["names", name], on: "key", message: `no expression uses "${name}"; remove it` };
  },
};
