import { commonPrefixLength, findLineStart, MAX_PREFIX, type LineStart } from "../audit-log/line-start.ts";

/** Removes the prefix that another program has put before each line of one log. */
export type PrefixRemover<Context> = {
  readonly add: (line: string, context: Context) => void;
  /** Passes on the lines that are waiting for the prefix to be learned. */
  readonly flush: () => void;
};

type OnLine<Context> = (prefix: string, content: string, context: Context) => void;

/** How many lines are compared to learn the prefix. */
const SAMPLE_LINES = 20;

/**
 * The log's format has changed after this many lines have their level behind a longer prefix than the learned one, with
 * no line in between that fits.
 */
const MAX_MISSES = 10;

const NO_PREFIX = /^/u;

/**
 * Lines with a recognisable start reveal the prefix's shape, which is then also removed from the other lines. The
 * shortest prefix wins, because a client's text can only make a prefix seem longer. If the learned prefix fits a line,
 * a start further along that line is ignored.
 */
export function createPrefixRemover<Context>(onLine: OnLine<Context>): PrefixRemover<Context> {
  let shape: RegExp | undefined;
  let waiting: { readonly line: string; readonly start: LineStart | undefined; readonly context: Context }[] = [];
  let misses = 0;

  const prefixLength = (line: string, start: LineStart | undefined): number => {
    const fitted = shape?.exec(line.slice(0, MAX_PREFIX))?.[0].length;
    const expected = fitted || commonPrefixLength(line);
    if (start === undefined) return expected;
    if (fitted !== undefined && start.index > expected) {
      if (start.kind === "leveled" || line.startsWith('{"@', start.index)) misses++;
      return expected;
    }
    if (start.index !== fitted) shape = shapeOf(line.slice(0, start.index));
    misses = 0;
    return start.index;
  };

  const flush = (): void => {
    const lines = waiting;
    waiting = [];
    const [shortest] = lines
      .flatMap(({ line, start }) => (start === undefined ? [] : line.slice(0, start.index)))
      .toSorted((left, right) => left.length - right.length);
    if (shortest !== undefined) shape ??= shapeOf(shortest);
    for (const { line, start, context } of lines) {
      const length = prefixLength(line, start);
      onLine(line.slice(0, length), line.slice(length), context);
    }
    if (misses >= MAX_MISSES) [shape, misses] = [undefined, 0];
  };

  return {
    flush,
    add: (line, context) => {
      const start = findLineStart(line);
      waiting.push({ line, start, context });
      if (shape !== undefined || start?.index === 0 || waiting.length >= SAMPLE_LINES) flush();
    },
  };
}

/** Matches as many words as the prefix has, each of the same form. An empty line may have lost the last space. */
function shapeOf(prefix: string): RegExp {
  if (prefix === "") return NO_PREFIX;
  const words = prefix.match(/(?:\[ +)?\S+/gu) ?? [];
  const gap = prefix.slice(prefix.trimEnd().length);
  const patterns = words.map((word, index) =>
    gap === "" && index === words.length - 1 ? attachedWordPattern(word) : wordPattern(word),
  );
  const indent = words.length > 0 && /^\s/u.test(prefix) ? String.raw`\s*` : "";
  return new RegExp(`^${indent}${patterns.join(String.raw`\s+`)}(?:${gap}|$)`, "u");
}

const CLOCK = String.raw`\d:\d\d:\d\d`;

/**
 * Names, numbers and months differ from line to line, so only the form of a time of day and the punctuation around a
 * word must match.
 */
function wordPattern(word: string): string {
  const first = /^[[<]/u.test(word) ? `${RegExp.escape(word.slice(0, 1))} *` : "";
  const clock = new RegExp(CLOCK, "u").test(word) ? String.raw`(?=\S*${CLOCK})` : "";
  const last = /[:|\]>]$/u.test(word) ? `(?<=${RegExp.escape(word.slice(-1))})` : "";
  return String.raw`${first}${clock}\S+${last}`;
}

/**
 * No space follows this word, so its end is found by counting its last punctuation mark, as in `<30>` and
 * `vault.log:12:`.
 */
function attachedWordPattern(word: string): string {
  const mark = /[^\p{L}\p{N}]$/u.exec(word)?.[0];
  if (mark === undefined) return RegExp.escape(word);
  return String.raw`(?:[^\s${RegExp.escape(mark)}]*${RegExp.escape(mark)}){${word.split(mark).length - 1}}`;
}
