import { z } from "zod";
import { nearest, suggestion } from "../nearest.ts";
import { redact } from "../secret.ts";
import type { DocumentPath } from "./positions.ts";
import { bareSchema, meantOption, schemaAt, valueAt, type ChooseOption } from "./schema-at.ts";

export type DocumentProblem = {
  readonly path: DocumentPath;
  readonly on: "key" | "value";
  readonly rule: "unknown-key" | "missing-key" | "invalid-value" | "too-much";
  readonly message: string;
};

/** A value and the schema that it was checked against. */
export type ValidationContext = {
  readonly schema: z.core.$ZodType;
  readonly value: unknown;
  readonly choose: ChooseOption;
};

/**
 * At most this many unknown keys per map: one more than the findings that are shown, so that "there are more" appears.
 */
const MAX_KEYS = 101;

/**
 * Describes a zod issue for the file's author: what was expected, and the nearest known name. One issue can give
 * several problems.
 */
export function explainIssue(issue: z.core.$ZodIssue, context: ValidationContext): readonly DocumentProblem[] {
  const { path } = issue;
  const value = valueAt(context.value, path);
  if (issue.code === "unrecognized_keys")
    return issue.keys.slice(0, MAX_KEYS).map((key) => unknownKey(path, key, context));
  if (issue.code === "invalid_union") return explainUnion(issue, context);
  if (issue.code === "invalid_key") {
    const why = issue.issues[0]?.message ?? "another name";
    return [{ path, on: "key", rule: "invalid-value", message: `${nameOf(path)} must be ${why}` }];
  }
  if (path.length > 0 && (value === undefined || value === null)) return [absent(path, value, describeExpected(issue))];
  return [{ path, on: "value", rule: "invalid-value", message: `${nameOf(path)} ${describeIssue(issue, value)}` }];
}

function unknownKey(path: DocumentPath, key: string, { schema, value, choose }: ValidationContext): DocumentProblem {
  const found = schemaAt(schema, value, path, choose);
  const chosen =
    found instanceof z.ZodUnion ? (meantOption(found, valueAt(value, path), choose) ?? onlyMapOf(found)) : found;
  const bare = chosen === undefined || typeof chosen === "string" ? undefined : bareSchema(chosen);
  const known = bare instanceof z.ZodObject ? Object.keys(bare.shape) : [];
  const cut = nearest(key, known) === undefined ? keyOfCutText(valueAt(value, path), key, known) : undefined;
  const advice =
    cut === undefined
      ? suggestion(key, known)
      : `; if it is part of "${cut}", put the text in quotes: between { and } a comma ends it`;
  return { path: [...path, key], on: "key", rule: "unknown-key", message: `unknown key "${hideLogin(key)}"${advice}` };
}

function onlyMapOf({ options }: z.ZodUnion): z.core.$ZodType | undefined {
  const maps = options.filter((option) => bareSchema(option) instanceof z.ZodObject);
  return maps.length === 1 ? maps[0] : undefined;
}

/**
 * YAML reads `{ title: one, two }` as a title "one" and a key "two" without a value. Gives the key of the text that may
 * have been cut so.
 */
function keyOfCutText(map: unknown, key: string, known: readonly string[]): string | undefined {
  if (typeof map !== "object" || map === null || (valueAt(map, [key]) !== null && !key.includes(" "))) return undefined;
  const entries = Object.entries(map);
  const at = entries.findIndex(([name]) => name === key);
  const [name, text] = entries.slice(0, at).findLast(([each]) => known.includes(each)) ?? [];
  return typeof text === "string" ? name : undefined;
}

function absent(path: DocumentPath, value: unknown, wanted: string): DocumentProblem {
  const state = value === undefined ? "is missing" : "is empty";
  return { path, on: "key", rule: "missing-key", message: `${nameOf(path)} ${state}; it must be ${wanted}` };
}

function explainUnion(issue: z.core.$ZodIssueInvalidUnion, context: ValidationContext): readonly DocumentProblem[] {
  const { path } = issue;
  const value = valueAt(context.value, path);
  if ("options" in issue && issue.options !== undefined) return [notAnOption(path, value, issue.options.map(String))];
  const union = schemaAt(context.schema, context.value, path, context.choose);
  const chosen = union instanceof z.ZodUnion ? chooseOption(union, value, issue, context.choose) : undefined;
  const wanted = typeof chosen === "string" ? chosen : describeUnionOptions(issue);
  if (value === undefined || value === null) return [absent(path, value, wanted)];
  if (chosen === undefined || typeof chosen === "string") {
    const isMap = typeof value === "object" && !Array.isArray(value);
    const given = typeof chosen === "string" && isMap ? "" : `, not ${describeValue(value)}`;
    return [{ path, on: "value", rule: "invalid-value", message: `${nameOf(path)} must be ${wanted}${given}` }];
  }
  return explainOption(chosen, path, context);
}

