import { z } from "zod";
import type { Call, CallOutput } from "../../config/sections/calls.ts";
import { valueAt } from "../../lib/document/schema-at.ts";
import { FailureError } from "../../lib/failure.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import { redact } from "../../lib/secret.ts";
import { compilePattern, MAX_MATCHED } from "../../runbook/pattern.ts";
import type { Values } from "../action.ts";

/** The response of Vault, a service or a program. It may hold secrets: only `pick` reads it. */
export type CallResponse = { readonly text: string; readonly json: unknown };

export function parseResponse(text: string): CallResponse {
  try {
    return { text, json: JSON.parse(text.replace(/^\uFEFF/u, "")) };
  } catch {
    return { text, json: undefined };
  }
}

/** A run stores every output, and people read it. */
const MAX_TEXT = 1000;
const MAX_ITEMS = 1000;

const TYPES: Readonly<Record<CallOutput["type"], z.ZodType<Values[string]>>> = {
  string: z.string(),
  int: z.int(),
  number: z.number(),
  bool: z.boolean(),
  list: z.array(z.string()).max(MAX_ITEMS),
};

export function declaredOutputs({ outputs }: Call): Record<string, z.ZodType> {
  const entries = Object.entries(outputs).map(
    ([name, { type, description = "" }]) => [name, TYPES[type].optional().describe(description)] as const,
  );
  return Object.fromEntries(entries);
}

/** The field or the first match; undefined if the response has none. */
export function pick({ json, pattern }: Pick<CallOutput, "json" | "pattern">, reply: CallResponse): unknown {
  if (json !== undefined) return valueAt(reply.json, json.split(".")) ?? undefined;
  return matchesOf(pattern ?? "", reply)[0];
}

/** The text is redacted first: a match may be a part of a secret, which redaction would not recognise. */
function matchesOf(pattern: string, { text }: CallResponse): readonly string[] {
  const compiled = compilePattern(pattern, "part");
  if (typeof compiled === "string") throw new Error(`${compiled}: the configuration was not checked`);
  return redact(text)
    .split(/\r?\n/u)
    .flatMap((line) => compiled.find(line.slice(0, MAX_MATCHED)) ?? []);
}

/** Throws `invalid-answer`, whose message never quotes the response. */
export function readOutputs(call: Call, reply: CallResponse): Values {
  const entries = Object.entries(call.outputs).flatMap(([name, output]) => {
    const { type, pattern, json, optional } = output;
    const found = type === "list" && pattern !== undefined ? matchesOf(pattern, reply) : pick(output, reply);
    if (found === undefined && optional) return [];
    const parsed = parseUntrusted(TYPES[type], convertValue(found, type));
    if (parsed.success) return [[name, parsed.data] as const];
    const source = json === undefined ? "match of its pattern" : `field ${json}`;
    const lack = json !== undefined && reply.json === undefined ? "is not JSON" : `has no ${source}`;
    const wanted = type === "list" ? `list of at most ${MAX_ITEMS} texts` : type;
    const why = found === undefined ? `the answer ${lack}` : `the ${source} is no ${wanted}`;
    const done = call.danger === "reading" ? "" : "the call was made and succeeded, but ";
    throw new FailureError({
      reason: "invalid-answer",
      retryable: false,
      message: `cannot read the output "${name}" of ${call.name}: ${done}${why}; correct it under calls, or mark it optional`,
    });
  });
  return Object.fromEntries(entries);
}

function convertValue(value: unknown, type: CallOutput["type"]): unknown {
  if (type === "list") return Array.isArray(value) ? value.map(shownValue) : undefined;
  if (type === "string") return shownValue(value);
  if (typeof value !== "string") return value;
  return parseResponse(value.trim()).json;
}

/** Whether `shownValue` or a pattern gave all of a value. */
export function isComplete(shown: string): boolean {
  return shown.length <= MAX_TEXT && !shown.includes("<redacted");
}

/** A single value as text that may be stored; undefined for a map or a list, which may hold anything. */
export function shownValue(value: unknown): string | undefined {
  if (typeof value !== "string" && typeof value !== "number" && typeof value !== "boolean") return undefined;
  const text = redact(String(value).replaceAll(/[^\P{C}\n]/gu, " "));
  return text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT).toWellFormed()}…` : text;
}
