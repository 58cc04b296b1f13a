/**
 * Finds key shares and other random text in a path, even across slashes. In a path, a share has no fixed format: Vault
 * merges and trims its slashes, lowercases it in a policy's name, and inserts hyphens in a display name. So each pair
 * of characters gets a score, which says roughly how much likelier the pair is in base64 than in a name, in bits. The
 * running time is linear.
 */
import { spanOf, type Span } from "./find-credentials.ts";

/** The letters that usually follow each letter, from a to z: 41 % of all pairs, and 97 % of those in technical English. */
const FOLLOWERS =
  "bcdfgiklmnprstuvwy aeijlorsuy acehiklorstuy adeilorsu abcdefgilmnopqrstvwxy aefilorstuy aeghilnorsu aeiortu abcdefglmnoprstvxz es eisu abdeilostuy abeimopsu abcdefgiklnopstuvy abcdfgiklmnoprstuvw aehiloprstu u acdefgiklmnoprstuvy acehiklopstuwy acdehiloprstuwy abcdefgilmnprst aeio aehinors ceipt nps e".split(
    " ",
  );

function scoreOfPair(pair: string): number {
  if (pair.includes("+")) return 2;
  if (/\d\d/u.test(pair)) return -1.2;
  if (/\d|[a-z][A-Z]/u.test(pair)) return 2.5;
  const lower = pair.toLowerCase();
  const isUsual = FOLLOWERS[lower.charCodeAt(0) - 97]?.includes(lower.charAt(1)) === true;
  return isUsual ? -1.7 : 3;
}

const scoreCache = new Float32Array(128 * 128);

/** The score of the pair that ends at `at`. A repeated character is filler or a mask, and scores 0. */
function scoreAt(text: string, at: number): number {
  const left = text.charCodeAt(at - 1);
  const right = text.charCodeAt(at);
  if (right === left && right === text.charCodeAt(at - 2)) return 0;
  return (scoreCache[left * 128 + right] ||= scoreOfPair(text.slice(at - 1, at + 1)));
}

/** Scores a word for randomness. UUIDs and serial numbers are random too, but they are scored as ordinary words. */
function scoreOf(text: string, start = 0, end = text.length): number {
  let score = 0;
  let capitals = 0;
  let left = 0;
  let hasSmall = false;
  let isHex = true;
  for (let at = start; at < end; at++) {
    const right = text.charCodeAt(at);
    if (at > start) score += scoreAt(text, at);
    capitals += Number(isCapital(left)) * Number(isCapital(right));
    hasSmall ||= right >= 97;
    isHex &&= IS_HEX[right] === 1;
    left = right;
  }
  if (isHex && end - start >= 4 && !(hasSmall && capitals > 0)) return start - end;
  // A name that has lower-case letters seldom has two capitals in a row.
  return hasSmall ? score + 2 * capitals : score;
}

function isCapital(code: number): boolean {
  return code >= 65 && code <= 90;
}

function tableOf(characters: RegExp): Uint8Array {
  return Uint8Array.from({ length: 128 }, (_, code) => Number(characters.test(String.fromCharCode(code))));
}

const IS_BASE64 = tableOf(/[A-Za-z\d+]/u);
const IS_HEX = tableOf(/[\dA-Fa-f]/u);

/** Rules out most names without allocating anything. */
function mayBeRandom(text: string): boolean {
  let sum = 0;
  let start = 0;
  for (let at = 0; at <= text.length; at++) {
    if (at < text.length && IS_BASE64[text.charCodeAt(at)] === 1) continue;
    sum += Math.max(0, scoreOf(text, start, at));
    start = at + 1;
  }
  return sum >= WHOLE_SHARE.minScore || text.includes("redacted");
}

/** The score of an earlier redaction mark. It is high, because the ends of a share may remain around the mark. */
const CERTAIN = 1000;
const MIN_SCORE = 22;
const SEPARATOR_SCORE = -2;

