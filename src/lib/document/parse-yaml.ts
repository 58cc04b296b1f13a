import { isScalar, LineCounter, parseDocument, visit, type Node, type YAMLError } from "yaml";
import type { Finding } from "../finding.ts";
import { redact } from "../secret.ts";
import { createPositions, positionAt, type LocatedDocument, type SourcePosition, type Positions } from "./positions.ts";

/** A YAML file as a JSON-like value with its positions, or all that is wrong with its syntax. */
type YamlReading =
  | { readonly ok: true; readonly value: unknown; readonly positions: Positions }
  | { readonly ok: false; readonly findings: readonly Finding[] };

/** The size limit of a file. Hand-written files are small, so a larger one is a mistake. */
export const MAX_CHARACTERS = 256 * 1024;
/** The limit for nesting. The parser would need seconds to refuse a deeper file itself. */
const MAX_DEPTH = 200;
/**
 * A file may have one line, item or bracket for every ten characters of the size limit, because the parser is slow on
 * many tiny values. Hand-written files have about half that density.
 */
const CHARACTERS_PER_PIECE = 10;
/** Aliases are limited because the parser searches the whole file for each. */
const MAX_ALIASES = 100;
/** A quick limit before parsing: each `*` could be an alias. Bold text in a runbook needs a few hundred. */
const MAX_STARS = 2000;
/** The limit for the number of values after aliases are expanded. */
const MAX_VALUES = 50_000;
const MAX_FINDINGS = 20;

/**
 * Parses YAML text. Never throws: syntax errors, keys that are there twice, unknown tags and anchors become findings.
 */
export function parseYaml(file: string, text: string, maxCharacters = MAX_CHARACTERS): YamlReading {
  const reading = parseAsWritten(file, text, maxCharacters);
  if (text.length > maxCharacters) return reading;
  const causes =
    (reading.ok && reading.value !== null ? undefined : findSyntaxCauses(text)) ??
    findBadWhitespace(text, reading, (cleaned) => parseAsWritten(file, cleaned, maxCharacters));
  if (causes.length === 0) return reading;
  return { ok: false, findings: causes.slice(0, MAX_FINDINGS).map(({ message, ...at }) => finding(file, at, message)) };
}

function parseAsWritten(file: string, text: string, maxCharacters: number): YamlReading {
  const refuse = (message: string): YamlReading => ({
    ok: false,
    findings: [finding(file, { line: 1, column: 1 }, message)],
  });
  if (text.length > maxCharacters) return refuse(`the file has more than ${maxCharacters} characters`);
  if (isNestedTooDeeply(text)) return refuse("nested too deeply");
  if (countPieces(text) > maxCharacters / CHARACTERS_PER_PIECE) return refuse("too many small values for one file");
  if (text.split("*").length > MAX_STARS) return refuse(`there are more than ${MAX_ALIASES} aliases`);
  try {
    const located = locate(text);
    const findings = [...syntaxFindings(file, located), ...nodeFindings(file, located)];
    if (findings.length > 0) return { ok: false, findings: findings.slice(0, MAX_FINDINGS) };
    const value: unknown = located.document.toJS();
    if (countValues(value, MAX_VALUES) > MAX_VALUES) return refuse(MULTIPLY);
    return { ok: true, value, positions: positionsOf(text) };
  } catch (error) {
    return refuse(error instanceof RangeError ? "nested too deeply" : MULTIPLY);
  }
}

function locate(text: string): LocatedDocument {
  const lines = new LineCounter();
  const options = { lineCounter: lines, prettyErrors: false, logLevel: "error", uniqueKeys: false } as const;
  return { document: parseDocument(text, options), lines, text };
}

/**
 * The parsed document takes many times the memory of its text and is needed only for findings, so it is parsed again on
 * demand.
 */
function positionsOf(text: string): Positions {
  let positions: Positions | undefined;
  return { at: (path, pointAt) => (positions ??= createPositions(locate(text))).at(path, pointAt) };
}

const MULTIPLY = "anchors and aliases that multiply are refused";

/** Counts brackets everywhere, in texts too. An ordinary file has a few unclosed ones, a malicious file thousands. */
function isNestedTooDeeply(text: string): boolean {
  let depth = 0;
  for (const { 0: bracket } of text.matchAll(/[[\]{}]/gu)) {
    depth = bracket === "[" || bracket === "{" ? depth + 1 : Math.max(0, depth - 1);
    if (depth > MAX_DEPTH) return true;
  }
  return false;
}

function countPieces(text: string): number {
  return text.split(/[\n,[\]{}]/u).length - 1;
}

/** Counts values with aliases expanded, and stops beyond the limit. */
function countValues(value: unknown, limit: number): number {
  if (typeof value !== "object" || value === null) return 1;
  let count = 1;
  for (const inner of Object.values(value)) {
    count += countValues(inner, limit - count);
    if (count > limit) return count;
  }
  return count;
}

function syntaxFindings(file: string, { document, lines }: LocatedDocument): readonly Finding[] {
  const errors: readonly YAMLError[] = [...document.errors, ...document.warnings];
  const exhausted = errors.find(({ code }) => code === "RESOURCE_EXHAUSTION");
  if (exhausted !== undefined) return [finding(file, positionAt(lines, exhausted.pos[0]), "nested too deeply")];
  return errors.map((error) => finding(file, positionAt(lines, error.pos[0]), describeYamlError(error)));
}

/**
 * Finds unknown anchors, which the parser accepts, and duplicate keys, for which the parser's own checks take quadratic
 * time.
 */
