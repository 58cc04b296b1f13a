import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Document,
  type LineCounter,
  type Node,
  type Pair,
  type Scalar,
} from "yaml";

/** A position in a file, both 1-based. */
export type SourcePosition = { readonly line: number; readonly column: number };

/** A path into a document: keys of maps and indexes of lists. */
export type DocumentPath = readonly PropertyKey[];

/** Which part to point at: the key, the value (default), or a character of the value's text (0-based). */
type PositionTarget = { readonly on?: "key" | "value"; readonly offset?: number | undefined };

/** Finds the position of a path in its file. For a path that does not exist it gives the nearest enclosing value. */
export type Positions = { readonly at: (path: DocumentPath, pointAt?: PositionTarget) => SourcePosition };

export type LocatedDocument = {
  readonly document: Document.Parsed;
  readonly lines: LineCounter;
  readonly text: string;
};

export function createPositions(located: LocatedDocument): Positions {
  const { document, lines, text } = located;
  return {
    at(path, { on = "value", offset } = {}) {
      const { key, node } = descend(document, path);
      const target = on === "key" ? (key ?? node) : (startOf(node) ?? key ?? node);
      const shift = offset === undefined || !isScalar(node) ? undefined : offsetInSource(node, text, offset);
      return positionAt(lines, shift ?? startOffset(target));
    },
  };
}

/** Finds the position of a character of the file (0-based). */
export function positionAt(lines: LineCounter, offset: number): SourcePosition {
  const { line, col } = lines.linePos(offset);
  return { line: Math.max(1, line), column: Math.max(1, col) };
}

type FoundNode = { readonly key: Node | undefined; readonly node: Node | null | undefined };

function descend(document: Document.Parsed, path: DocumentPath): FoundNode {
  let found: FoundNode = { key: undefined, node: document.contents };
  for (const step of path) {
    const next = child(document, found.node, step);
    if (next === undefined) return found;
    found = next;
  }
  return found;
}

function child(document: Document.Parsed, parent: Node | null | undefined, step: PropertyKey): FoundNode | undefined {
  const node = isAlias(parent) ? parent.resolve(document) : parent;
  if (isSeq(node)) {
    const item = node.items[Number(step)];
    return item === undefined ? undefined : { key: undefined, node: item as Node };
  }
  if (!isMap(node)) return undefined;
  const pair = node.items.find(({ key }) => String(isScalar(key) ? key.value : key) === String(step)) as
    Pair<Node, Node | null> | undefined;
  return pair === undefined ? undefined : { key: pair.key, node: pair.value };
}

/** An empty value has no useful position; the caller then points at its key. */
function startOf(node: Node | null | undefined): Node | undefined {
  if (node === null || node === undefined) return undefined;
  return isScalar(node) && node.value === null && node.source === "" ? undefined : node;
}

function startOffset(node: Node | null | undefined): number {
  return node?.range?.[0] ?? 0;
}

/**
 * Finds where in the file a character of a scalar's text stands, both 0-based; undefined when escapes or folding hide
 * it.
 */
function offsetInSource(scalar: Scalar, text: string, offset: number): number | undefined {
  const start = scalar.range?.[0];
  if (start === undefined || typeof scalar.value !== "string") return undefined;
  if (scalar.type === "BLOCK_LITERAL") return offsetInBlock(scalar.value, text, start, offset);
  const opening = scalar.type === "QUOTE_SINGLE" || scalar.type === "QUOTE_DOUBLE" ? 1 : 0;
  const from = start + opening;
  return text.startsWith(scalar.value, from) ? from + offset : undefined;
}

function offsetInBlock(value: string, text: string, start: number, offset: number): number | undefined {
  const before = value.slice(0, offset).split("\n");
  let lineStart = start;
  for (let line = 0; line < before.length; line++) {
    const newline = text.indexOf("\n", lineStart);
    if (newline === -1) return undefined;
    lineStart = newline + 1;
  }
  const wanted = value.split("\n")[before.length - 1] ?? "";
  const end = text.indexOf("\n", lineStart);
  const line = text.slice(lineStart, end === -1 ? text.length : end);
  const indent = line.indexOf(wanted);
  return indent === -1 || line.slice(0, indent).trim() !== ""
    ? undefined
    : lineStart + indent + (before.at(-1)?.length ?? 0);
}
