import { suggestion } from "../lib/nearest.ts";
import { HOST_OPERATIONS, type HostOperation } from "../vocabulary/host-calls.ts";
import { placeholdersIn } from "../vocabulary/placeholders.ts";
import { inputDefault } from "../runbook/input-value.ts";
import type { Mistake } from "./check-call-responses.ts";
import { configError, type ConfigProblem } from "./check-config.ts";
import type { Config } from "./schema.ts";
import type { Call } from "./sections/calls.ts";
import type { ClusterConfig } from "./sections/cluster.ts";

/** Refuses a cluster's `calls` that could not do their operation, or could do it to the wrong node. */
export function checkHostCalls({ clusters, calls }: Pick<Config, "clusters" | "calls">): readonly ConfigProblem[] {
  return clusters.flatMap((cluster, index) =>
    [...hostCallMistakes(cluster, calls)].map(([path, message]) =>
      configError(["clusters", index, "calls", ...path], "invalid-host-call", message),
    ),
  );
}

type Cluster = Pick<ClusterConfig, "name" | "calls"> & { readonly kubernetes?: unknown };

/** The paths are relative to the cluster's `calls`. */
export function* hostCallMistakes(cluster: Cluster, calls: readonly Call[]): Generator<Mistake> {
  const { calls: names } = cluster;
  if (names === undefined) return;
  if (cluster.kubernetes !== undefined)
    yield [[], "with `kubernetes`, sealwatch replaces pods, and would never make these calls; remove one of the two"];
  if (names.install !== undefined && names.verify === undefined)
    yield [
      ["install"],
      "a node would be stopped before anyone knows that the installation can succeed; also name a `reading` call as `verify`",
    ];
  for (const operation of HOST_OPERATIONS) {
    const name = names[operation];
    if (name === undefined) continue;
    const call = calls.find((each) => each.name === name);
    const known = calls.map((each) => each.name);
    const [message] = call ? mistakesOf(call, operation, cluster.name) : [unknownCall(name, known)];
    if (message !== undefined) yield [[operation], message];
  }
}

function unknownCall(name: string, known: readonly string[]): string {
  return `the top-level \`calls\` declares no call "${name}"${suggestion(name, known)}`;
}

function* mistakesOf(call: Call, operation: HostOperation, cluster: string): Generator<string> {
  const { name, request, proof, http, clusters } = call;
  if (clusters?.includes(cluster) === false)
    yield `${name} is not allowed on ${cluster}; add it to the call's \`clusters\``;
  if (request !== undefined || proof?.request !== undefined)
    yield `${name} must work while Vault is down; give it and its proof a \`program\` or \`http\` instead of \`request\``;
  if (http !== undefined && proof === undefined && (operation === "install" || operation === "restart"))
    yield `the response of ${name} may only mean that a job was queued, and the run would go on too early; give it a \`proof\``;
  yield* dangerMistakes(call, operation);
  yield* placeholderMistakes(call, operation);
  yield* inputMistakes(call, operation);
}

function* dangerMistakes({ name, danger }: Call, operation: HostOperation): Generator<string> {
  if (operation === "verify" && danger !== "reading")
    yield `${name} runs before the approval, so it must only read; give it \`danger: reading\``;
  if (operation !== "verify" && (danger === "reading" || danger === "notification"))
    yield `${name} would ${operation} a node without approval; give it another \`danger\` than \`${danger}\``;
}

function* placeholderMistakes({ name, inputs, program, http }: Call, operation: HostOperation): Generator<string> {
  const used = placeholdersIn(JSON.stringify([program, http]));
  const hasVersion = operation === "install" || operation === "verify";
  if (!used.includes("node") && !used.includes("address") && operation !== "verify")
    yield `${name} would do the same for every node; use "{node}" or "{address}" in it`;
  if (hasVersion && (!used.includes("version") || !["string", "enum"].includes(inputs["version"]?.type ?? "")))
    yield `${name} must be told the version; give it \`inputs: { version: { type: string } }\`, and use "{version}" in it`;
}

function* inputMistakes({ name, inputs }: Call, operation: HostOperation): Generator<string> {
  const hasVersion = operation === "install" || operation === "verify";
  for (const [input, spec] of Object.entries(inputs))
    if (input !== "node" && !(input === "version" && hasVersion) && inputDefault(spec) === undefined)
      yield `no runbook gives ${name} its input "${input}"; give that input a \`default\``;
}
