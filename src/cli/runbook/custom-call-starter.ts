import { fillHttp, httpText } from "../../actions/own/http-request.ts";
import { fillArgv, inputSchema, type FilledCall } from "../../actions/own/values.ts";
import { fillRequest, requestText } from "../../actions/own/vault-request.ts";
import { argvText } from "../../actions/shared/programs.ts";
import type { Call } from "../../config/sections/calls.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { Json } from "../../lib/json.ts";
import { RESPONSE_PREFIX, asText, fillJson, placeholdersIn } from "../../vocabulary/placeholders.ts";
import { sampleResponse } from "../../runbook-test/sample-response.ts";
import { inputDefault, readInputText } from "../../runbook/input-value.ts";
import { flowYaml, type Starter } from "./starters.ts";

type Spec = Call["inputs"][string];

/** The inputs that a step must give, which become those of the runbook. */
export function requiredInputs(call: Call): readonly (readonly [string, Spec])[] {
  return Object.keys(inputSchema(call).shape)
    .map((name) => [name, call.inputs[name] ?? { type: "node" }] as const)
    .filter(([, spec]) => spec.default === undefined);
}

/** A value for the test; undefined if only a person can tell what fits a pattern. */
export function guessExample(spec: Spec): string | undefined {
  if (spec.type === "enum") return spec.options[0];
  if (spec.type === "int") return String(spec.min ?? Math.min(1, spec.max ?? 1));
  if (spec.type === "duration") return durationText(spec.min ?? spec.max ?? 60_000);
  const guess = { node: "vault-1", bool: "yes", string: "example" }[spec.type];
  return readInputText(spec, guess).ok ? guess : undefined;
}

/** `examples` has a valid value for each required input. Throws `refused` for one that the call would refuse. */
export function starterFor(call: Call, examples: Readonly<Record<string, string>>): Starter {
  const inputs = requiredInputs(call);
  const clusterName = call.clusters?.[0] ?? "prod";
  const values = valuesOf(call, examples, clusterName);
  const response = fillJson(sampleResponse(call) as Json, (name) => values[name] ?? `{${name}}`);
  const shown = Object.keys(call.outputs).map((name) => ({
    when: `has(result.${name})`,
    say: `${name}: \${result.${name}}.`,
  }));
  return {
    rollback: "TODO Say how to go back, or why there is no way back.",
    inputs: Object.fromEntries(
      inputs.map(([name, spec]) => [
        name,
        { spec: flowYaml(asWritten(spec)), example: flowYaml(examples[name] ?? "") },
      ]),
    ),
    with: Object.fromEntries(inputs.map(([name]) => [name, `\${inputs.${name}}`])),
    ...(shown.length > 0 && { shows: shown }),
    ...(clusterName !== "prod" && { cluster: flowYaml({ name: clusterName }) }),
    own: {
      clusterName,
      answer: flowYaml(response),
      sent: expectedCalls({ call, values }),
      callsVault: call.request !== undefined,
    },
  };
}

/** The parser has turned durations into milliseconds. */
function asWritten(spec: Spec): object {
  if (spec.type !== "duration") return spec;
  const { min, max } = spec;
  return {
    ...spec,
    ...(min !== undefined && { min: durationText(min) }),
    ...(max !== undefined && { max: durationText(max) }),
  };
}

function durationText(milliseconds: number): string {
  return formatDuration(milliseconds).replaceAll(" ", "");
}

/** The values of the call's placeholders on the simulated cluster. */
function valuesOf(call: Call, examples: Readonly<Record<string, string>>, cluster: string): FilledCall["values"] {
  const declared = Object.entries(call.inputs).map(([name, spec]): [string, Json] => {
    const reading = readInputText(spec, examples[name] ?? "");
    return [name, inputDefault(spec) ?? (reading.ok ? reading.value : null)];
  });
  const given: FilledCall["values"] = { ...examples, ...Object.fromEntries(declared) };
  return { ...given, cluster, address: `https://${asText(given["node"] ?? "")}.${cluster}.example:8200` };
}

/** The entries for a test's `expect.calls`. */
function expectedCalls(filled: FilledCall): readonly string[] {
  const { request, http, program, deliver } = filled.call;
  const fields = placeholdersIn(JSON.stringify(deliver ?? {})).filter((name) => name.startsWith(RESPONSE_PREFIX));
  const withOutputs = {
    ...filled,
    values: { ...filled.values, ...Object.fromEntries(fields.map((name) => [name, "example"])) },
  };
  return [
    request && requestText(fillRequest(filled, request)),
    http && httpText(fillHttp(filled, "call", http)),
    program && argvText(fillArgv(filled, program.argv)),
    deliver && httpText(fillHttp(withOutputs, "deliver", deliver)),
  ].filter((text) => text !== undefined);
}
