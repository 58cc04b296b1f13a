import { compilePattern, MAX_MATCHED, TOKEN } from "./pattern.ts";

const CHARACTERS = [
  "abcdefghijklmnopqrstuvwxyz",
  "ABCDEFGHIJKLMNOPQRSTUVWXYZ",
  "1234567890",
  String.raw`-_./:@+ ,;=#*?!$%&^~|()[]{}<>"'\ `,
];

export function fitsPattern(pattern: string, value: string): boolean {
  const compiled = compilePattern(pattern, "whole");
  return typeof compiled !== "string" && compiled.find(value) !== undefined;
}

/** Texts that fit a pattern, one for each alternative: `ABC-1` for `[A-Z]+-[0-9]+`. Empty if none can be made up. */
export function patternExamples(pattern: string): readonly string[] {
  if (typeof compilePattern(pattern, "whole") === "string") return [];
  const made = alternatives({ tokens: [...(pattern.match(TOKEN) ?? [])], used: new Map() });
  return made.filter((text) => text !== "" && fitsPattern(pattern, text));
}

/** `used` counts the characters taken from each row, so that an example reads `1.2.3` and not `1.1.1`. */
type Cursor = { readonly tokens: string[]; readonly used: Map<string, number> };

/** Consumes tokens up to the end of the group. */
function alternatives(cursor: Cursor): readonly string[] {
  const { tokens } = cursor;
  let text = "";
  for (let token = tokens.shift(); token !== undefined && token !== ")"; token = tokens.shift()) {
    if (token === "|") return [text, ...alternatives(cursor)];
    if (token.startsWith("(")) text += (alternatives(cursor)[0] ?? "").repeat(takeCount(tokens).least);
    else if (!/^(?:[$^]|\\b)$/u.test(token)) text += characters(token, cursor);
    text = text.slice(0, MAX_MATCHED);
  }
  return [text];
}

const SIGNS: ReadonlyMap<string, string> = new Map([
  ["?", "{0,1}"],
  ["*", "{0,}"],
  ["+", "{1,}"],
]);

/** Consumes the quantifier at the front, if there is one. */
export function takeCount(tokens: string[]): { readonly least: number; readonly most: number } {
  const [next = ""] = tokens;
  const [, least, most = least] = /^\{(\d+)(?:,(\d*))?\}/u.exec(SIGNS.get(next) ?? next) ?? [];
  if (least === undefined) return { least: 1, most: 1 };
  tokens.splice(0, tokens[1] === "?" ? 2 : 1);
  return { least: Math.min(Number(least), MAX_MATCHED), most: most === "" ? Infinity : Number(most) };
}

function characters(token: string, { tokens, used }: Cursor): string {
  const { least, most } = takeCount(tokens);
  if (!/^[.[\\]/u.test(token)) return token.repeat(least);
  const one = new RegExp(token, "gu");
  const row = CHARACTERS.map((each) => (each.match(one) ?? []).join("")).find((each) => each !== "") ?? "";
  const length = /^[a-z]/iu.test(row) ? Math.max(least, Math.min(3, most)) : least;
  const from = used.get(row) ?? 0;
  used.set(row, from + length);
  return Array.from({ length }, (_, index) => row[(from + index) % row.length] ?? "").join("");
}
