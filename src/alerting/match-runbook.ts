import type { Runbook } from "../runbook/schema.ts";

type RunbookMatch = { readonly runbook: string; readonly inputs: Readonly<Record<string, string>> };

/** `layer` is set for a runbook of `runbooks.directories`, and higher for a later folder. */
export type MatchableRunbook = Pick<Runbook, "id" | "alerts" | "inputs"> & { readonly layer?: number | undefined };

type Labels = Readonly<Record<string, string>>;

/**
 * Finds an alert's runbook: the one in its `runbook` label, or else the first that lists the alert's name. The team's
 * added runbooks are tried first, because the shipped alerts' labels name shipped runbooks. Each input is filled from
 * its `label`, or by type from `vault_cluster` or `vault_node`. Inputs without a value are left out.
 */
export function matchRunbook(labels: Labels, runbooks: Iterable<MatchableRunbook>): RunbookMatch | undefined {
  const all = [...runbooks].sort((left, right) => (right.layer ?? 0) - (left.layer ?? 0));
  const named = read(labels, "runbook");
  const alert = read(labels, "alertname");
  const findIn = (some: readonly MatchableRunbook[]): MatchableRunbook | undefined =>
    some.find(({ id }) => id === named) ?? some.find(({ alerts }) => alert !== undefined && alerts.includes(alert));
  const found = findIn(all.filter(({ layer }) => layer !== undefined)) ?? findIn(all);
  return found === undefined ? undefined : { runbook: found.id, inputs: fillInputs(labels, found.inputs) };
}

export function fillInputs(labels: Labels, inputs: Runbook["inputs"]): Readonly<Record<string, string>> {
  const filled = Object.entries(inputs).flatMap(([name, { type, label }]) => {
    const value = read(labels, label ?? labelOf(type));
    return value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(filled);
}

function labelOf(type: Runbook["inputs"][string]["type"]): string | undefined {
  if (type === "cluster") return "vault_cluster";
  return type === "node" ? "vault_node" : undefined;
}

/** Label names are untrusted (one may be `constructor`), and Prometheus treats an empty label as missing. */
function read(labels: Labels, name: string | undefined): string | undefined {
  if (name === undefined || !Object.hasOwn(labels, name)) return undefined;
  return labels[name] === "" ? undefined : labels[name];
}
