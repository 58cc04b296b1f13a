import type { DocumentPath } from "../lib/document/positions.ts";
import { RESPONSE_PREFIX, placeholdersIn } from "../vocabulary/placeholders.ts";
import { RESERVED_NAMES } from "../runbook/expression/types.ts";
import { compilePattern } from "../runbook/pattern.ts";
import { isSecretName } from "./secret-name.ts";
import type { Call, CallOutput, CallProof } from "./sections/calls.ts";

/** A path within one call, and the error there. */
export type Mistake = readonly [path: DocumentPath, message: string];

/** Checks the outputs that a call takes from its response. */
export function* checkOutputs(call: Call): Generator<Mistake> {
  const given = implicitOutput(call);
  for (const [name, output] of Object.entries(call.outputs)) {
    const at = ["outputs", name];
    if (name === given) yield [at, `the call gives "${name}" by itself; remove this output, or give it another name`];
    else if (RESERVED_NAMES.has(name)) yield [at, `expressions cannot read "${name}"; choose another name`];
    else if (isSecretName(name)) yield [at, `"${name}" ${IS_SECRET}`];
    else if (output.json === undefined && output.pattern === undefined)
      yield [at, "say where it is in the answer: `json`, like data.latest_version, or `pattern`"];
    else yield* checkPick(call, output, { at, isOfVault: call.request !== undefined });
  }
}

/** The output that a call has without declaring it. */
function implicitOutput({ program, http, deliver }: Call): string {
  if (program !== undefined) return "exit_code";
  return http === undefined && deliver === undefined ? "found" : "status";
}

export function* checkProof(call: Call): Generator<Mistake> {
  const { proof } = call;
  if (proof === undefined) return;
  const sources = [proof.request, proof.http, proof.program].filter((source) => source !== undefined);
  if (sources.length !== 1) yield [["proof"], "a proof reads one thing: give it `request`, `http` or `program`"];
  yield* checkPick(call, proof, { at: ["proof"], isOfVault: proof.request !== undefined });
  yield* checkDemand(proof);
  yield* checkListing(proof);
}

function* checkListing({ request, json, lacks }: CallProof): Generator<Mistake> {
  const isListing = request?.method === "LIST";
  if (lacks !== undefined && (!isListing || json !== undefined))
    yield [["proof", "lacks"], "`lacks` looks at the keys of a `request` with `method: LIST`, and takes no `json`"];
  else if (isListing && json === "data.keys")
    yield [["proof", "json"], 'data.keys is a list, not one value; to see that a key is gone, write `lacks: "{name}"`'];
}

function* checkDemand(proof: CallProof): Generator<Mistake> {
  const [demand, second] = [
    ...(["equals", "lacks"] as const).filter((key) => proof[key] !== undefined),
    ...(["changes", "gone"] as const).filter((key) => proof[key]),
  ];
  const picks = proof.json !== undefined || proof.pattern !== undefined;
  if (second !== undefined) yield [["proof", second], `\`${demand}\` is given already; keep one of them`];
  else if (demand === undefined || demand === "lacks") return;
  else if (demand !== "gone" && !picks) yield [["proof", demand], "say which value is meant: add `json` or `pattern`"];
  else if (demand === "gone" && (picks || proof.program !== undefined))
    yield [["proof", demand], "`gone` is for a request that finds nothing; it takes no program, `json` or `pattern`"];
}

const IS_SECRET = "looks like a secret, and runs store and show what they read; hand a secret on with `deliver`";

function* checkPick(
  call: Call,
  { json, pattern }: Pick<CallOutput, "json" | "pattern">,
  { at, isOfVault }: { readonly at: DocumentPath; readonly isOfVault: boolean },
): Generator<Mistake> {
  if (json !== undefined && isSecretField(call, json)) yield [[...at, "json"], `${json} ${IS_SECRET}`];
  if (pattern === undefined) return;
  const risk = patternMistake(pattern);
  if (json !== undefined) yield [[...at, "pattern"], "`json` is given already; keep one of them"];
  else if (isOfVault) yield [[...at, "pattern"], "Vault answers in JSON; name the field with `json`, like data.keys"];
  else if (risk !== undefined) yield [[...at, "pattern"], risk];
}

/** Everything below `data.data` is a value of the KV engine. What is delivered is a secret, unless it is an accessor. */
function isSecretField({ deliver }: Call, field: string): boolean {
  const isDelivered = placeholdersIn(JSON.stringify(deliver?.body ?? {})).some(
    (name) => `${RESPONSE_PREFIX}${field}.`.startsWith(`${name}.`) && !field.endsWith("accessor"),
  );
  return isDelivered || field.startsWith("data.data.") || isSecretName(field.replace(/(?:\.\d+)+$/u, ""));
}

export function patternMistake(pattern: string): string | undefined {
  const compiled = compilePattern(pattern, "part");
  return typeof compiled === "string" ? compiled : undefined;
}
