/*
 * The thresholds of checks that are made in several places. A runbook's threshold is stricter than an alert's, because
 * whoever starts a runbook has noticed something or is about to take a node down. The alerts' thresholds,
 * which users can tune, are in vocabulary/alert-thresholds.ts.
 */

/** Nodes report their time in whole seconds, so a smaller difference cannot be measured. */
export const MAX_CLOCK_SKEW_SECONDS = 2;

/** How many raft entries a follower may be behind. Under load it is always behind by a few. */
export const FOLLOWER_LAG = {
  /** Before a restart or a step-down. */
  runbook: 100,
  /** Autopilot's default for `max_trailing_logs`. Beyond it a member is not healthy. */
  alert: 1000,
} as const;

export const SLOW_REQUEST_MS = {
  /**
   * For the mean over a few seconds. People notice this delay, and a service that loads several secrets takes a second
   * to start.
   */
  runbook: 100,
  /** For our smallest audited read. If that read takes this long, it is waiting for a disk or a socket. */
  page: 1000,
} as const;

export const SLOW_WRITE_MS = {
  /** Twice etcd's rule for an adequate disk, which is 25 ms for the 99th percentile of a commit. */
  runbook: 50,
  /** For a storage across the network, which may be an object store. */
  withoutRaft: 250,
} as const;

/** Writing two entries to files takes about 0.1 ms. Auditing should never take as long as serving the request. */
export const SLOW_AUDIT_WRITE_MS = 50;

/** An audit log that is read later than this cannot show that clients are served. */
export const MAX_AUDIT_LAG_MS = 30_000;
