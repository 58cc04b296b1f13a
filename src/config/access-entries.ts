/* What it takes to leave one entry of `access` out, without giving anyone a right by that. */
import { parseYaml } from "../lib/document/parse-yaml.ts";
import type { DocumentPath } from "../lib/document/positions.ts";
import { valueAt } from "../lib/document/schema-at.ts";
import type { Finding, SkippedConfigPart } from "../lib/finding.ts";
import { NOBODY } from "../people/access/person.ts";
import { Config } from "./schema.ts";
import { Access } from "./sections/access.ts";

export function isAccessEntry(path: DocumentPath): boolean {
  return path.length === 3 && path[0] === "access";
}

/** Names an entry by its number, because a part's name is a label of a metric, which needs no role to be read. */
export function nameAccessPart(path: DocumentPath): Omit<SkippedConfigPart, "findings"> | undefined {
  const [section, list, index] = path;
  if (section !== "access" || typeof index !== "number") return undefined;
  return { part: `${isAccessEntry(path) ? "" : "a name in "}entry ${index + 1} of access.${String(list)}`, section };
}

const IDENTIFYING_KEYS = ["name", "slack", "cli", "oidc", "email", "token"];

/** The other entries with the same name or account. The invalid entry may have been meant to replace them. */
export function findNamesakes(whole: unknown, path: DocumentPath): readonly DocumentPath[] {
  const list = path.slice(0, 2);
  const idsAt = (at: DocumentPath): readonly string[] =>
    IDENTIFYING_KEYS.flatMap((key) => {
      const value = valueAt(whole, [...at, key]) ?? NOBODY;
      return value === NOBODY ? [] : `${key}:${JSON.stringify(value).toLowerCase()}`;
    });
  const [ids, entries] = [idsAt(path), valueAt(whole, list)];
  return (Array.isArray(entries) ? [...entries.keys()] : [])
    .map((index) => [...list, index])
    .filter((other) => other[2] !== path[2] && idsAt(other).some((id) => ids.includes(id)));
}

/**
 * Unlisted people have no role while both Slack and claims add members to groups. That must not change because one of
 * those groups was left out. Its keys may be misspelt, so its text decides.
 */
export function keepUnlistedOut(config: Config, whole: unknown, removed: readonly DocumentPath[]): Config {
  const { access } = config;
  const groups = removed.filter((path) => isAccessEntry(path) && path[1] === "groups");
  const text = JSON.stringify(groups.map((path) => valueAt(whole, path)));
  const hasSlack = /slack/iu.test(text) || access.groups.some(({ slackUserGroup }) => slackUserGroup !== undefined);
  const hasClaim = /claim/iu.test(text) || access.groups.some(({ claim }) => claim !== undefined);
  return hasSlack && hasClaim ? { ...config, access: { ...access, isListedOnly: true } } : config;
}

/** Whether `access`, as it is written, has no other value for any key that decides who a person is. */
export function isSameIssuer(access: unknown, oidc: Access["oidc"]): boolean {
  const written = (key: string): unknown => valueAt(access, ["oidc", key]);
  if (oidc === undefined || written("issuer") !== oidc.issuer) return false;
  return (["audience", "subjectClaim", "groupsClaim"] as const).every(
    (key) => (written(key) ?? oidc[key]) === oidc[key],
  );
}

/** Blanks every line outside `access`, so that a syntax error elsewhere does not hide this section. */
export function onlyAccess(text: string): string {
  let isInside = false;
  const lines = text.split("\n").map((line) => {
    const key = indentOf(line) === 0 ? keyOf(line) : "";
    if (Object.hasOwn(Config.shape, key)) isInside = key === "access";
    return isInside ? line : "";
  });
  return lines.join("\n");
}

/** `findings` has the syntax error of each replaced entry, by the entry's first line. */
type RepairedText = { readonly text: string; readonly findings: ReadonlyMap<number, Finding> };

/** Replaces each person or group that is not valid YAML with an entry that only the schema refuses. No line moves. */
export function replaceBrokenEntries(file: string, text: string): RepairedText {
  const lines = text.split("\n");
  const findings = new Map<number, Finding>();
  for (const entries of findLists(onlyAccess(text).split("\n"))) {
    const byIndent = Map.groupBy(entries, ({ indent }) => indent);
    const usual = [...byIndent.values()].toSorted((left, right) => right.length - left.length)[0]?.[0]?.indent ?? 0;
    for (const entry of entries) {
      const finding = findSyntaxError(file, entry, usual);
      if (finding === undefined) continue;
      const written = entry.lines.join("\n");
      const name = /\bname: *["']?([^"',}#\r\n]+)/u.exec(written)?.[1]?.trim();
      lines.fill("", entry.start, entry.start + entry.lines.length);
      lines[entry.start] = `${" ".repeat(usual)}- ${JSON.stringify({ name, written })}`;
      findings.set(entry.start + 1, finding);
    }
  }
  return { text: lines.join("\n"), findings };
}

type WrittenEntry = { readonly start: number; readonly indent: number; readonly lines: string[] };

function findSyntaxError(file: string, { start, indent, lines }: WrittenEntry, usual: number): Finding | undefined {
  // An alias may refer to an anchor outside the entry.
  const alone = lines.join("\n").replaceAll(/(?<=[\s[{,])\*(?=[\w-])/gu, "_");
  const reading = parseYaml(file, "\n".repeat(start) + alone);
  if (!reading.ok) return reading.findings[0];
  const message = "this entry is not indented like the others of its list";
  return indent === usual ? undefined : { file, line: start + 1, column: indent + 1, rule: "yaml-syntax", message };
}

/** The block lists among the lines of `access`. */
function findLists(lines: readonly string[]): readonly (readonly WrittenEntry[])[] {
  const keyIndent = indentOf(lines.find((line) => Object.hasOwn(Access.shape, keyOf(line))) ?? "");
  const lists: WrittenEntry[][] = [];
  for (const [start, line] of lines.entries()) {
    const [list = [], indent] = [lists.at(-1), indentOf(line)];
    if (beginsEntry(line, list[0])) list.push({ start, indent, lines: [line] });
    else if (indent <= keyIndent && keyOf(line) !== "") lists.push([]);
    else list.at(-1)?.lines.push(line);
  }
  // The last entry ends before the blanked lines of the next section.
  for (const { lines: own } of lists.flat()) while (own.at(-1)?.trim() === "") own.pop();
  return lists;
}

/** The items of an entry's own lists are plain names, and are indented further than the list's first entry. */
function beginsEntry(line: string, first: WrittenEntry | undefined): boolean {
  return /^\s*-/u.test(line) && (/[{:]/u.test(line) || indentOf(line) <= (first?.indent ?? Infinity));
}

function keyOf(line: string): string {
  return /^\s*["']?(\w+)["']?\s*:/u.exec(line)?.[1] ?? "";
}

function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}
