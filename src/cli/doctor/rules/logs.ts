import type { LogEvidence } from "../../../diagnosis/logs/log-quote.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { ok, splitAdvice, warning, type Verdict } from "../../verdict.ts";
import type { Rule } from "../rule.ts";

const OFFER = "not connected; with nodes[].log or serverLogs.push, a failure is shown with the server's own error";

const SOURCES = { file: "its file", pod: "its pod", push: "a shipper" } as const;

const RECENT_MS = 3_600_000;

/** A log that is missing is no problem: everything else works without it. */
export const logs: Rule = {
  name: "logs",
  evaluate: ({ evaluation: { logs: evidence, nodes, at } }) =>
    evidence === undefined || evidence.sources.size === 0
      ? [ok(OFFER)]
      : nodes.map(({ name }) => evaluateSource(name, evidence, at)),
};

function evaluateSource(node: string, { sources }: LogEvidence, at: Timestamp): Verdict {
  const { source, error, summary } = sources.get(node) ?? {};
  if (source === undefined) return warning("its log has no source", "set its log.file, or serverLogs.push", node);
  if (error !== undefined) return warning(...splitAdvice(error, "correct that, and run doctor again"), node);
  if (summary === undefined)
    return source === "push"
      ? warning("no line of its log has arrived", "start `sealwatch serve`, and read the shipper's own log", node)
      : ok(`${SOURCES[source]} can be read, and has no recent line`, node);
  if (at - summary.droppedAt < RECENT_MS)
    return warning(
      "lines of its log were left out in the last hour",
      "lower log_level, or log audit records elsewhere",
      node,
    );
  return ok(
    `read from ${SOURCES[source]}; the last line is ${formatDuration(Math.max(0, at - summary.lastLineAt))} old`,
    node,
  );
}
