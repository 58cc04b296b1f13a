import type { AuditSource } from "../audit-log/cluster-audit.ts";
import type { AuditEvidence } from "../diagnosis/audit/audit-evidence.ts";
import { AUDIT_EVENT_KINDS } from "../vocabulary/audit-events.ts";
import { counter, gauge, withSamples, withValue, type Family, type Sample } from "./collector.ts";

const requests = counter(
  "sealwatch_audit_log_requests_total",
  "Requests in the audit log. outcome is success, denied, not-found or error. mount is none for a path without one, and other beyond 300 mounts.",
  ["mount", "outcome"],
);
const denials = gauge(
  "sealwatch_audit_log_recent_denials",
  "Denied requests in the last five minutes, except reads of sys/ and of the caller's own token.",
);
const failures = gauge(
  "sealwatch_audit_log_recent_caller_failures",
  "Failed requests in the last five to six minutes, for the ten callers with the most. Only with auditLog.callerLabels.",
  ["caller"],
);
const events = gauge(
  "sealwatch_audit_log_event_timestamp_seconds",
  `Unix time of the latest event; 0 if none was read in the last day. Events up to the end of sealwatch's setup are left out. event is ${AUDIT_EVENT_KINDS.join(", ")}.`,
  ["event"],
);
const current = gauge(
  "sealwatch_audit_log_current",
  "1 if the active node's audit log is arriving, 0 if not. Absent while a log is unreadable, behind or dropping.",
);
const readable = gauge("sealwatch_audit_log_readable", "1 if the node's audit log can be read, 0 if not.", [
  "vault_node",
]);
const lag = gauge("sealwatch_audit_log_lag_seconds", "How far sealwatch is behind the node's audit log.", [
  "vault_node",
]);
const dropped = counter(
  "sealwatch_audit_log_dropped_records_total",
  "Records that were unreadable, or skipped to catch up. Skipped ones are estimated.",
  ["vault_node"],
);

export const AUDIT_LOG_FAMILIES = [requests, denials, failures, events, current, readable, lag, dropped];

export function auditLogFamilies(audit: AuditEvidence | undefined): readonly Family[] {
  if (audit === undefined) return AUDIT_LOG_FAMILIES.map((family) => withSamples(family, []));
  const { usage } = audit.activity;
  const byNode = (valueOf: (source: AuditSource) => number): readonly Sample[] =>
    [...audit.sources].map(([node, source]) => ({ labels: { vault_node: node }, value: valueOf(source) }));
  const outcomes = [...usage.requests].flatMap(([mount, counts]) =>
    Object.entries(counts).map(([outcome, value]) => ({ labels: { mount, outcome }, value })),
  );
  const times = AUDIT_EVENT_KINDS.map((event) => ({
    labels: { event },
    value: Math.floor((usage.events.find(({ kind, at }) => kind === event && at >= usage.alertsFrom)?.at ?? 0) / 1000),
  }));
  return [
    withSamples(requests, outcomes),
    withValue(denials, usage.denials),
    withSamples(
      failures,
      [...usage.failures].map(([caller, value]) => ({ labels: { caller }, value })),
    ),
    withSamples(events, times),
    withValue(current, audit.gap === undefined ? Number(audit.isCurrent) : undefined),
    withSamples(
      readable,
      byNode(({ error }) => Number(error === undefined)),
    ),
    withSamples(
      lag,
      byNode(({ lagMs }) => lagMs / 1000),
    ),
    withSamples(
      dropped,
      byNode((source) => source.dropped),
    ),
  ];
}
