/*
 * The thresholds of checks that are made in several places, side by side. A runbook is stricter than an alert: it is
 * started by someone who has noticed something, or who is about to take a node down. A test holds the rules to `alert`.
 * The limits that users can tune for a problem are in lib/alert-thresholds.ts.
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
  /** The mean of a few seconds. People notice it, and a service that loads several secrets takes a second to start. */
  runbook: 100,
  /** The mean of ten minutes. */
  alert: 200,
  /** Our smallest audited read. It is waiting for a disk or a socket. */
  page: 1000,
} as const;

export const SLOW_WRITE_MS = {
  /** Twice etcd's rule for an adequate disk, which is 25 ms for the 99th percentile of a commit. */
  runbook: 50,
  alert: 100,
  /** For a storage across the network, which may be an object store. */
  withoutRaft: 250,
} as const;

/** Writing two entries to files takes about 0.1 ms. Auditing should never take as long as serving the request. */
export const SLOW_AUDIT_WRITE_MS = 50;
