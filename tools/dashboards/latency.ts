import { AUDIT_LOG_ROWS } from "./audit-log.ts";
import type { Dashboard } from "./dashboard.ts";
import { graph, limitedStat, stat } from "./panels.ts";
import { CLUSTER, highest, lowest, meanSeconds, NODES, perSecond, threshold } from "./queries.ts";
import { commitDuration } from "./raft.ts";

const NEEDS_TELEMETRY = "Needs an active node and Vault's telemetry stanza.";

const devices = lowest("sealwatch_audit_devices");

const suspected = highest("sealwatch_audit_suspected");
const problem = (names: string): string => `max(sealwatch_problem{${CLUSTER}, problem=~"${names}"})`;

export const auditState = stat({
  title: "Audit",
  description:
    "Whether one small read, which Vault audits first, is answered promptly, and sealwatch knows of no failing device.",
  query: [
    `3 * (${problem("audit-device-blocks|no-audit-device-writes")} or ${suspected} == 1)`,
    `2 * ${problem("audit-device-fails|audit-device-left-out")}`,
    `1 + (${devices} == 0)`,
    suspected,
  ].join("\nor "),
  valueLabels: {
    0: ["works", "green"],
    1: ["no device", "orange"],
    2: ["a device fails", "orange"],
    3: ["seems blocked", "red"],
  },
  empty: "cannot be checked",
  runbook: "audit-device-failure",
});

const deviceCount = limitedStat({
  title: "Audit devices",
  description: "Vault refuses requests when no device can write, so one device alone is a single point of failure.",
  query: devices,
  isBad: `< ${threshold("auditDevices")}`,
  empty: "cannot be read",
});

export const requests = graph({
  title: "Requests",
  description: "Requests that the active node handled, sealwatch's among them. What a standby answers is missing.",
  query: { requests: perSecond("sealwatch_requests_total"), logins: perSecond("sealwatch_logins_total") },
  unit: "reqps",
  empty: NEEDS_TELEMETRY,
  runbook: "high-latency",
});

export const requestDuration = graph({
  title: "Mean time of a request",
  description: "Time inside the active node. It is a mean: a few slow requests among many quick ones hardly show.",
  query: {
    request: meanSeconds("sealwatch_request_seconds_total", "sealwatch_requests_total"),
    login: meanSeconds("sealwatch_login_seconds_total", "sealwatch_logins_total"),
  },
  unit: "s",
  empty: NEEDS_TELEMETRY,
  runbook: "high-latency",
});

const auditDuration = graph({
  title: "Mean time of an audit write",
  description: "How long a request waits for all audit devices before it is handled.",
  query: { write: meanSeconds("sealwatch_audit_write_seconds_total", "sealwatch_audit_writes_total") },
  unit: "s",
  empty: "Needs an audit device and Vault's telemetry stanza.",
  runbook: "audit-device-failure",
});

const fromOutside = graph({
  title: "Response time, from sealwatch",
  description: "sys/health of each node needs neither storage nor audit. If only the audited read is slow, audit is.",
  query: {
    "{{vault_node}}": `max by (vault_node) (sealwatch_node_probe_duration_seconds{${NODES}, phase="health"})`,
    "audited read": highest("sealwatch_audit_check_duration_seconds"),
  },
  unit: "s",
  empty: "No node answered in this time range.",
  runbook: "high-latency",
});

const limited = graph({
  title: "Requests refused by a rate limit",
  description: "Requests that the active node answered with 429, by quota.",
  query: { "{{quota}}": perSecond("sealwatch_quota_rate_limit_violations_total", "quota") },
  unit: "reqps",
  empty: "None was refused, or Vault has no telemetry stanza.",
});

const NO_MOUNTS = "No mount has given out a token, a lease or a certificate, or Vault has no telemetry stanza.";

const mountSuccesses = graph({
  title: "Successes by mount",
  description: "Logins, leases and certificates that each mount gave out. KV and transit count none.",
  query: { "{{mount}}": perSecond("sealwatch_mount_successes_total", "mount") },
  unit: "reqps",
  empty: NO_MOUNTS,
});

const mountFailures = graph({
  title: "Failures by mount",
  description: "Attempts that issued nothing. A mount is down if these rise as its successes fall.",
  query: { "{{mount}}": perSecond("sealwatch_mount_failures_total", "mount") },
  unit: "reqps",
  empty: NO_MOUNTS,
  runbook: "clients-failing",
});

const refused = graph({
  title: "Requests refused before a mount",
  description:
    "An expired token, a missing permission, a locked-out user, a rate limit quota, or a mount that is gone.",
  query: { refused: perSecond("sealwatch_requests_refused_total") },
  unit: "reqps",
  empty: NEEDS_TELEMETRY,
  runbook: "clients-failing",
});

const firstExpiry = stat({
  title: "Next expiry in",
  description:
    "Time until the next issuer, CRL, named token, certificate or key expires. `sealwatch expiry` lists them all.",
  // An issuer that was rotated out stays listed after its expiry.
  query: `min(sealwatch_expiry_timestamp_seconds{${CLUSTER}} > time()) - time()`,
  unit: "s",
  colors: ["text"],
  empty: "no date is known",
});

const ofNodes = (metric: string): string => `${metric}{${NODES}}`;

const memory = graph({
  title: "Memory in use",
  description:
    "Of each node's machine. A container may reach its own limit long before. Vault's standbys do not report it.",
  query: {
    "{{vault_node}}": `max by (vault_node) (1 - ${ofNodes("sealwatch_host_memory_available_bytes")} / ${ofNodes("sealwatch_host_memory_bytes")})`,
    threshold: `${threshold("memoryUsedPercent")} / 100 and on () ${ofNodes("sealwatch_host_memory_bytes")}`,
  },
  unit: "percentunit",
  empty: "Needs the collector host.",
  runbook: "high-latency",
});

const used = ofNodes("sealwatch_host_disk_used_bytes");

const disk = graph({
  title: "Fullest disk",
  description:
    "The fullest local file system of each node, which need not be raft's. Vault's standbys do not report it.",
  query: {
    "{{vault_node}}": `max by (vault_node) (${used} / (${used} + ${ofNodes("sealwatch_host_disk_available_bytes")}))`,
    threshold: `${threshold("diskLowPercent")} / 100 and on () ${used}`,
  },
  unit: "percentunit",
  empty: "Needs the collector host and a local file system.",
  runbook: "diagnose",
});

export const latency: Dashboard = {
  name: "latency",
  title: "Vault latency and audit",
  description: "Are requests slow, and is the cause load, storage, audit or the machine?",
  range: "3h",
  rows: [
    [auditState, deviceCount, firstExpiry],
    [requests, requestDuration, fromOutside],
    [mountSuccesses, mountFailures, refused],
    [commitDuration, auditDuration, limited],
    [memory, disk],
    ...AUDIT_LOG_ROWS,
  ],
};