function explainOption(
  option: z.core.$ZodType,
  path: DocumentPath,
  context: ValidationContext,
): readonly DocumentProblem[] {
  // An item is named after its list, so the key above the option is kept.
  const key = path.slice(-1).filter((last) => typeof last === "string" && option instanceof z.ZodArray);
  const [name] = key;
  const found = valueAt(context.value, path);
  const [schema, value] = name === undefined ? [option, found] : [z.object({ [name]: option }), { [name]: found }];
  const issues = z.safeParse(schema, value).error?.issues ?? [];
  const above = path.slice(0, path.length - key.length);
  return issues
    .flatMap((issue) => explainIssue(issue, { ...context, schema, value }))
    .map((problem) => ({ ...problem, path: [...above, ...problem.path] }));
}

/** The discriminating key is missing or has an unknown value. */
function notAnOption(path: DocumentPath, value: unknown, options: readonly string[]): DocumentProblem {
  const wanted = `one of ${options.join(", ")}`;
  if (value === undefined || value === null) return absent(path, value, wanted);
  const message = `${nameOf(path)} must be ${wanted}, not ${quoteValue(value)}${nearestOf(options, value)}`;
  return { path, on: "value", rule: "invalid-value", message };
}

/** Falls back to the only option that takes this kind of value (text, list, map). */
function chooseOption(
  union: z.ZodUnion,
  value: unknown,
  issue: z.core.$ZodIssueInvalidUnion,
  choose: ChooseOption,
): z.core.$ZodType | string | undefined {
  const known = meantOption(union, value, choose);
  if (known !== undefined) return known;
  const right = union.options.filter((_, index) => !isWrongKind(issue.errors[index] ?? []));
  return right.length === 1 ? right[0] : undefined;
}

function isWrongKind(issues: readonly z.core.$ZodIssue[]): boolean {
  return issues.some(({ code, path }) => code === "invalid_type" && path.length === 0);
}

function describeUnionOptions(issue: z.core.$ZodIssueInvalidUnion): string {
  const firsts = issue.errors.flatMap(([first]) => (first === undefined ? [] : [first]));
  const kinds = firsts.map((first) => (first.path.length === 0 ? describeExpected(first) : "a map"));
  return [...new Set(kinds)].join(" or ");
}

/** Prefers a message that the schema supplies. Zod's own messages begin with "Invalid". */
function describeExpected(issue: z.core.$ZodIssue): string {
  if (issue.code === "invalid_type" && !issue.message.startsWith("Invalid")) return issue.message;
  if (issue.code === "invalid_value") return `one of ${issue.values.map(String).join(", ")}`;
  return issue.code === "invalid_type" ? (TYPES[issue.expected] ?? issue.expected) : "given";
}

const TYPES: Readonly<Record<string, string>> = {
  string: "text",
  int: "a whole number",
  number: "a number",
  boolean: "true or false",
  array: "a list",
  object: "a map",
  record: "a map",
};

function describeIssue(issue: z.core.$ZodIssue, value: unknown): string {
  switch (issue.code) {
    case "invalid_type":
      return `must be ${describeExpected(issue)}, not ${describeValue(value)}`;
    case "invalid_value":
      return `must be ${describeExpected(issue)}, not ${quoteValue(value)}${nearestOf(issue.values.map(String), value)}`;
    case "invalid_format":
      return issue.format === "url"
        ? `must be an address like https://vault-0.example:8200, not ${quoteValue(hideLogin(String(value)))}`
        : `must be ${issue.message}, not ${quoteValue(value)}`;
    case "too_small":
      return `must ${describeSize(issue.origin, "at least", Number(issue.minimum))}`;
    case "too_big":
      return `must ${describeSize(issue.origin, "at most", Number(issue.maximum))}`;
    default:
      return `is refused: ${issue.message}`;
  }
}

function nearestOf(options: readonly string[], value: unknown): string {
  const hint = typeof value === "string" ? suggestion(value, options) : "";
  return hint.startsWith("; did you mean") ? hint : "";
}

function describeSize(origin: string, bound: string, count: number): string {
  if (origin === "string" && bound === "at least" && count === 1) return "not be empty";
  if (origin === "string") return `have ${bound} ${count} characters`;
  if (origin === "array") return `have ${bound} ${count} ${count === 1 ? "item" : "items"}`;
  return `be ${bound} ${count}`;
}

/** Names the thing at a path for people: `"title"`, `item 2 of "steps"`, `the file`. */
function nameOf(path: DocumentPath): string {
  const last = path.at(-1);
  if (last === undefined) return "the file";
  return typeof last === "number" ? `item ${last + 1} of ${nameOf(path.slice(0, -1))}` : `"${String(last)}"`;
}

/** Says what kind of value something is, never its content, which may be a secret in the wrong place. */
function describeValue(value: unknown): string {
  if (value === null || value === undefined) return "nothing";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "string") return "text";
  if (typeof value === "number") return Number.isInteger(value) ? "a number" : String(value);
  return typeof value === "boolean" ? String(value) : "a map";
}

/** Quotes a short value such as a name or an address, shortened and redacted. */
function quoteValue(value: unknown): string {
  if (typeof value !== "string") return describeValue(value);
  const safe = redact(value);
  return JSON.stringify(safe.length > 60 ? `${safe.slice(0, 60)}…` : safe);
}

/**
 * Hides the parts of an address that may be secret: everything before its last `@`, and its query. The address need not
 * be valid.
 */
function hideLogin(address: string): string {
  return address.replace(/^([a-z]+:\/\/)?.*@/isu, "$1…@").replace(/\?.*/su, "?…");
}
