import { suggestion } from "../../lib/nearest.ts";
import { splitTemplate } from "../expression/split-template.ts";
import { parseTree, readChain, references, visitTree, type Visit } from "../expression/syntax-tree.ts";
import { inputDefault, readInputValue } from "../input-value.ts";
import type { RunbookProblem } from "../field-compiler.ts";
import type { Runbook, Step } from "../schema.ts";
import type { Input } from "../input-schema.ts";
import { ownSteps } from "../steps.ts";
import { isExplicit, marksOf, type Marks, untilId } from "./marks.ts";
import { bracketed } from "./origins.ts";
import type { Use } from "./written.ts";

type UseContext = {
  readonly use: Use;
  readonly part: Runbook;
  /** The expression that each input stands for. */
  readonly inputs: Map<string, string>;
  /** The id of each `repeat`, by the id of its closing marker. */
  readonly blocks: ReadonlyMap<string, string | undefined>;
  /** The paths of these problems are relative to the `use`. */
  readonly problems: RunbookProblem[];
};

/**
 * Returns a linted part's steps as if they were written in place of the `use`: with their new ids, and with its inputs
 * and names written out. `cluster` is the name of the runbook's cluster input.
 */
export function usePart(
  use: Use,
  part: Runbook,
  cluster: string,
): { readonly steps: readonly (Step & Marks)[]; readonly problems: readonly RunbookProblem[] } {
  const blocks = new Map(ownSteps(part).map(({ step }) => [step.id, marksOf(step).repeat?.block]));
  const using: UseContext = { use, part, blocks, inputs: new Map([["cluster", `inputs.${cluster}`]]), problems: [] };
  const takes = Object.entries(part.inputs).filter(([name]) => name !== "cluster");
  const known = { with: takes.map(([name]) => name), ids: ownSteps(part).map(({ step }) => step.id) };
  for (const key of ["with", "ids"] as const)
    for (const name of Object.keys(use[key] ?? {}).filter((each) => !known[key].includes(each))) {
      const message = `the part "${use.use}" has no ${key === "ids" ? "step" : "input"} "${name}"`;
      using.problems.push({ path: [key, name], on: "key", message: `${message}${suggestion(name, known[key])}` });
    }
  for (const [name, input] of takes) bindInput(name, input, using);
  return { steps: part.steps.map((step) => rewriteStep(step, using)), problems: using.problems };
}

function bindInput(name: string, input: Input, { use, inputs, problems }: UseContext): void {
  const given = Object.hasOwn(use.with, name) ? use.with[name] : undefined;
  if (given === undefined) {
    const value = inputDefault(input);
    if (value !== undefined) inputs.set(name, JSON.stringify(value));
    else problems.push({ path: ["use"], message: `the part "${use.use}" needs "${name}" under "with"` });
    return;
  }
  const path = ["with", name];
  if (typeof given === "string" && given.includes("${")) {
    const expression = expressionOf(given);
    if (parseTree(expression) !== undefined) inputs.set(name, expression);
    else problems.push({ path, message: `"${name}" has a \${…} that is no valid expression` });
    return;
  }
  const reading = readInputValue(input, given);
  if (reading.ok) inputs.set(name, JSON.stringify(reading.value));
  else problems.push({ path, message: `"${name}" ${reading.why}` });
}

function expressionOf(template: string): string {
  const pieces = splitTemplate(template);
  const terms = pieces.map((piece) => {
    if (piece.kind === "text") return JSON.stringify(piece.text);
    if (piece.kind === "open") return "";
    return pieces.length === 1 ? piece.text.trim() : `string${bracketed(piece.text)}`;
  });
  return terms.join(" + ");
}

function newId(id: string, using: UseContext): string {
  const { ids = {}, prefix = "" } = using.use;
  const block = using.blocks.get(id);
  if (block !== undefined) return untilId(newId(block, using));
  return (Object.hasOwn(ids, id) ? ids[id] : undefined) ?? `${prefix}${id}`;
}

