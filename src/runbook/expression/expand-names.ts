import type { ASTNode } from "@marcbachmann/cel-js";
import { CLOCK, CLOCK_FUNCTIONS } from "./built-ins.ts";
import { COMMAND_FUNCTIONS, COMMANDS } from "./server-commands.ts";
import { parseTree, readChain, references, visitTree, type Visit } from "./syntax-tree.ts";

/** A runbook's `names`: each stands for its expression, wherever it is used. */
export type Names = Readonly<Record<string, string>>;

/** A position in the expression as it was written. `name` is set if the position is a use of that name. */
export type Origin = { readonly offset: number; readonly name?: string };

/** An expression in which every name is replaced. */
export type Expansion = {
  readonly text: string;
  /** Maps a 0-based position in `text` back. */
  readonly origin: (offset: number) => Origin;
  /** Set if a name cannot be replaced. */
  readonly problem?: Origin & { readonly message: string };
};

/** Names that use each other several times would otherwise grow without bound. */
export const MAX_EXPANDED = 4000;

const TOO_LARGE = "with the names that it uses it is too large; split it over several steps";

type Edit = { readonly start: number; readonly end: number; readonly text: string; readonly name?: string };

/** Also passes the clock and the commands to their functions. A text that does not parse is returned as it is. */
export function expandNames(text: string, names: Names, within: readonly string[] = []): Expansion {
  const edits: Edit[] = [];
  let length = text.length;
  for (const visit of candidatesIn(text, names)) {
    const edit = editAt(visit, names, within);
    if (edit === undefined) continue;
    length += "text" in edit ? edit.text.length : 0;
    if ("text" in edit && length <= MAX_EXPANDED) edits.push(edit);
    else {
      const message = "text" in edit ? TOO_LARGE : edit.message;
      const position = { offset: visit.node.start, ...(edit.name !== undefined && { name: edit.name }) };
      return { text, origin: (offset) => ({ offset }), problem: { ...position, message } };
    }
  }
  return applyEdits(
    text,
    edits.toSorted((left, right) => left.start - right.start),
  );
}

/** Parsing costs as much as compiling, so it is skipped for a text without any such identifier. */
function candidatesIn(text: string, names: Names): readonly Visit[] {
  const identifiers = text.match(/(?<![\w.])[a-z]\w*/gu) ?? [];
  const tree =
    identifiers.some((identifier) => Object.hasOwn(names, identifier) || hiddenOf(identifier) !== undefined) &&
    parseTree(text);
  return tree === false || tree === undefined ? [] : visitTree(tree);
}

type Refusal = { readonly name: string; readonly message: string };

function editAt({ node, bound }: Visit, names: Names, within: readonly string[]): Edit | Refusal | undefined {
  if (node.op === "call") return hiddenArgument(node);
  if (node.op !== "id" || bound.has(node.args) || !Object.hasOwn(names, node.args)) return undefined;
  const name = node.args;
  if (within.includes(name)) return { name, message: `it stands for itself: ${[...within, name].join(" → ")}` };
  const written = (names[name] ?? "").trim();
  const inner = expandNames(written, names, [...within, name]);
  if (inner.problem !== undefined) return { name, message: inner.problem.message };
  const tree = parseTree(inner.text);
  if (tree === undefined) return { name, message: whyUnparsed(written) };
  const hidden = bound.size > 0 && references(inner.text).find(({ path: [root = ""] }) => bound.has(root))?.path[0];
  if (typeof hidden === "string") return { name, message: `it reads "${hidden}", which has another meaning here` };
  // `has()` takes only a plain path, so a path gets no brackets. A comment would swallow the bracket on its line.
  const text = readChain(tree) === undefined || inner.text.includes("//") ? `(${inner.text}\n)` : inner.text;
  return { start: node.start, end: node.start + name.length, text, name };
}

function whyUnparsed(written: string): string {
  if (parseTree(written) !== undefined) return TOO_LARGE;
  return written.includes("${") ? "write its expression without ${…}" : "it is no valid expression";
}

function hiddenOf(called: string): string | undefined {
  if (COMMAND_FUNCTIONS.has(called)) return COMMANDS;
  return CLOCK_FUNCTIONS.has(called) ? CLOCK : undefined;
}

function hiddenArgument(node: Extract<ASTNode, { op: "call" }>): Edit | undefined {
  const [name, [first]] = node.args;
  if (hiddenOf(name) === undefined || first === undefined) return undefined;
  const start = node.input.indexOf("(", node.start) + 1;
  return { start, end: start, text: `${hiddenOf(name)}, ` };
}

function applyEdits(source: string, edits: readonly Edit[]): Expansion {
  let text = "";
  let at = 0;
  const positioned = edits.map((edit) => {
    text += source.slice(at, edit.start);
    const from = text.length;
    text += edit.text;
    at = edit.end;
    return { ...edit, from, to: text.length };
  });
  const origin = (offset: number): Origin => {
    const edit = positioned.findLast(({ from }) => from <= offset);
    if (edit === undefined) return { offset };
    if (offset >= edit.to) return { offset: edit.end + offset - edit.to };
    return { offset: edit.start, ...(edit.name !== undefined && { name: edit.name }) };
  };
  return { text: text + source.slice(at), origin };
}

/** The names that these expressions use, directly or through other names. */
export function namesUsedBy(expressions: readonly string[], names: Names): ReadonlySet<string> {
  const used = new Set<string>();
  const add = (text: string): void => {
    for (const { node, bound } of candidatesIn(text, names)) {
      if (node.op !== "id" || bound.has(node.args) || !Object.hasOwn(names, node.args) || used.has(node.args)) continue;
      used.add(node.args);
      add(names[node.args] ?? "");
    }
  };
  for (const text of expressions) add(text);
  return used;
}
