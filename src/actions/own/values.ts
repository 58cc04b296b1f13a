import { z } from "zod";
import type { Call } from "../../config/sections/calls.ts";
import type { Json } from "../../lib/json.ts";
import { asText, fillText, isPlainSegment, placeholdersIn } from "../../vocabulary/placeholders.ts";
import { inputDefault, readInputValue } from "../../runbook/input-value.ts";
import type { ActionContext, Values } from "../action.ts";
import { refusedCall } from "../shared/calls.ts";

/** The schema of a step's `with`. A call that mentions `{node}` or `{address}` also needs `node`. */
export function inputSchema(call: Call): z.ZodObject {
  const { request, http, program, deliver, proof } = call;
  const mentioned = placeholdersIn(JSON.stringify([request, http, program, deliver, proof]));
  const node = mentioned.includes("node") || mentioned.includes("address") ? { node: z.string().min(1) } : {};
  const declared = Object.entries(call.inputs).map(([name, spec]) => [name, fieldSchema(spec)] as const);
  return z.strictObject({ ...node, ...Object.fromEntries(declared) });
}

function fieldSchema(spec: Call["inputs"][string]): z.ZodType {
  const text = z.string();
  // A duration is `5m` or, from an expression, whole seconds.
  const types = { string: text, enum: text, node: text, int: z.int(), bool: z.boolean(), duration: z.any() };
  const checked = (types[spec.type] as z.ZodType<Json>)
    .superRefine((value, context) => {
      const reading = readInputValue(spec, value);
      if (!reading.ok) context.addIssue({ code: "custom", message: `it ${reading.why}` });
    })
    .describe(spec.description ?? "");
  const fallback = inputDefault(spec);
  return fallback === undefined ? checked : checked.default(fallback);
}

/** A call with the value of each of its placeholders. */
export type FilledCall = { readonly call: Call; readonly values: Values };

/** Throws `refused` if the call is not configured for the cluster, and `not-found` for an unknown node. */
export function fillCall(call: Call, { cluster }: Pick<ActionContext, "cluster">, input: Values): FilledCall {
  if (call.clusters?.includes(cluster.name) === false)
    throw refusedCall(
      `cannot use ${call.name} on ${cluster.name}: it is configured only for ${call.clusters.join(", ")}; add the cluster to its \`clusters\``,
    );
  const declared = Object.entries(call.inputs).map(([name, spec]) => {
    const reading = readInputValue(spec, input[name] ?? inputDefault(spec) ?? null);
    if (!reading.ok)
      throw refusedCall(`cannot use ${call.name}: "${name}" ${reading.why}; correct the step's \`with\``);
    return [name, spec.type === "node" ? cluster.node(asText(reading.value)).name : reading.value] as const;
  });
  const node = typeof input["node"] === "string" ? cluster.node(input["node"]) : undefined;
  const targetValues = { cluster: cluster.name, ...(node && { node: node.name, address: node.address }) };
  return { call, values: { ...Object.fromEntries(declared), ...targetValues } };
}

export function fillPlain({ values }: FilledCall, text: string): string {
  return fillText(text, (name) => asText(values[name] ?? ""));
}

/** Throws `refused` for a value that could lead to another path, whatever its input's pattern allows. */
export function fillPath({ call, values }: FilledCall, path: string): string {
  return fillText(path, (name) => {
    const value = asText(values[name] ?? "");
    if (isPlainSegment(value)) return value;
    throw refusedCall(
      `cannot use ${call.name}: the value of {${name}} could lead to another path; ` +
        `it may hold letters, digits and _ @ : = , ~ . -, but no "..", and may not begin with . or -`,
    );
  });
}

export function fillUrl(filled: FilledCall, url: string): string {
  const [path = "", ...query] = url.split("?");
  const escaped = (name: string): string => encodeURIComponent(asText(filled.values[name] ?? "").toWellFormed());
  return [fillPath(filled, path), ...query.map((part) => fillText(part, escaped))].join("?");
}

/** Throws `refused` for a value that a program could take for an option, or for a way out of a directory. */
export function fillArgv({ call, values }: FilledCall, argv: readonly string[]): readonly string[] {
  const argumentOf = (name: string): string => {
    const value = asText(values[name] ?? "");
    if (!/^-|^$|\p{Cc}|(?:^|\/)\.\.(?:\/|$)/u.test(value)) return value;
    throw refusedCall(
      `cannot run ${call.name}: the value of {${name}} could change what the program does; ` +
        `it may not be empty, begin with -, or hold ".." or a control character`,
    );
  };
  return argv.map((argument) => fillText(argument, argumentOf));
}
