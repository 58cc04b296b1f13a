/** Each threshold's default and meaning. The alert rules repeat the defaults, and a test compares them. */
export const THRESHOLDS = {
  auditDevices: [2, "Audit devices that a cluster should have."],
  auditEventMinutes: [15, "How long an event of the audit log alerts."],
  auditLogDropped: [10, "Dropped audit records of one node in 15 minutes."],
  auditLogLagSeconds: [60, "How far sealwatch may be behind an audit log."],
  auditWriteSeconds: [0.05, "Mean time to write a request to the audit devices."],
  backupCopyIntervals: [1.25, "Age of a copy, in its intervals, from which it is behind."],
  backupShrinkPercent: [50, "How much smaller a backup may be than the one before it."],
  certificateCriticalDays: [1, "Days left of a certificate; at most a 24th of its life."],
  certificateWarningDays: [7, "Days left of a certificate; at most a ninth of its life."],
  clientExpiryDays: [30, "Days before a client's token, issuer or CRL expires, from which it can be a problem."],
  denials: [100, "Denied requests in five minutes."],
  diskFullFreeGibibytes: [10, "With more room than this, a file system does not page."],
  diskFullPercent: [95, "Share of a file system that is used, for a page."],
  diskLowPercent: [85, "Share of a file system that is used, for a ticket."],
  drillIntervals: [1, "Time since a runbook's last drill, in multiples of its drillEvery."],
  followerLagEntries: [1000, "Entries of raft's log that a follower is behind the leader."],
  irrevocableLeases: [0, "Irrevocable leases of one mount."],
  keyringAgeDays: [365, "Age of the key that encrypts storage."],
  kmsKeyExpiryDays: [30, "Days until a KMS key expires."],
  latencySamplesPerSecond: [0.1, "With fewer operations a mean time is not evaluated."],
  leaderChanges: [5, "Changes of the leader within an hour."],
  leaseGrowth: [10_000, "Leases that one cluster gains in an hour."],
  leaseGrowthPercent: [25, "That gain as a share of the leases before it."],
  leaseQuotaPercent: [90, "Share of a lease-count quota that is used."],
  leases: [50_000, "Leases of one cluster."],
  licenseCriticalDays: [3, "Days until the licence terminates."],
  licenseWarningDays: [30, "Days until the licence expires."],
  memoryUsedPercent: [90, "Share of a machine's memory that is not available."],
  raftCommitSeconds: [0.1, "Mean time of a raft commit."],
  requestLatencySeconds: [0.2, "Mean time of a request."],
  tokenDays: [7, "Days left of sealwatch's token; at most a twelfth of its life."],
  tokensPerSecond: [50, "Service tokens that one cluster creates."],
} as const;

export type AlertThresholds = Readonly<Record<keyof typeof THRESHOLDS, number>>;

/** The defaults. */
export const ALERT_THRESHOLDS = Object.fromEntries(
  Object.entries(THRESHOLDS).map(([name, [value]]) => [name, value]),
) as AlertThresholds;

type Overrides = { readonly thresholds?: Partial<AlertThresholds> | undefined };

/** A cluster's own thresholds go before those of all clusters, and those before the defaults. */
export function thresholdsOfCluster(
  config: Overrides & { readonly clusters: readonly (Overrides & { readonly name: string })[] },
  cluster: string,
): AlertThresholds {
  const own = config.clusters.find(({ name }) => name === cluster)?.thresholds;
  return { ...ALERT_THRESHOLDS, ...config.thresholds, ...own };
}

export const DAY_MS = 86_400_000;
