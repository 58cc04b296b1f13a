/** The capabilities that one policy grants on one path pattern. */
export type Grant = { readonly path: string; readonly capabilities: readonly string[] };

/** A key may occur several times, in JSON too, so an object is a list of entries. */
type Value = string | { readonly items: readonly Value[] } | { readonly entries: readonly Entry[] };
type Entry = readonly [key: string, value: Value];

/** What the older `policy = "…"` stands for. */
const OLD_STYLE = new Map([
  ["deny", ["deny"]],
  ["read", ["read", "list"]],
  ["write", ["create", "read", "update", "delete", "list"]],
  ["sudo", ["create", "read", "update", "delete", "list", "sudo"]],
]);

/**
 * Reads an ACL policy in HCL or JSON; undefined if it is neither. As on the server, rules for the same path add up, a
 * `deny` among them leaves nothing, and a leading slash means nothing.
 */
export function grantsOf(source: string): readonly Grant[] | undefined {
  const rules = parse(source)
    ?.filter(([key]) => key === "path")
    .flatMap(([, paths]) => entriesOf(paths));
  if (rules === undefined) return undefined;
  return [...Map.groupBy(rules, ([path]) => path.replace(/^\//u, ""))].flatMap(([path, alike]) => {
    const capabilities = new Set(alike.flatMap(([, rule]) => entriesOf(rule)).flatMap(capabilitiesIn));
    return capabilities.has("deny") ? [] : [{ path, capabilities: [...capabilities] }];
  });
}

function capabilitiesIn([key, value]: Entry): readonly string[] {
  if (key === "policy") return textsOf(value).flatMap((level) => OLD_STYLE.get(level) ?? []);
  return key === "capabilities" ? textsOf(value) : [];
}

function entriesOf(value: Value): readonly Entry[] {
  if (typeof value === "string") return [];
  return "entries" in value ? value.entries : value.items.flatMap(entriesOf);
}

function textsOf(value: Value): readonly string[] {
  if (typeof value === "string") return [value];
  return "items" in value ? value.items.flatMap(textsOf) : [];
}

/** Comments, and the signs that only separate: without them HCL and JSON read alike. */
const SKIPPED = String.raw`[\s,=:]+|(?:#|//)[^\n]*|/\*.*?\*/`;
const HEREDOC = String.raw`<<-?(?<end>\w+)\r?\n(?:.*?\n)??[ \t]*\k<end>(?=\r?\n|$)`;
const TOKEN = new RegExp(String.raw`${SKIPPED}|(?<token>${HEREDOC}|"(?:[^"\\\n]|\\.)*"|[\w.+-]+|[{}[\]])`, "gsuy");

function parse(source: string): readonly Entry[] | undefined {
  const matches = [...source.matchAll(TOKEN)];
  if (matches.reduce((length, [text]) => length + text.length, 0) < source.length) return undefined;
  const tokens = matches.flatMap(({ groups }) => groups?.["token"] ?? []);
  const ahead = (tokens[0] === "{" ? tokens : ["{", ...tokens, "}"]).toReversed();
  try {
    const whole = takeValue(ahead);
    return ahead.length === 0 ? entriesOf(whole) : undefined;
  } catch {
    return undefined;
  }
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

/** `\n` and its like stay as they are written: they make no wildcard. */
function unescaped(escape: string): string {
  if (escape.length === 2) return /\w/u.test(escape) ? escape : escape.slice(1);
  const isOctal = /^\\\d/u.test(escape);
  return String.fromCodePoint(Number.parseInt(escape.slice(isOctal ? 1 : 2), isOctal ? 8 : 16));
}