function nodeFindings(file: string, { document, lines }: LocatedDocument): readonly Finding[] {
  const findings: Finding[] = [];
  let aliases = 0;
  const add = (node: Node, rule: string, message: string): void =>
    void findings.push({ ...finding(file, positionAt(lines, node.range?.[0] ?? 0), message), rule });
  const anchors = new Set<string | undefined>();
  visit(document, {
    Value: (_key, { anchor }) => void anchors.add(anchor),
    Map(_key, { anchor, items }) {
      anchors.add(anchor);
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) add(key, "duplicate-key", "this key is there already; keep one of them");
        seen.add(key.value);
      }
    },
    Alias(_key, alias) {
      aliases += 1;
      if (aliases > MAX_ALIASES) {
        add(alias, "yaml-syntax", `there are more than ${MAX_ALIASES} aliases`);
        return visit.BREAK;
      }
      if (!anchors.has(alias.source)) add(alias, "yaml-syntax", `no anchor "&${alias.source}" stands before this`);
      return undefined;
    },
  });
  return findings;
}

function describeYamlError({ code, message }: YAMLError): string {
  if (code === "MULTIPLE_DOCS") return "a second document begins here; one file holds one";
  return message.replace(/^[A-Z](?=[a-z])/u, (letter) => letter.toLowerCase());
}

/** The parser quotes what it did not expect, which may be a pasted secret. */
function finding(file: string, position: { line: number; column: number }, message: string): Finding {
  return { file, ...position, rule: "yaml-syntax", message: redact(message) };
}

/**
 * Characters that look like a space but that YAML treats as letters. They get into text that people copy from web
 * pages, chats and word processors.
 */
const SPACE_LOOKALIKES = /[\u00A0\u2000-\u200A\u202F\u3000]/gu;

/** Where YAML wants a space: in the indentation, after `:`, `,` or `{`, before `#` or `}`, and at the end of a line. */
const IN_SYNTAX = new RegExp(
  `${SPACE_LOOKALIKES.source}(?:(?<=(?:^[ -]{0,200}|[:,{[] ?).)|(?= ?[#}\\],:]|\\r?$))`,
  "u",
);

type YamlParseResult =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly findings: readonly Finding[] };
type SyntaxCause = SourcePosition & { readonly message: string };

/** Finds mistakes that the parser does not name, because it reports only the errors that follow from them. */
function findSyntaxCauses(text: string): readonly SyntaxCause[] | undefined {
  const toCause = (message: string): readonly SyntaxCause[] => [{ line: 1, column: 1, message }];
  if (text.trimStart().startsWith("```")) return toCause("this is a Markdown code block; remove the lines with ```");
  if (text.includes("\r") && !text.includes("\n")) return toCause("its lines end in CR alone; save it with LF or CRLF");
  return undefined;
}

/**
 * Finds no-break spaces and tabs that make YAML read a text differently from how it looks. The text is parsed again
 * with plain spaces, and they are reported only if the result differs. Inside a sentence or quotes they are allowed.
 */
function findBadWhitespace(
  text: string,
  reading: YamlParseResult,
  read: (text: string) => YamlParseResult,
): readonly SyntaxCause[] {
  const cleaned = text.replaceAll(SPACE_LOOKALIKES, " ");
  if (cleaned !== text && differs(reading, read(cleaned))) {
    const inSyntax = find(text, IN_SYNTAX);
    return inSyntax.length > 0 ? inSyntax : find(text, SPACE_LOOKALIKES);
  }
  return reading.ok ? [] : tabsNear(text, reading.findings);
}

function differs(written: YamlParseResult, cleaned: YamlParseResult): boolean {
  if (!cleaned.ok)
    return (
      !written.ok && findingPositions(written.findings).some((at) => !findingPositions(cleaned.findings).includes(at))
    );
  return !written.ok || normalizeSpaces(written.value) !== normalizeSpaces(cleaned.value);
}

function findingPositions(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ line, column }) => `${line}:${column}`);
}

/** Normalises the spaces in sentences but not in single words, because a space around a name changes the name. */
function normalizeSpaces(value: unknown): string {
  const tidy = (_key: string, held: unknown): unknown =>
    typeof held === "string" && /\s/u.test(held.trim()) ? held.trim().replaceAll(/\s+/gu, " ") : held;
  return JSON.stringify(value, tidy).replaceAll(SPACE_LOOKALIKES, " ");
}

/**
 * Finds tabs in the indentation near the first finding. The parser reports most such tabs itself. But after an unquoted
 * text, it reads the line with the tab as a continuation, and reports the previous line instead.
 */
function tabsNear(text: string, [first]: readonly Finding[]): readonly SyntaxCause[] {
  if (first === undefined || /\btabs?\b/u.test(first.message)) return [];
  return find(text, /\t(?<=^ {0,200}\t)(?=.*\S)/u).filter(({ line }) => line === first.line + 1 || line === first.line);
}

/** Finds the first match of each line that is no comment. */
function find(text: string, pattern: RegExp): readonly SyntaxCause[] {
  return text.split("\n").flatMap((line, index) => {
    const at = /^ *#/u.test(line) ? -1 : line.search(pattern);
    return at === -1 ? [] : [{ line: index + 1, column: at + 1, message: describeBadCharacter(line.charAt(at)) }];
  });
}

function describeBadCharacter(character: string): string {
  if (character === "\t") return "tabs are not allowed as indentation";
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  const name = "\u00A0\u2007\u202F".includes(character) ? "a no-break space" : "a typographic space";
  return `here is ${name} (U+${code}), which YAML reads as a letter; type a plain space instead`;
}
