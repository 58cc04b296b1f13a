import { parseLines, type LineReceiver, type PageSample } from "./parse-lines.ts";
import { belongsTo, type Declaration, type PageFamily } from "./text-format.ts";

/** Consecutive samples of one family. A long family takes several blocks, all with the same `family` object. */
export type Block = { readonly family: PageFamily; readonly samples: PageSample[] };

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
    sample: (sample) => {
      const family = familyOf(sample.name, declared, current);
      if (family === undefined) return drop("out-of-order");
      if (family.type === "histogram" && sample.name === family.name) return drop("invalid");
      if (family === current && blocks.length > 0) blocks.at(-1)?.samples.push(sample);
      else blocks.push({ family, samples: [sample] });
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

/** Small, so that few objects are alive at a time: the garbage collector pays for each that is. */
const CHUNK_BYTES = 4 * 1024;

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
