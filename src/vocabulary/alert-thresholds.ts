/** The limits that a problem shares with its alert. `npm run generate` writes them into the rules. */
export const ALERT_THRESHOLDS = {
  clientExpiryDays: 30,
  diskFullFreeGibibytes: 10,
  diskFullPercent: 95,
  diskLowPercent: 85,
  irrevocableLeases: 0,
  keyringAgeDays: 365,
  kmsKeyExpiryDays: 30,
  leaseQuotaPercent: 90,
  leases: 50_000,
  licenseCriticalDays: 3,
  licenseWarningDays: 30,
  memoryUsedPercent: 90,
};

export type AlertThresholds = Readonly<typeof ALERT_THRESHOLDS>;

export const DAY_MS = 86_400_000;
