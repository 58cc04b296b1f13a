import { parseLines, type LineReceiver } from "./parse-lines.ts";
import { belongsTo, type Declaration, type PageFamily } from "./text-format.ts";

/**
 * Consecutive samples of one family, as checked lines. A long family takes several blocks, all with the same `family`
 * object.
 */
export type Block = { readonly family: PageFamily; lines: string };

type Drop = (reason: "invalid" | "out-of-order") => void;

/**
 * Reads a node's page as it arrives and yields the blocks of each chunk. Vault's pages are sorted by family name
 * (client_golang sorts them). A family that comes too late is dropped, because its place on the merged page is gone.
 */
export async function* readBlocks(body: AsyncIterable<Uint8Array>, drop: Drop): AsyncGenerator<Block[]> {
  let declared = NO_FAMILY;
  let current = NO_FAMILY;
  let blocks: Block[] = [];
  const receiver: LineReceiver = {
    declaration: (declaration) => (declared = declare(declared, declaration)),
    sample: (name, line) => {
      const family = familyOf(name, declared, current);
      if (family === undefined) return drop("out-of-order");
      if (family.type === "histogram" && name === family.name) return drop("invalid");
      const last = blocks.at(-1);
      if (last?.family === family) last.lines += line;
      else blocks.push({ family, lines: line });
      current = family;
    },
    family: (family, lines) => {
      declared = family;
      // Out of order, some of its samples may still belong to the current family.
      if (family.name <= current.name) return parseLines(lines, receiver);
      blocks.push({ family, lines });
      current = family;
    },
    invalid: () => drop("invalid"),
  };
  for await (const text of wholeLines(body, receiver.invalid)) {
    blocks = [];
    parseLines(text, receiver);
    if (blocks.length > 0) yield blocks;
  }
}

const NO_FAMILY: PageFamily = { name: "", type: "untyped", help: undefined };

function declare(before: PageFamily, { name, type, help }: Declaration): PageFamily {
  const known = before.name === name ? before : NO_FAMILY;
  return type === undefined ? { name, type: known.type, help } : { name, type, help: help ?? known.help };
}

/**
 * Undefined if the sample's family sorts before the current one. A family that is declared twice keeps its first type.
 */
function familyOf(name: string, declared: PageFamily, current: PageFamily): PageFamily | undefined {
  const isDeclared = belongsTo(declared, name);
  if (isDeclared && declared === current) return current;
  if (isDeclared && declared.name > current.name) return declared;
  if (belongsTo(current, name)) return current;
  return !isDeclared && name > current.name ? { name, type: "untyped", help: undefined } : undefined;
}

/** A longer line is dropped, which limits how much of a page is held. */
const MAX_LINE_BYTES = 64 * 1024;

/** Limits how much of a page is parsed at a time: the garbage collector pays for each object that is alive. */
const CHUNK_BYTES = 16 * 1024;

const LINE_FEED = 0x0a;

/** Yields the complete lines of each chunk, as latin1. Text after the last line feed was cut off and is dropped. */
export async function* wholeLines(body: AsyncIterable<Uint8Array>, tooLong: () => void): AsyncGenerator<string> {
  let rest = "";
  let skipping = false;
  for await (const piece of inPieces(body)) {
    const end = piece.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      const start = skipping ? piece.indexOf(LINE_FEED) + 1 : 0;
      if (start < end) yield (skipping ? "" : rest) + piece.toString("latin1", start, end);
      rest = "";
      skipping = false;
    }
    rest += piece.toString("latin1", end);
    if (rest.length <= MAX_LINE_BYTES) continue;
    if (!skipping) tooLong();
    skipping = true;
    rest = "";
  }
}

async function* inPieces(body: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  for await (const chunk of body) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
  }
}
