import type { LastDrill } from "../../backup/last-drill.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { shortList } from "../../lib/short-list.ts";
import type { ListedDestination } from "../../diagnosis/facts/backups.ts";
import type { NodeReading } from "./read-nodes.ts";
import type { ClusterReading } from "./read.ts";

export const POINT_STATES = ["good", "bad", "unknown", "not-applicable"] as const;
export type PointState = (typeof POINT_STATES)[number];

/** One step of a fix. The person sets the variables in `command`, and the values in angle brackets in `config`. */
export type FixStep = { readonly text: string; readonly command?: string; readonly config?: string };

/** `seen` is what the check observed, and `mend` has the steps of the fix. */
export type Assessment = { readonly state: PointState; readonly seen: string; readonly mend: readonly FixStep[] };

export type Destination = ListedDestination & {
  /** A `report` comes from the maker of the backups, and shows no file. */
  readonly kind: "bucket" | "directory" | "report";
  readonly lastDrill: LastDrill;
};

export type Evidence = ClusterReading & {
  readonly destinations: readonly Destination[];
  readonly now: Timestamp;
};

/** One point of the hardening checklist. Its evaluation is pure, and never rates unread data as good. */
export type HardeningPoint = {
  /** The label `point`. */
  readonly name: string;
  readonly evaluate: (evidence: Evidence) => Assessment;
};

export function good(seen: string): Assessment {
  return { state: "good", seen, mend: [] };
}

export function bad(seen: string, mend: readonly FixStep[]): Assessment {
  return { state: "bad", seen, mend };
}

export function unknown(seen: string, mend: readonly FixStep[] = []): Assessment {
  return { state: "unknown", seen, mend };
}

export function notApplicable(seen: string): Assessment {
  return { state: "not-applicable", seen, mend: [] };
}

/** The name of the product's CLI binary. */
export function binaryOf({ product }: Evidence): "bao" | "vault" {
  return product === "openbao" ? "bao" : "vault";
}

export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** At most this many tokens, policies or namespaces are named. */
export const MAX_NAMED = 10;

export function listed(items: readonly string[]): string {
  return shortList(items, MAX_NAMED);
}

export type NodeAssessment = readonly [state: "good" | "bad" | "unknown", seen: string];

/** One bad node makes the point bad, and it is good only if every expected node is. */
export function evaluateNodes(
  { nodes, expectedNodes }: Evidence,
  evaluate: (node: NodeReading) => NodeAssessment,
  mend: readonly FixStep[],
): Assessment {
  const results = nodes.map((node) => ({ name: node.name, result: evaluate(node) }));
  const states = new Set(results.map(({ result: [state] }) => state));
  const alike = Map.groupBy(results, ({ result: [, seen] }) => seen);
  const isIncomplete = nodes.length < Math.max(1, expectedNodes);
  const seen = [
    ...[...alike].map(([text, group]) => `${group.map(({ name }) => name).join(", ")}: ${text}`),
    ...(isIncomplete ? [`${nodes.length} of ${counted(Math.max(1, expectedNodes), "node")} found`] : []),
  ].join("; ");
  if (states.has("bad")) return bad(seen, mend);
  return states.has("unknown") || isIncomplete ? unknown(seen) : good(seen);
}
