import { MAX_AUDIT_LAG_MS } from "../../../diagnosis/evaluation/limits.ts";
import type { AuditSource } from "../../../audit-log/cluster-audit.ts";
import type { Evaluation } from "../../../diagnosis/evaluation/evaluation.ts";
import { objectionsTo } from "../../../diagnosis/guards/objections.ts";
import { leaderOf } from "../../../diagnosis/observation/leader-status.ts";
import type { LogEvidence } from "../../../diagnosis/logs/log-quote.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { isNotUnderstood } from "../../../server-log/summary.ts";
import { PACKAGES } from "../../../vocabulary/site.ts";
import { ok, splitAdvice, warning, type Verdict } from "../../verdict.ts";
import type { Rule } from "../rule.ts";

const OFFER = "not connected; with nodes[].log or serverLogs.push, a failure is shown with the server's own error";

const SOURCES = { file: "its file", pod: "its pod", push: "a shipper" } as const;

const RECENT_MS = 3_600_000;

/** Each node's server log can be read. Having no log source at all is fine, because logs are optional. */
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
  if (isNotUnderstood(summary))
    return warning(
      `its log is not understood: ${summary.lastLeveledAt === 0 ? "no line has" : "no recent line has"} the server's time and level`,
      "connect the server's own output in UTF-8, with its lines unchanged; see docs/reference/logs.md",
      node,
    );
  if (at - summary.droppedAt < RECENT_MS)
    return source === "push"
      ? warning(
          "a batch of its log was refused in the last hour",
          "the shipper's own log says why, and whether it sent the batch again",
          node,
        )
      : warning(
          "lines of its log were left out in the last hour",
          "lower log_level, or log audit records elsewhere",
          node,
        );
  return ok(
    `read from ${SOURCES[source]}; the last line is ${formatDuration(Math.max(0, at - summary.lastLineAt))} old`,
    node,
  );
}

const AUDIT_OFFER =
  "no record arrives; with nodes[].auditLog or a shipper, failing callers and recent changes are named";

/** sealwatch's own requests are audited, so a working audit log of the leader gets a record within this time. */
const MAX_QUIET_MS = 600_000;

const IF_MISSING = {
  file: "compare auditLog.file with `vault audit list -detailed`; after a rotation, send the server SIGHUP",
  pod: "enable a file audit device with file_path=stdout, or check the node's shipper",
  push: "start `sealwatch serve`, and read the shipper's own log",
} as const;

const IF_TOO_FAST = {
  file: "give sealwatch more CPU, or filter at a shipper; see docs/logs.md",
  pod: "raise the kubelet's containerLogMaxSize, or use a shipper; see docs/logs.md",
  push: "read the shipper's own log, and filter there; see docs/logs.md",
} as const;

/**
 * Audit records arrive from each node. A standby may have none: on Vault it writes no records, and on OpenBao it writes
 * them only if clients reach it.
 */
export const auditLogs: Rule = {
  name: "audit-log",
  evaluate: ({ evaluation, evaluation: { audit, nodes, leaderStatus, at } }) => {
    if (audit === undefined) return [ok(AUDIT_OFFER)];
    return nodes.map(({ name }) => {
      const log = audit.sources.get(name);
      return log?.isMissing === true && log.error !== undefined
        ? warning(splitAdvice(log.error, "")[0], adviseOnMissingFile(evaluation, name), name)
        : evaluateAuditSource(name, log, name === leaderOf(leaderStatus), at);
    });
  },
};

/** A server keeps writing to a deleted file, and SIGHUP discards that file. So it is copied first. */
const REOPEN_COMMAND =
  "find /proc/SERVER_PID/fd -lname '*(deleted)' -exec cp --backup=numbered -t OTHER_DISK {} + && kill -HUP SERVER_PID";

/** sealwatch cannot tell a deleted file from a wrong path, but the SIGHUP can. */
function adviseOnMissingFile(evaluation: Evaluation, node: string): string {
  const [objection] = objectionsTo(evaluation, "sighup", node);
  if (objection !== undefined) return `do not send SIGHUP now, because ${objection.why}; fix that first`;
  return `if the file was deleted or moved, the server needs a SIGHUP to create it again. As root on ${node}, this saves the deleted records and sends the signal: \`${REOPEN_COMMAND}\`. If no file appears, compare nodes[].auditLog.file with \`${PACKAGES[evaluation.setup?.product ?? "vault"].binary} audit list -detailed\``;
}

function evaluateAuditSource(node: string, log: AuditSource | undefined, isLeader: boolean, at: Timestamp): Verdict {
  if (log === undefined)
    return warning("its audit log has no source", "set its auditLog.file, or serverLogs.push", node);
  const { source, lastRecordAt } = log;
  const fault = findFault(log, at);
  if (fault !== undefined) return warning(...fault, node);
  const ageMs = Math.max(0, at - (lastRecordAt ?? 0));
  const last =
    lastRecordAt === undefined
      ? `no record has come from ${SOURCES[source]}`
      : `the last record from ${SOURCES[source]} is ${formatDuration(ageMs)} old`;
  if (ageMs <= MAX_QUIET_MS) return ok(last, node);
  return isLeader ? warning(last, IF_MISSING[source], node) : ok(`${last}; a standby may write none`, node);
}

function findFault(
  { source, error, lagMs, dropped, droppedAt = 0 }: AuditSource,
  at: Timestamp,
): readonly [string, string] | undefined {
  if (error !== undefined) return splitAdvice(error, "correct that, and run doctor again");
  if (dropped > 0 && at - droppedAt < RECENT_MS)
    return [`records were dropped or unreadable in the last hour (about ${dropped} in all)`, IF_TOO_FAST[source]];
  return lagMs > MAX_AUDIT_LAG_MS
    ? [`its records are read ${formatDuration(lagMs)} late`, IF_TOO_FAST[source]]
    : undefined;
}
