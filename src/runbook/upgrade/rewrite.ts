import { Document, isScalar, Scalar, visit } from "yaml";
import type { Item } from "./sentences.ts";
import type { WrittenText } from "./texts.ts";

type NewText = string | readonly Item[];

/** The replacement for a string. The items for a command replace it in the list of commands. */
export type Replacement = NewText | Readonly<Record<string, NewText>>;

export type Change = { readonly text: WrittenText; readonly to: Replacement };

/** Makes the changes, and leaves every other character of the file as it is. */
export function rewrite(source: string, changes: readonly Change[]): string {
  const edits = changes.map((change) => (change.text.inFlow ? inFlow(change) : inBlock(source, change)));
  return edits
    .toSorted((left, right) => right.start - left.start)
    .reduce((edited, { start, end, text }) => edited.slice(0, start) + text + edited.slice(end), source);
}

type Edit = { readonly start: number; readonly end: number; readonly text: string };

/** Between brackets, the new text stays on the line of the old one. */
function inFlow({ text: { scalar, key }, to }: Change): Edit {
  const [start = 0, end = 0] = scalar.range ?? [];
  const written = new Document([to].flat(key === undefined ? 1 : 0), { flow: true });
  visit(written, {
    Scalar(role, node) {
      if (role !== "key") node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const list = written.toString({ lineWidth: 0, doubleQuotedAsJSON: true, collectionStyle: "flow" });
  return { start, end, text: list.trim().slice(1, -1).trim() };
}

const WIDTH = 120;

/** Replaces from the key, or from the dash of an item, to the end of the text's last line. */
function inBlock(source: string, { text: { scalar, key }, to }: Change): Edit {
  const [valueStart = 0, valueEnd = 0] = scalar.range ?? [];
  const start = key?.range?.[0] ?? dashBefore(source, valueStart);
  const indent = start - (source.lastIndexOf("\n", start) + 1);
  const end = endOfLine(source, source.slice(0, valueEnd).trimEnd().length);
  // A comment that follows with a deeper indentation would become part of a text written with `|` or `>-`.
  const mayUseBlocks = !new RegExp(String.raw`^\s*\n {${indent + 1},}#`, "u").test(source.slice(end));
  const value = key === undefined ? [to].flat() : { [String(key.value)]: to };
  const [first, ...rest] = linesOf(value, WIDTH - indent, mayUseBlocks);
  const isBlock = scalar.type === Scalar.BLOCK_FOLDED || scalar.type === Scalar.BLOCK_LITERAL;
  const behind = isBlock ? source.slice(valueStart, endOfLine(source, valueStart)) : source.slice(valueEnd, end);
  const comments = `${source.slice(start, valueStart)}\n${behind}`.match(/#.*/gu) ?? [];
  const lines = [...comments.slice(0, -1), [first, ...comments.slice(-1)].join(" "), ...rest];
  const indented = lines.map((line, index) => (index === 0 || line === "" ? line : " ".repeat(indent) + line));
  return { start, end, text: indented.join(lineBreakAt(source, start)) };
}

/** That of the line, or that of the line above if the file ends without one. */
function lineBreakAt(source: string, at: number): string {
  const next = source.indexOf("\n", at);
  return source[(next === -1 ? source.lastIndexOf("\n") : next) - 1] === "\r" ? "\r\n" : "\n";
}

function dashBefore(source: string, item: number): number {
  const dashes = [...source.slice(0, item).matchAll(/(?<=^ *)-(?=\s)/gmu)];
  return dashes.at(-1)?.index ?? item;
}

function endOfLine(source: string, from: number): number {
  const length = source.slice(from).search(/\r?\n/u);
  return length === -1 ? source.length : from + length;
}

/** Several lines are written with `|`, and a long line with `>-`. A command is never folded, for people copy it. */
function linesOf(value: unknown, width: number, mayUseBlocks: boolean): readonly string[] {
  const document = new Document(value);
  const isCommand = Array.isArray(value);
  visit(document, {
    Scalar(role, node, parents) {
      if (role === "key" || !isScalar<string>(node)) return;
      const room = width - parents.length - "elseWhen: ".length;
      if (node.value.includes("\n")) node.type = Scalar.BLOCK_LITERAL;
      else if (node.value.length > room && !isCommand) node.type = Scalar.BLOCK_FOLDED;
      // An indentation indicator or a tab would not survive the move into the file.
      if (/^\s|\t/u.test(node.value) || (!mayUseBlocks && node.type !== undefined)) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const text = document.toString({ lineWidth: isCommand ? 0 : width, doubleQuotedAsJSON: true });
  return text.replace(/\n$/u, "").split("\n");
}
