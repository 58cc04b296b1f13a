import { isChoice, type Piece } from "./pieces.ts";

/**
 * Cuts a text into sentences: wherever a sentence or a line ends, whichever branches are taken. A list item and a block
 * of code stay whole, because each would end its line if it stood alone.
 */
export function cutIntoSentences(text: readonly Piece[]): readonly (readonly Piece[])[] {
  const pieces = text.flatMap((piece): readonly Piece[] =>
    typeof piece === "string" ? piece.split(MAY_END) : [piece],
  );
  const sentences: Piece[][] = [];
  let behind: readonly Behind[] = [{ line: "", inBlock: false }];
  for (const [index, piece] of pieces.entries()) {
    const ahead = beginningsOf(pieces.slice(index));
    if (index === 0 || behind.every((each) => ahead.every((next) => endsHere(each, next)))) sentences.push([]);
    sentences.at(-1)?.push(piece);
    behind = readOn(behind, piece);
  }
  return sentences;
}

const STOP = String.raw`[.!?。][*_)"'\x60]{0,3}`;
const MAY_END = new RegExp(String.raw`(?<=${STOP} {1,9}|\n)(?=\S)`, "u");
const ENDS_SENTENCE = new RegExp(`${STOP} *$`, "u");
const FENCE = "```";

/** Whether a text begins like a list item or a block of code. */
export function standsAlone(text: string): boolean {
  return /^\s*(?:[-*•] |\d+[.)](?: |$)|```)/u.test(text);
}

/** What has been read on one way through the branches. `line` begins with its line break, if it has one. */
type Behind = { readonly line: string; readonly inBlock: boolean };

function endsHere({ line, inBlock }: Behind, next: string): boolean {
  if (inBlock) return false;
  if (line === "\n" || /^ *$/u.test(line)) return true;
  // An indented line continues a list item, and a line break would be lost at the beginning of a sentence.
  if (standsAlone(line) || line.startsWith("\n ") || standsAlone(next) || /^ *\n/u.test(next)) return false;
  return ENDS_SENTENCE.test(line) && (line.endsWith(" ") || next === "" || next.startsWith(" "));
}

/** Only this many characters at each end of a line matter. Dropping the others keeps the number of ways small. */
const EDGE = 8;
/** Stands for a value, of which nothing is known. */
const VALUE = "x";

function readOn(behind: readonly Behind[], piece: Piece): readonly Behind[] {
  const after = isChoice(piece)
    ? [piece.yes, piece.no].flatMap((branch) => branch.reduce(readOn, behind))
    : behind.map((each) => scanText(each, typeof piece === "string" ? piece : VALUE));
  return [...new Map(after.map((each) => [`${each.inBlock}${each.line}`, each])).values()];
}

function scanText(behind: Behind, text: string): Behind {
  const all = behind.line + text;
  const line = all.slice(Math.max(0, all.lastIndexOf("\n")));
  const togglesBlock = text.split(FENCE).length % 2 === 0;
  return {
    line: line.length > 2 * EDGE ? line.slice(0, EDGE) + line.slice(-EDGE) : line,
    inBlock: behind.inBlock !== togglesBlock,
  };
}

/** The first characters of every way through the pieces. */
function beginningsOf(pieces: readonly Piece[], before: readonly string[] = [""]): readonly string[] {
  let beginnings = before;
  for (const piece of pieces) {
    if (beginnings.every(isDecisive)) break;
    const longer = isChoice(piece)
      ? [...beginningsOf(piece.yes, beginnings), ...beginningsOf(piece.no, beginnings)]
      : beginnings.map((each) => (isDecisive(each) ? each : each + (typeof piece === "string" ? piece : VALUE)));
    beginnings = [...new Set(longer.map((each) => each.slice(0, EDGE)))];
  }
  return beginnings;
}

function isDecisive(beginning: string): boolean {
  return beginning.length >= EDGE || /[\p{L}\n]/u.test(beginning);
}
