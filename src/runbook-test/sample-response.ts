import { stringify } from "yaml";
import type { Call, CallOutput, CallProof } from "../config/sections/calls.ts";
import type { Json } from "../lib/json.ts";
import { RESPONSE_PREFIX, placeholdersIn } from "../vocabulary/placeholders.ts";
import type { ScriptedResponse, CustomCalls, Reply, ResponseTarget } from "./scripted-response.ts";

type Sample = Omit<ScriptedResponse, "with">;

/** The lines to add to a test, so that this call, program or probe succeeds. */
export function sampleLines({ kind, name }: ResponseTarget, { calls, exec }: CustomCalls): readonly string[] {
  const call = kind === "call" ? calls.find((each) => each.name === name) : undefined;
  const verify = exec.find((each) => each.name === name)?.verify;
  const sample: Sample =
    call !== undefined
      ? sampleResponse(call)
      : kind === "probe"
        ? { probe: name, status: 200 }
        : { exec: name, exit: 0, ...(verify && { proof: { before: notDone(verify), after: { exit: 0 } } }) };
  const lines = Object.entries(sample).map(
    ([key, value]) =>
      `${key}: ${stringify(value, { collectionStyle: "flow", lineWidth: 0, blockQuote: false }).trim()}`,
  );
  return ["answers:", ...lines.map((line, index) => `${index === 0 ? "  - " : "    "}${line}`)];
}

/** A successful response with every field that the call reads. What a `pattern` looks for cannot be guessed. */
export function sampleResponse(call: Call): Sample {
  const { name, program, http, deliver, proof } = call;
  const delivered = placeholdersIn(JSON.stringify(deliver?.body ?? {})).filter((each) =>
    each.startsWith(RESPONSE_PREFIX),
  );
  const content = contentOf([
    ...Object.values(call.outputs).map((output) => ({ ...output, value: VALUES[output.type] })),
    ...delivered.map((field) => ({ json: field.slice(RESPONSE_PREFIX.length), value: "example" })),
  ]);
  const reads = call.danger === "reading" && call.request !== undefined;
  return {
    call: name,
    ...(program === undefined
      ? requestReply(content ?? (reads ? { data: {} } : undefined), http?.expect?.[0])
      : programReply(content, program.expect[0])),
    ...(deliver && { deliver: { status: deliver.expect?.[0] ?? 200 } }),
    ...(proof && { proof: sampleProof(proof) }),
  };
}

const VALUES: Readonly<Record<CallOutput["type"], Json>> = {
  string: "example",
  int: 1,
  number: 1,
  bool: true,
  list: ["example"],
};

function sampleProof(proof: CallProof): NonNullable<ScriptedResponse["proof"]> {
  const { program, equals, changes, gone, lacks } = proof;
  const giving = (value: Json): Reply => {
    const content = contentOf([{ ...proof, value }]);
    return program === undefined ? requestReply(content ?? { data: {} }) : programReply(content);
  };
  const nothing = program === undefined ? { status: 404 } : notDone(program);
  if (lacks !== undefined) return { before: requestReply({ data: { keys: [lacks] } }), after: nothing };
  if (gone) return { before: giving(1), after: nothing };
  if (changes) return { before: giving(1), after: giving(2) };
  return equals === undefined
    ? { before: nothing, after: giving(1) }
    : { before: giving("other"), after: giving(equals) };
}

function notDone({ notDone: [exit = 1] }: { readonly notDone: readonly number[] }): Reply {
  return { exit };
}

function requestReply(body: Json | undefined, status = body === undefined ? 204 : 200): Reply {
  return { status, ...(body !== undefined && { body }) };
}

function programReply(content: Json | undefined, exit = 0): Reply {
  if (content === undefined) return { exit };
  return { exit, output: typeof content === "string" ? content : JSON.stringify(content) };
}

type Field = Pick<CallOutput, "json" | "pattern"> & { readonly value: Json };

function contentOf(fields: readonly Field[]): Json | undefined {
  const patterns = fields.flatMap(({ pattern }) => (pattern === undefined ? [] : [`A LINE THAT FITS ${pattern}`]));
  if (patterns.length > 0) return patterns.join("\n");
  return fields.reduce<Json | undefined>(
    (held, { json, value }) => (json === undefined ? held : withField(held, json.split("."), value)),
    undefined,
  );
}

/** A position in a list becomes a key of a map, which a call reads alike. */
function withField(held: Json | undefined, [key, ...rest]: readonly string[], value: Json): Json {
  if (key === undefined) return value;
  const map = (typeof held === "object" && held !== null ? held : {}) as Readonly<Record<string, Json>>;
  return { ...map, [key]: withField(map[key], rest, value) };
}
