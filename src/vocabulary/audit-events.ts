/** The events of an audit log, with their alerts. These report what somebody did, not the cluster's health. */
export const AUDIT_EVENT_ALERTS = {
  "root-token": "VaultRootTokenUsed",
  seal: "VaultSealCalled",
  policy: "VaultPolicyChanged",
  "auth-method": "VaultAuthMethodChanged",
  "audit-device": "VaultAuditDeviceChanged",
  "sensitive-path": "VaultSensitivePathUsed",
  "unusual-reads": "VaultUnusualReads",
  denials: "VaultDenialsBurst",
} as const;

export type AuditEventKind = keyof typeof AUDIT_EVENT_ALERTS;

export const AUDIT_EVENT_KINDS = Object.keys(AUDIT_EVENT_ALERTS) as AuditEventKind[];

export function isAuditEventAlert(name: string): boolean {
  return Object.values<string>(AUDIT_EVENT_ALERTS).includes(name);
}

/** The defaults of `auditLog.unusualReads`. Within a week, daily and weekly jobs have run. */
export const UNUSUAL_READS = { factor: 10, minimum: 500, learnFor: 7 * 86_400_000 };
