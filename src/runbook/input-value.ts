import { formatDuration, parseDuration } from "../lib/duration.ts";
import type { Json } from "../lib/json.ts";
import { suggestion } from "../lib/nearest.ts";
import { describePattern } from "./describe-pattern.ts";
import { fitsPattern } from "./pattern-example.ts";
import type { AnswerSpec, Input } from "./input-schema.ts";

/** The type and limits of an input or an answer. */
export type ValueSpec = Input | AnswerSpec;

/** The value as expressions see it, or why it is invalid. `why` continues a sentence that begins with `input "x"`. */
export type ValueReading = { readonly ok: true; readonly value: Json } | { readonly ok: false; readonly why: string };

/** Limit for any typed value. It also bounds the time for matching a pattern. */
export const MAX_TEXT = 200;

const BOOLEAN_KEYWORDS: ReadonlyMap<string, boolean> = new Map([
  ["true", true],
  ["yes", true],
  ["false", false],
  ["no", false],
]);

/**
 * Parses text from a person, link or alert: `3`, `yes`, `5m` (300 seconds). Never throws, and never repeats the text.
 */
export function readInputText(spec: ValueSpec, given: string): ValueReading {
  if (given.length > MAX_TEXT) return invalid(`is longer than ${MAX_TEXT} characters`);
  if (spec.type === "string") return readString(spec, given);
  const text = given.trim();
  if (spec.type === "int")
    return /^[+-]?\d+$/u.test(text) ? readInputValue(spec, Number(text)) : invalid("must be a whole number");
  if (spec.type === "duration") return readDuration(spec, text);
  if (spec.type !== "bool") return readInputValue(spec, text);
  const value = BOOLEAN_KEYWORDS.get(text.toLowerCase());
  return value === undefined ? invalid("must be yes or no") : { ok: true, value };
}

/** Checks a typed value, as from the `with` of an `include`. A duration may be text (`5m`) or whole seconds. */
export function readInputValue(spec: ValueSpec, value: Json): ValueReading {
  switch (spec.type) {
    case "int":
      return Number.isSafeInteger(value) ? within(spec, value as number) : invalid("must be a whole number");
    case "duration":
      if (typeof value === "string") return readDuration(spec, value);
      return Number.isSafeInteger(value) ? withinTime(spec, value as number) : invalid("must be a time like 30s or 5m");
    case "bool":
      return typeof value === "boolean" ? { ok: true, value } : invalid("must be true or false");
    default:
      return typeof value === "string" ? readName(spec, value) : invalid("must be text");
  }
}

/** The default as expressions see it; undefined if a value is required. */
export function inputDefault(spec: ValueSpec): Json | undefined {
  return spec.type === "duration" && spec.default !== undefined ? spec.default / 1000 : spec.default;
}

export function defaultText(spec: ValueSpec): string | undefined {
  if (spec.default === undefined) return undefined;
  if (spec.type === "duration") return formatDuration(spec.default).replaceAll(" ", "");
  return spec.type === "bool" ? (spec.default ? "yes" : "no") : String(spec.default);
}

/** A hint for the input field; undefined if a list of choices makes it unnecessary. */
export function valueHint(spec: ValueSpec): string | undefined {
  if (spec.type === "bool") return "yes or no";
  if (spec.type === "string") return textHint(spec);
  if (spec.type !== "int" && spec.type !== "duration") return undefined;
  const write = spec.type === "int" ? String : formatDuration;
  const bounds = [
    ...(spec.min === undefined ? [] : [`at least ${write(spec.min)}`]),
    ...(spec.max === undefined ? [] : [`at most ${write(spec.max)}`]),
  ];
  return [spec.type === "int" ? "A whole number" : "A time like 30s, 5m or 1h30m", ...bounds].join(", ");
}

type Spec<T extends ValueSpec["type"]> = Extract<ValueSpec, { type: T }>;

function readName(spec: Spec<"string" | "enum" | "node" | "cluster">, value: string): ValueReading {
  if (value.length > MAX_TEXT) return invalid(`is longer than ${MAX_TEXT} characters`);
  if (spec.type === "enum" && !spec.options.includes(value))
    return invalid(`must be one of ${spec.options.join(", ")}${optionHint(value, spec.options)}`);
  if (spec.type === "string" && spec.pattern !== undefined && !fitsPattern(spec.pattern, value))
    return invalid(`must be ${describePattern(spec.pattern) ?? "in the form that the runbook describes"}`);
  return spec.type !== "string" && value === "" ? invalid("must not be empty") : { ok: true, value };
}

/** A default, or an example in the description, already shows the form. */
function textHint({
  pattern,
  description = "",
  default: preset = "",
}: Spec<"string"> & Pick<Input, "description">): string | undefined {
  const form =
    pattern === undefined || preset !== "" || /\b(?:like|such as|example)\b/u.test(description)
      ? undefined
      : describePattern(pattern);
  return form === undefined ? undefined : `Must be ${form}`;
}

/** Release notes write `v2.8.0` where Vault reports `2.8.0`. */
function readString(spec: Spec<"string">, text: string): ValueReading {
  const reading = readInputValue(spec, text);
  return reading.ok || !/^v\d+[.]\d/iu.test(text) ? reading : readInputValue(spec, text.slice(1));
}

function optionHint(value: string, options: readonly string[]): string {
  const hint = suggestion(value, options);
  return hint.startsWith("; did you mean") ? hint : "";
}

function readDuration(spec: Spec<"duration">, text: string): ValueReading {
  const milliseconds = text.length > MAX_TEXT ? undefined : parseDuration(text);
  if (milliseconds === undefined) return invalid("must be a time with its unit, like 30s, 5m or 1h30m");
  return Number.isSafeInteger(milliseconds / 1000)
    ? withinTime(spec, milliseconds / 1000)
    : invalid("must be whole seconds");
}

function withinTime(spec: Spec<"duration">, seconds: number): ValueReading {
  if (seconds < 0) return invalid("must not be negative");
  if (spec.min !== undefined && seconds * 1000 < spec.min)
    return invalid(`must be at least ${formatDuration(spec.min)}`);
  if (spec.max !== undefined && seconds * 1000 > spec.max)
    return invalid(`must be at most ${formatDuration(spec.max)}`);
  return { ok: true, value: seconds };
}

function within({ min, max }: Spec<"int">, value: number): ValueReading {
  if (!Number.isSafeInteger(value)) return invalid("must be a whole number");
  if (min !== undefined && value < min) return invalid(`must be at least ${min}`);
  if (max !== undefined && value > max) return invalid(`must be at most ${max}`);
  return { ok: true, value };
}

function invalid(why: string): ValueReading {
  return { ok: false, why };
}

/** The answers to choose from; empty if the value is typed. */
export function optionsOf(spec: ValueSpec): readonly string[] {
  if (spec.type === "bool") return ["yes", "no"];
  return spec.type === "enum" ? spec.options : [];
}
