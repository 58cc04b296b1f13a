/* The part of HCL 1 and of JSON that a policy uses. The parsers on npm read HCL 2, which refuses some valid policies. */

/** A key may occur several times, in JSON too, so an object is a list of entries. */
export type Value = string | { readonly items: readonly Value[] } | { readonly entries: readonly Entry[] };
export type Entry = readonly [key: string, value: Value];

export function entriesOf(value: Value): readonly Entry[] {
  if (typeof value === "string") return [];
  return "entries" in value ? value.entries : value.items.flatMap(entriesOf);
}

export function textsOf(value: Value): readonly string[] {
  if (typeof value === "string") return [value];
  return "items" in value ? value.items.flatMap(textsOf) : [];
}

/** Matches comments and separators. Without them, HCL and JSON have the same structure. */
const SKIPPED = String.raw`[\s,=:]+|(?:#|//)[^\n]*|/\*.*?\*/`;
const HEREDOC = String.raw`<<-?(?<end>\w+)\r?\n(?:.*?\n)??[ \t]*\k<end>(?=\r?\n|$)`;
const TOKEN = new RegExp(String.raw`${SKIPPED}|(?<token>${HEREDOC}|"(?:[^"\\\n]|\\.)*"|[\w.+-]+|[{}[\]])`, "gsuy");

/** Values are read recursively, so a text that nests deeper is refused. */
const MAX_DEPTH = 32;

/** Undefined if the text is neither HCL nor JSON. */
export function parseHcl(source: string): readonly Entry[] | undefined {
  const tokens = tokensOf(source);
  if (tokens === undefined) return undefined;
  const ahead = (tokens[0] === "{" ? tokens : ["{", ...tokens, "}"]).toReversed();
  try {
    const whole = takeValue(ahead);
    return ahead.length === 0 ? entriesOf(whole) : undefined;
  } catch {
    return undefined;
  }
}

function tokensOf(source: string): readonly string[] | undefined {
  const tokens: string[] = [];
  let [length, depth] = [0, 0];
  for (const match of source.matchAll(TOKEN)) {
    const token = match.groups?.["token"];
    length += match[0].length;
    depth += Number(token === "{" || token === "[") - Number(token === "}" || token === "]");
    if (depth > MAX_DEPTH) return undefined;
    if (token !== undefined) tokens.push(token);
  }
  return length < source.length ? undefined : tokens;
}

/** `ahead` has the next token at its end. Throws at a token that does not belong there. */
function takeValue(ahead: string[]): Value {
  const token = ahead.pop();
  if (token === "{") return { entries: takeUntil("}", ahead, takeEntry) };
  return token === "[" ? { items: takeUntil("]", ahead, takeValue) } : textOf(token);
}

/** `path "a" { … }` is `path = { "a" = { … } }`. */
function takeEntry(ahead: string[]): Entry {
  const key = textOf(ahead.pop());
  const hasLabel = ahead.at(-2) === "{" && !["{", "["].includes(ahead.at(-1) ?? "");
  return [key, hasLabel ? { entries: [takeEntry(ahead)] } : takeValue(ahead)];
}

function takeUntil<T>(end: string, ahead: string[], take: (ahead: string[]) => T): readonly T[] {
  const taken: T[] = [];
  while (ahead.at(-1) !== end) taken.push(take(ahead));
  ahead.pop();
  return taken;
}

const ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[0-7]{3}|.)/gsu;

function textOf(token: string | undefined): string {
  if (token === undefined || /^[{}[\]]$/u.test(token)) throw new SyntaxError("expected a name or a text");
  return token.startsWith('"') ? token.slice(1, -1).replaceAll(ESCAPE, unescaped) : token;
}

/** Escapes such as `\n` stay as they are written, because they cannot produce a wildcard. */
function unescaped(escape: string): string {
  if (escape.length === 2) return /\w/u.test(escape) ? escape : escape.slice(1);
  const isOctal = /^\\\d/u.test(escape);
  return String.fromCodePoint(Number.parseInt(escape.slice(isOctal ? 1 : 2), isOctal ? 8 : 16));
}