/** Longer than a lease's id and than the random part of a database user's name. */
export const SHARE_LENGTH = 28;

/** A share has 43 or 44 characters, minus the slashes that Vault has dropped. At this length, a low score is enough. */
const WHOLE_SHARE = { shortest: 40, longest: 44, minScore: 8 };

/**
 * A word and the separator after it. The separator is a slash as paths, URLs and JSON write it, or a character that has
 * replaced a slash.
 */
const PIECE =
  /([<?]redacted[a-zA-Z ]{0,24}[>?]|[A-Za-z\d+]+)(?:((?:\\{0,8}\/|[%?](?:25)?2[BFbf]){1,4})|([ _-]{1,3}))?/gu;
const PADDING = /^(?:=|[%?](?:25)?3[Dd])/u;
const HEX_SHARE = /(?<=\/|%2F)[\da-f]{64,66}(?![\da-z])/giu;

type Piece = { readonly start: number; readonly end: number; readonly score: number; readonly hasCapital: boolean };
type Run = readonly Piece[];

/**
 * Finds random spans of at least `minLength` characters. A span without mixed case needs `SHARE_LENGTH` characters. The
 * spans may overlap.
 */
export function findRandomText(text: string, minLength: number): readonly Span[] {
  const inHex = text.length < 64 ? [] : [...text.matchAll(HEX_SHARE)].map(spanOf);
  if (!mayBeRandom(text)) return inHex;
  const stretches = findRuns(text).flatMap((run) => [...findPeaks(run), ...findWholeShares(run)]);
  const spans = stretches.flatMap((pieces): readonly Span[] => {
    const [start, end] = [pieces[0]?.start ?? 0, pieces.at(-1)?.end ?? 0];
    const found = text.slice(start, end);
    const isMixed = /[a-z]/u.test(found) && /[A-Z]/u.test(found);
    const isLong = isMixed ? found.length >= minLength : found.length >= SHARE_LENGTH && !/[ _-]/u.test(found);
    const counts = pieces.some(isRedaction) ? !pieces.every(isRedaction) : isLong;
    return counts ? [[start, end + (PADDING.exec(text.slice(end, end + 5))?.[0].length ?? 0)]] : [];
  });
  return [...spans, ...inHex];
}

/** Whether a name consists of words and numbers, such as `PaymentsDatabaseReplica2`. */
export function readsAsWords(name: string): boolean {
  const isWords = (word: string): boolean =>
    isCamelCase(word) || (scoreOf(word) < -word.length / 2 && !/[\da-f]{20}/iu.test(word));
  return name.split(/[^A-Za-z\d+]/u).every((word) => word.length < 12 || isWords(word) || /^\d{1,30}$/u.test(word));
}

/** Splits the text into runs of joined words, and keeps the runs that may contain a random word. */
function findRuns(text: string): readonly Run[] {
  const runs: Piece[][] = [];
  let [run, joinedAt, followsHyphen]: [Piece[], number, boolean] = [[], -1, false];
  PIECE.lastIndex = 0;
  for (let match = PIECE.exec(text); match !== null; match = PIECE.exec(text)) {
    const { 0: whole, 1: word = "", 3: hyphen, index: start } = match;
    const isMark = word.startsWith("<") || word.startsWith("?");
    if (start !== joinedAt || (isMark && followsHyphen)) runs.push((run = []));
    const score = isMark ? CERTAIN : scoreInPath(word, hyphen !== undefined || (followsHyphen && run.length > 0));
    run.push({ start, end: start + word.length, score, hasCapital: /[A-Z+]/u.test(word) });
    followsHyphen = hyphen !== undefined;
    joinedAt = isMark && followsHyphen ? -1 : start + whole.length;
  }
  return runs.filter((pieces) => pieces.some(({ score }) => score > 0));
}

