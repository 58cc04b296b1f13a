import { patternExamples, takeCount } from "./pattern-example.ts";
import { TOKEN } from "./pattern.ts";

/**
 * What a pattern asks for, as a phrase that follows "must be" or "answer with". Undefined if there is no plain way to
 * say it: people are never shown the regular expression, nor an example that is only a run of letters.
 */
export function describePattern(pattern: string): string | undefined {
  const examples = patternExamples(pattern);
  if (examples.length === 0) return undefined;
  const quoted = examples.map((text) => `"${text}"`).join(" or ");
  if (/^[\w |-]+$/u.test(pattern)) return quoted;
  const tokens = (pattern.match(TOKEN) ?? []).filter((token) => token !== "^" && token !== "$");
  const isFiller = examples.some((text) => /abc|^ABC[A-Z]*$/u.test(text));
  return describeName(tokens) ?? (isFiller ? undefined : `text like ${quoted}`);
}

const PRINTABLE = Array.from({ length: 95 }, (_, index) => String.fromCodePoint(32 + index));
const CLASS = /^(?:\[|\\[dwS]$)/u;

/** For the usual form of a name: a stricter first character, a run of one class, and a fixed ending. */
function describeName(tokens: string[]): string | undefined {
  const [first = "", second = ""] = tokens;
  if (!CLASS.test(first)) return undefined;
  const leading = Number(CLASS.test(second));
  const allowed = charactersOf(tokens.splice(0, 1 + leading).at(-1) ?? "");
  const { least, most } = takeCount(tokens);
  const [starts, ending] = [charactersOf(first), tokens.join("")];
  if (!/^(?:[\w/-]|\\\.)*$/u.test(ending) || !starts.every((each) => allowed.includes(each))) return undefined;
  const others = PRINTABLE.filter((each) => !allowed.includes(each));
  if (others.length === 0) return undefined;
  const barred = allowed.filter((each) => !starts.includes(each));
  const kind = others.length < 10 ? `characters without ${listed(others)}` : listed(allowed);
  const start =
    barred.length > starts.length ? `starting with ${listed(starts)}` : `not starting with ${listed(barred)}`;
  return [
    `${describeCount(least + leading, most + leading)} ${kind}`,
    ...(barred.length === 0 ? [] : [start]),
    ...(ending === "" ? [] : [`followed by "${ending.replaceAll("\\", "")}"`]),
  ].join(", ");
}

function charactersOf(token: string): readonly string[] {
  const one = new RegExp(token, "u");
  return PRINTABLE.filter((each) => one.test(each));
}

function describeCount(least: number, most: number): string {
  if (least === most) return String(most);
  if (most === Infinity) return least > 1 ? `at least ${least}` : "only";
  return least > 1 ? `${least} to ${most}` : `up to ${most}`;
}

const NAMED = {
  letters: "[A-Za-z]",
  "lowercase letters": "[a-z]",
  "capital letters": "[A-Z]",
  "a to f": "[a-f]",
  "A to F": "[A-F]",
  digits: "[0-9]",
  spaces: " ",
} as const;

function listed(characters: readonly string[]): string {
  const rest = new Set(characters);
  const names: string[] = [];
  for (const [name, token] of Object.entries(NAMED)) {
    const members = charactersOf(token);
    if (!members.every((each) => rest.has(each))) continue;
    names.push(name);
    for (const each of members) rest.delete(each);
  }
  return new Intl.ListFormat("en-GB", { type: "disjunction" }).format([
    ...names,
    ...[...rest].map((each) => `"${each}"`),
  ]);
}
