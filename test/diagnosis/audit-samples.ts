import type { AuditEvidence, ClientFailure } from "../../src/diagnosis/audit/audit-evidence.ts";
import type { Change } from "../../src/audit-log/activity/change.ts";
import type { AuditEvent } from "../../src/audit-log/events/recent-events.ts";
import { simulatedAudit } from "../../src/runbook-test/environment/audit-log.ts";

export const NOW = Date.parse("2027-01-01T03:00:00Z");

const SAMPLE = simulatedAudit("secret-deleted", "prod", { now: () => NOW });
const FAILURE = SAMPLE.failures[0] as ClientFailure;

export const changeOf = (change: Partial<Change> = {}): Change => ({
  ...(FAILURE.change as Change),
  at: NOW,
  ...change,
});

export const failureOf = (failure: Partial<ClientFailure> = {}): ClientFailure => ({ ...FAILURE, ...failure });

export function auditOf(changes: Change[] = [], events: AuditEvent[] = []): AuditEvidence {
  const usage = { ...SAMPLE.activity.usage, events };
  return { ...SAMPLE, failures: [], activity: { ...SAMPLE.activity, since: NOW - 3_600_000, changes, usage } };
}