/** Short hyphenated words never score as random, because the names of pods and hosts have short random parts. */
function scoreInPath(word: string, isHyphenated: boolean): number {
  if (isCamelCase(word)) return -word.length;
  return isHyphenated && /^[a-z\d]{1,12}$/u.test(word) ? Math.min(0, scoreOf(word)) : scoreOf(word);
}

/** Whether a word is camel case with parts of at least four letters on average, which random text almost never is. */
function isCamelCase(word: string): boolean {
  if (word.length < 10 || !/^[A-Z]?[a-z]+\d{0,4}(?:[A-Z][a-z]+\d{0,4})+$/u.test(word)) return false;
  return word.split(/(?=[A-Z])/u).length <= word.length / 4 && scoreOf(word) < word.length / 2;
}

function isRedaction({ score }: Piece): boolean {
  return score === CERTAIN;
}

/** A short lower-case word, such as `k8s` or `mysql`. It counts as random only inside a whole share. */
function isAbbreviation(piece: Piece): boolean {
  return !piece.hasCapital && piece.end - piece.start < 10 && !isRedaction(piece);
}

/** Whether a piece is clearly an ordinary word. A short piece of a share seldom scores this low by chance. */
function isWord({ start, end, score }: Piece): boolean {
  return score <= (start - end) * 0.8;
}

/** The stretches of a run with the highest total scores. Each includes the adjacent pieces that may belong to it. */
function findPeaks(run: Run): readonly Run[] {
  const peaks = new Map<number, number>();
  let [first, sum, best] = [0, 0, 0];
  for (const [index, piece] of run.entries()) {
    const score = isAbbreviation(piece) ? Math.min(0, piece.score) : piece.score;
    // If the total drops this far, one random text has ended, and a new stretch begins.
    if (sum + SEPARATOR_SCORE <= Math.max(0, best - MIN_SCORE)) [first, sum, best] = [index, score, 0];
    else sum += SEPARATOR_SCORE + score;
    if (sum > best && sum >= MIN_SCORE) peaks.set(first, index);
    best = Math.max(best, sum);
  }
  const belongs = (piece?: Piece): number =>
    Number(piece !== undefined && piece.end - piece.start > 5 && !isAbbreviation(piece) && !isWord(piece));
  return [...peaks].map(([from, to]) => run.slice(from - belongs(run[from - 1]), to + 1 + belongs(run[to + 1])));
}

/** The stretches that are as long as a share, and neither begin nor end with a word. */
function findWholeShares(run: Run): readonly Run[] {
  const shares: Run[] = [];
  for (const [first, piece] of run.entries()) {
    let [length, sum, hasCapital, longest] = [-1, 0, false, -1];
    for (let last = first; !isWord(piece) && length < WHOLE_SHARE.longest; last++) {
      const next = run[last];
      if (next === undefined || isRedaction(next)) break;
      [length, sum] = [length + 1 + next.end - next.start, sum + next.score];
      hasCapital ||= next.hasCapital;
      if (isShare(length, sum, hasCapital) && !isWord(next)) longest = last;
    }
    if (longest !== -1) shares.push(run.slice(first, longest + 1));
  }
  return shares;
}

function isShare(length: number, score: number, hasCapital: boolean): boolean {
  const isWhole = length >= WHOLE_SHARE.shortest && score >= WHOLE_SHARE.minScore;
  // In a lower-case share, the first or last piece often looks like a word, so a shorter stretch counts too.
  const isMost = !hasCapital && length >= SHARE_LENGTH && score >= MIN_SCORE;
  return (isWhole || isMost) && length <= WHOLE_SHARE.longest;
}

/** Replaces each span with `mark`. The spans may be unordered, and may overlap. */
export function replaceSpans(text: string, spans: readonly Span[], mark: string): string {
  let replaced = "";
  let position = 0;
  for (const [start, end] of spans.toSorted(([left], [right]) => left - right)) {
    if (start > position || replaced === "") replaced += `${text.slice(position, start)}${mark}`;
    position = Math.max(position, end);
  }
  return `${replaced}${text.slice(position)}`;
}
