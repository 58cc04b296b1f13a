import type { Timestamp } from "../../lib/clock.ts";
import type { ClusterLogs, NodeLog } from "../../server-log/node-log.ts";
import { createSummarizer } from "../../server-log/summary.ts";

/** An error that a node logs repeatedly. When a test sets the error, it already counts as repeated. */
export type RepeatedError = { readonly text: string; readonly since: Timestamp };

const EVERY_MS = 10_000;

/** Undefined while no node logs an error, as if no log were connected. */
export function simulatedLogs(errors: ReadonlyMap<string, RepeatedError>, now: Timestamp): ClusterLogs | undefined {
  const nodes = [...errors]
    .filter(([, { text }]) => text !== "")
    .map(([node, error]) => [node, logOf(error, now)] as const);
  return nodes.length === 0 ? undefined : { nodes: new Map(nodes), hints: [] };
}

function logOf({ text, since }: RepeatedError, now: Timestamp): NodeLog {
  const { add, summary } = createSummarizer(() => now);
  for (let at = since - EVERY_MS; at <= now; at += EVERY_MS) add({ at, kind: "error", module: "", text });
  return { source: "file", summary: summary() };
}
