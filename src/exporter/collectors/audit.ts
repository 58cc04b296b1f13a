import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { SLOW_REQUEST_MS } from "../../diagnosis/evaluation/limits.ts";
import type { AuditedRead } from "../../diagnosis/observation/reads.ts";
import { sysAudit, type AuditDevice } from "../../vault/endpoints/audit.ts";
import { gauge, awaitOrNoteFailure, withSamples, withValue, type Collector, type Family } from "../collector.ts";

const DEADLINE_SHARE = 0.4;

const CHECK =
  "one small read with sealwatch's token (auth/token/lookup-self) on the active node, which Vault audits first";
const devices = gauge("sealwatch_audit_devices", "Audit devices; 0 when nothing is audited.");
const devicesByType = gauge("sealwatch_audit_devices_by_type", "Audit devices of each kind (file, socket, syslog).", [
  "device_type",
]);
const suspected = gauge(
  "sealwatch_audit_suspected",
  `1 if auditing seems to fail, 0 if not: ${CHECK}, was answered with 500, not within two fifths of the scrape's time, or only after 1 s or more. One failing device of several does not show. No sample when the read failed for another reason (denied, rate limit, no connection).`,
);
const checkSuccess = gauge("sealwatch_audit_check_success", `1 if ${CHECK}, was answered, 0 if not.`);
const checkDuration = gauge("sealwatch_audit_check_duration_seconds", `How long ${CHECK}, took, answered or not.`);

/** Vault refuses every request that it cannot audit, so one audited read shows whether auditing works. */
export const audit: Collector = {
  name: "audit",
  help: "Audit devices, and whether an audited read still works, from the active node.",
  families: [devices, devicesByType, suspected, checkSuccess, checkDuration],
  policy: [
    { path: "sys/audit", capabilities: ["read", "sudo"] },
    { path: "auth/token/lookup-self", capabilities: ["read"] },
  ],
  async collect(context) {
    const active = await context.active();
    const budget = callBudget(context, DEADLINE_SHARE);
    const [list, check] = await Promise.all([
      awaitOrNoteFailure(context, active.read(sysAudit, budget)),
      context.auditedRead(),
    ]);
    if (check.failure !== undefined && isSuspected(check) === undefined) context.note(check.failure);
    return [...(list ? deviceFamilies(list) : []), ...checkFamilies(check)];
  },
};

/** Undefined if the read failed for a reason that says nothing about auditing. */
function isSuspected({ failure, sign, ms }: AuditedRead): boolean | undefined {
  if (failure === undefined) return ms >= SLOW_REQUEST_MS.page;
  return sign === undefined ? undefined : true;
}

function deviceFamilies(list: readonly AuditDevice[]): readonly Family[] {
  const byType = Object.groupBy(list, ({ type }) => type);
  const samples = Object.entries(byType).map(([device_type, held = []]) => ({
    labels: { device_type },
    value: held.length,
  }));
  return [withValue(devices, list.length), withSamples(devicesByType, samples)];
}

function checkFamilies(check: AuditedRead): readonly Family[] {
  const verdict = isSuspected(check);
  return [
    withValue(suspected, verdict === undefined ? undefined : Number(verdict)),
    withValue(checkSuccess, Number(check.failure === undefined)),
    withValue(checkDuration, check.ms / 1000),
  ];
}