function rewriteStep(step: Step, using: UseContext): Step & Marks {
  const { stops } = marksOf(step);
  return {
    ...(rewriteValue(step, "", using) as Step),
    id: newId(step.id, using),
    part: using.use.use,
    ...(isExplicit(using.part, step) && { explicit: true }),
    ...(stops && { stops: { ...stops, steps: stops.steps.map((id) => newId(id, using)) } }),
    ...("forEach" in step && { steps: step.steps.map((inner) => rewriteStep(inner, using)) }),
  };
}

/** The keys of steps that hold a bare expression. Any other text has its expressions in `${…}`. */
export const EXPRESSIONS: ReadonlySet<string> = new Set([
  "when",
  "elseWhen",
  "expect",
  "until",
  "forEach",
  "outage",
  "typed",
  "textFirst",
  "secrets",
]);

/** In these maps the author chooses the keys. Their values are rewritten like those of the given key. */
const VALUE_KEYS: ReadonlyMap<string, string> = new Map([
  ["with", ""],
  ["labels", ""],
  ["instead", ""],
  ["remember", "until"],
]);

function rewriteValue(value: unknown, key: string, using: UseContext): unknown {
  if (key === "block") return newId(String(value), using);
  if (typeof value === "string") return (EXPRESSIONS.has(key) ? rewriteExpression : rewriteTemplate)(value, using);
  if (typeof value !== "object" || value === null || key === "steps") return value;
  if (Array.isArray(value)) return value.map((item: unknown) => rewriteValue(item, "", using));
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, rewriteValue(inner, VALUE_KEYS.get(key) ?? name, using)]),
  );
}

type Edit = { readonly start: number; readonly end: number; readonly text: string };

function applyEdits(source: string, edits: readonly Edit[]): string {
  return edits
    .toSorted((left, right) => right.start - left.start)
    .reduce((whole, { start, end, text }) => whole.slice(0, start) + text + whole.slice(end), source);
}

function rewriteTemplate(template: string, using: UseContext): string {
  const edits = splitTemplate(template).flatMap((piece) =>
    piece.kind === "expression"
      ? [{ start: piece.offset, end: piece.offset + piece.text.length, text: rewriteExpression(piece.text, using) }]
      : [],
  );
  return applyEdits(template, edits);
}

function rewriteExpression(expression: string, using: UseContext): string {
  const tree = parseTree(expression);
  const edits = (tree === undefined ? [] : visitTree(tree)).flatMap(({ node, bound }) => {
    const chain = readChain(node) ?? [];
    const text = bound.has(chain[0] ?? "") ? undefined : replacementOf(node, chain, using);
    if (text === undefined) return [];
    const hidden = references(text).find(({ path: [root = ""] }) => bound.has(root))?.path[0];
    if (hidden !== undefined)
      using.problems.push({ path: ["with"], message: `"${hidden}" has another meaning in the part; rename yours` });
    return [{ start: node.start, end: node.end, text }];
  });
  return applyEdits(expression, edits);
}

function replacementOf(
  node: Visit["node"],
  [root = "", key, ...rest]: readonly string[],
  using: UseContext,
): string | undefined {
  const { names = {} } = using.part;
  if (key === undefined)
    return Object.hasOwn(names, root) ? asOperand(rewriteExpression((names[root] ?? "").trim(), using)) : undefined;
  if (rest.length > 0) return undefined;
  if (root === "steps") return `steps${node.op.includes("?") ? ".?" : "."}${newId(key, using)}`;
  const given = root === "inputs" ? using.inputs.get(key) : undefined;
  return given === undefined ? undefined : asOperand(given);
}

/** `has()` takes only a plain path, so a path gets no brackets. */
function asOperand(expression: string): string {
  return /^[\w.?]+$/u.test(expression) ? expression : bracketed(expression);
}
