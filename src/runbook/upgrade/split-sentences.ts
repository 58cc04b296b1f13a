import { isChoice, type Piece } from "./pieces.ts";

/**
 * Splits a text into sentences: wherever a sentence or a line ends, whichever branches are taken. A list item and a
 * block of code stay intact, because each would end its line if it stood alone.
 */
export function splitIntoSentences(text: readonly Piece[]): readonly (readonly Piece[])[] {
  const pieces = text.flatMap((piece): readonly Piece[] =>
    typeof piece === "string" ? piece.split(MAY_END) : [piece],
  );
  const sentences: Piece[][] = [];
  let state: readonly ScanState[] = [{ line: "", inBlock: false }];
  for (const [index, piece] of pieces.entries()) {
    const ahead = beginningsOf(pieces.slice(index));
    if (index === 0 || state.every((each) => ahead.every((next) => endsHere(each, next)))) sentences.push([]);
    sentences.at(-1)?.push(piece);
    state = readOn(state, piece);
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

/** The text scanned so far on one path through the branches. `line` begins with its line break, if it has one. */
type ScanState = { readonly line: string; readonly inBlock: boolean };

function endsHere({ line, inBlock }: ScanState, next: string): boolean {
  if (inBlock) return false;
  if (line === "\n" || /^ *$/u.test(line)) return true;
  // An indented line continues a list item, and a line break would be lost at the beginning of a sentence.
  if (standsAlone(line) || line.startsWith("\n ") || standsAlone(next) || /^ *\n/u.test(next)) return false;
  return ENDS_SENTENCE.test(line) && (line.endsWith(" ") || next === "" || next.startsWith(" "));
}

/** Only this many characters at each end of a line matter. Dropping the others keeps the number of paths small. */
const EDGE = 8;
/** Stands for a value, of which nothing is known. */
const VALUE = "x";

function readOn(state: readonly ScanState[], piece: Piece): readonly ScanState[] {
  const after = isChoice(piece)
    ? [piece.yes, piece.no].flatMap((branch) => branch.reduce(readOn, state))
    : state.map((each) => scanText(each, typeof piece === "string" ? piece : VALUE));
  return [...new Map(after.map((each) => [`${each.inBlock}${each.line}`, each])).values()];
}

function scanText(state: ScanState, text: string): ScanState {
  const all = state.line + text;
  const line = all.slice(Math.max(0, all.lastIndexOf("\n")));
  const togglesBlock = text.split(FENCE).length % 2 === 0;
  return {
    line: line.length > 2 * EDGE ? line.slice(0, EDGE) + line.slice(-EDGE) : line,
    inBlock: state.inBlock !== togglesBlock,
  };
}

/** The first characters of every path through the pieces. */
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
