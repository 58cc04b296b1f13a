import { graph } from "./panels.ts";
import { CLUSTER, highest, perSecond } from "./queries.ts";

const NEEDS_LOG = "Needs the nodes' audit logs.";

const rate = (outcomes: string): string =>
  `max by (mount, outcome) (rate(sealwatch_audit_log_requests_total{${CLUSTER}, outcome=~"${outcomes}"}[$__rate_interval]))`;

const requests = graph({
  title: "Audited requests by mount",
  description: "All requests in the audit logs, including those that a standby answered.",
  query: { "{{mount}}": `sum by (mount) (${rate(".+")})` },
  unit: "reqps",
  empty: NEEDS_LOG,
  runbook: "high-latency",
});

const failures = graph({
  title: "Audited failures by mount",
  description: "Requests that were denied, found nothing or ended in another error.",
  query: { "{{mount}} {{outcome}}": `${rate("denied|not-found|error")} > 0` },
  unit: "reqps",
  empty: "None failed, or no audit log is connected.",
  runbook: "clients-failing",
});

const callers = graph({
  title: "Callers that fail most",
  description: "Failed requests of each caller in the five to six minutes before.",
  query: { "{{caller}}": highest("sealwatch_audit_log_recent_caller_failures", "caller") },
  unit: "none",
  empty: "None failed, or auditLog.callerLabels is off.",
  runbook: "clients-failing",
});

const lag = graph({
  title: "Audit log lag",
  description: "How far sealwatch is behind each node's audit log.",
  query: { "{{vault_node}}": highest("sealwatch_audit_log_lag_seconds", "vault_node") },
  unit: "s",
  empty: NEEDS_LOG,
});

const dropped = graph({
  title: "Audit records dropped",
  description: "Records that sealwatch could not read, or skipped to catch up. Vault's own log still has them.",
  query: { "{{vault_node}}": perSecond("sealwatch_audit_log_dropped_records_total", "vault_node") },
  unit: "ops",
  empty: NEEDS_LOG,
});

export const AUDIT_LOG_ROWS = [
  [requests, failures, callers],
  [lag, dropped],
];
