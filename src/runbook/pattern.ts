/* User-supplied regular expressions. JavaScript's engine backtracks, so one of them could stop the process; RE2 does not. */
import { RE2JS } from "re2js";

/** A pattern for a name, a number or a line needs no more. */
const MAX_LENGTH = 200;

/** A pattern is never given a longer text. */
export const MAX_MATCHED = 500;

/** Matching takes time in proportion to the text and to this, the pattern with its counts written out. */
const MAX_PROGRAM = 20_000;

export type Pattern = {
  /** The first group of the first match, or else all of that match. */
  readonly find: (text: string) => string | undefined;
};

type Extent = "whole" | "part";

const MAX_CACHED = 200;
const cache = new Map<string, Pattern | string>();

/** Reads JavaScript's syntax with the flag `u`, for the whole of a text or a part. A string says why it is refused. */
export function compilePattern(source: string, extent: Extent): Pattern | string {
  if (source.length > MAX_LENGTH) return `this pattern is longer than ${MAX_LENGTH} characters`;
  const key = extent === "whole" ? `^(?:${source})$` : source;
  if (cache.size >= MAX_CACHED) cache.clear();
  const compiled = cache.get(key) ?? compile(key);
  cache.set(key, compiled);
  return compiled;
}

function compile(source: string): Pattern | string {
  if (attempt(() => new RegExp(source, "u")) === undefined) return "this is not a regular expression";
  const written = source.match(TOKEN) ?? [];
  if (written.some((token) => /^(?:\(\?<?[=!]|\\[1-9k])/u.test(token)))
    return "a pattern cannot look ahead or behind, or refer back to a group";
  const tokens = written.map(translate);
  const compiled = attempt(() => RE2JS.compile(tokens.join(""))) ?? attempt(() => RE2JS.compile(writeOut(tokens)));
  if (compiled === undefined || compiled.programSize() > MAX_PROGRAM)
    return "this pattern's counts multiply to too much; write + or * for some of them";
  return {
    find: (text) => {
      const match = compiled.matcher(text);
      if (!match.find()) return undefined;
      return (match.groupCount() > 0 ? match.group(1) : null) ?? match.group() ?? "";
    },
  };
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

const ESCAPE = String.raw`\\(?:[pPu]\{[^}]*\}|u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|u\w{4}|x\w\w|c\w|.)`;

/** An escape, a class, the opening of a group, a count, or one character. */
export const TOKEN = new RegExp(
  String.raw`${ESCAPE}|\[(?:\\.|[^\]\\])*\]|\(\?(?:<?[=!]|<[^>]*>|[ims-]*:)|\{[\d,]+\}\??|.`,
  "gsu",
);

const COUNT = /^\{(\d+)(?:,(\d*))?\}(\??)$/u;

/** Covers what `translateRegExp` leaves to RE2's own reading. */
function translate(token: string): string {
  if (COUNT.test(token)) return withinText(token);
  if (token.startsWith("(?<")) return "(";
  if (!/^[.[\\]/u.test(token)) return token;
  if (/\\[pP0]|^\[.*(?:\[:|\\b)/su.test(token)) return spellOut(token);
  return RE2JS.translateRegExp(new RegExp(token, "u"));
}

/** RE2 counts up to 1000, which no text reaches. */
function withinText(count: string): string {
  const [, least = "", most = least, lazy] = COUNT.exec(count) ?? [];
  const isOpen = most === "" || Number(most) >= MAX_MATCHED;
  return `{${Math.min(Number(least), MAX_MATCHED + 1)},${isOpen ? "" : Number(most)}}${lazy}`;
}

/** The characters that JavaScript finds in a class, such as `\p{Script=Greek}`, as ranges. */
function spellOut(characters: string): string {
  const form = new RegExp(characters, "u");
  const ranges: string[] = [];
  let from: number | undefined;
  for (let point = 0; point <= 0x110000; point++) {
    if (point < 0x110000 && form.test(String.fromCodePoint(point))) from ??= point;
    else if (from !== undefined) {
      ranges.push(`\\x{${from.toString(16)}}-\\x{${(point - 1).toString(16)}}`);
      from = undefined;
    }
  }
  return ranges.length === 0 ? String.raw`[^\x00-\x{10ffff}]` : `[${ranges.join("")}]`;
}

/** RE2 refuses nested counts that multiply to over 1000, as in `([.][a-z]{1,63}){1,20}`. This repeats the groups. */
function writeOut(tokens: readonly string[]): string {
  let written: string[] = [];
  const open: number[] = [];
  let group = 0;
  for (const token of tokens) {
    if (token.startsWith("(")) open.push(written.length);
    if (token === ")") group = open.pop() ?? 0;
    const isCounted = written.at(-1) === ")" && COUNT.test(token);
    written = isCounted ? written.slice(0, group).concat(repeat(written.slice(group), token)) : [...written, token];
  }
  return written.join("");
}

/** Only the last round captures. */
function repeat(group: readonly string[], count: string): readonly string[] {
  const [, least = "", most = "", lazy] = COUNT.exec(count) ?? [];
  if (most === "0") return ["(?:", ...group, "){0}"];
  const plain = group.map((token) => (token === "(" ? "(?:" : token)).join("");
  if (plain.length * Number(most || least) > 50 * MAX_PROGRAM) throw new RangeError("too long");
  const needed = Math.max(0, Number(least) - 1);
  const optional = most === "" ? `${plain}*${lazy}` : `${plain}?${lazy}`.repeat(Number(most) - 1 - needed);
  return ["(?:", plain.repeat(needed), optional, ...group, least === "0" ? `)?${lazy}` : ")"];
}
