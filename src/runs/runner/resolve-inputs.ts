import { suggestion } from "../../lib/nearest.ts";
import type { Input } from "../../runbook/input-schema.ts";
import { inputDefault, readInputText, type ValueReading } from "../../runbook/input-value.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Values } from "../engine/run.ts";

type KnownCluster = {
  readonly nodes: readonly { readonly name: string }[];
  readonly oneAddress?: { readonly survey: () => { readonly size: number } | undefined } | undefined;
};
type KnownClusters = ReadonlyMap<string, KnownCluster>;

type ResolvedInputs =
  | { readonly ok: true; readonly cluster: string; readonly inputs: Values }
  | { readonly ok: false; readonly why: string };

/** Checks that the inputs are complete, known and well-typed, and that clusters and nodes are configured. */
export function resolveInputs(
  runbook: Runbook,
  given: Readonly<Record<string, string>>,
  clusters: KnownClusters,
): ResolvedInputs {
  const declared = Object.keys(runbook.inputs);
  const problems = Object.keys(given)
    .filter((name) => !declared.includes(name))
    .map((name) => `unknown input "${name}"${suggestion(name, declared)}`);
  const inputs: [string, ValueOf][] = [];
  for (const [name, input] of Object.entries(runbook.inputs)) {
    const reading = readGiven(input, Object.hasOwn(given, name) ? given[name] : undefined);
    if (reading.ok) inputs.push([name, reading.value]);
    else problems.push(`input "${name}" ${reading.why}`);
  }
  const values: Values = Object.fromEntries(inputs);
  const cluster = clusterOf(runbook, values);
  problems.push(...targetProblems(runbook, values, { clusters, cluster }));
  if (problems.length > 0 || cluster === undefined)
    return { ok: false, why: problems.join("; ") || "the runbook has no input of type cluster" };
  return { ok: true, cluster, inputs: values };
}

type ValueOf = Values[string];

function readGiven(input: Input, text: string | undefined): ValueReading {
  if (text !== undefined) return readInputText(input, text);
  const value = inputDefault(input);
  if (value !== undefined) return { ok: true, value };
  return { ok: false, why: `is missing${input.description === undefined ? "" : ` (${input.description})`}` };
}

function clusterOf(runbook: Runbook, inputs: Values): string | undefined {
  const name = Object.entries(runbook.inputs).find(([, input]) => input.type === "cluster")?.[0];
  const value = name !== undefined && Object.hasOwn(inputs, name) ? inputs[name] : undefined;
  return typeof value === "string" ? value : undefined;
}

function targetProblems(
  runbook: Runbook,
  inputs: Values,
  { clusters, cluster }: { readonly clusters: KnownClusters; readonly cluster: string | undefined },
): string[] {
  return Object.entries(inputs).flatMap(([name, value]) => {
    const type = runbook.inputs[name]?.type;
    if (typeof value !== "string") return [];
    if (type === "cluster" && !clusters.has(value))
      return [`there is no cluster "${value}"${suggestion(value, [...clusters.keys()])}`];
    const known = type === "node" ? clusters.get(cluster ?? "") : undefined;
    if (known === undefined || known.nodes.length === 0 || known.nodes.some((node) => node.name === value)) return [];
    return [`cluster "${cluster}" has no node "${value}"${unknownNodeHint(value, known)}`];
  });
}

/**
 * Suggests no similar name while a member's address is unknown, because the suggestion would be a different, healthy
 * node.
 */
function unknownNodeHint(typed: string, { nodes, oneAddress }: KnownCluster): string {
  const names = nodes.map(({ name }) => name);
  return (oneAddress?.survey()?.size ?? 0) > names.length
    ? " with a known address; list the nodes under clusters[].nodes, or start lost-member if it is gone for good"
    : suggestion(typed, names);
}
