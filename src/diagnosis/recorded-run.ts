import type { Timestamp } from "../lib/clock.ts";

/** The record of a run's effects on a cluster. Dry runs have no such record; drills do, because their calls are real. */
export type RecordedRun = {
  readonly id: string;
  readonly startedBy: string;
  readonly startedAt: Timestamp;
  /** `resolved`, `stopped`, `failed` or `aborted`; empty while it is open. */
  readonly outcome: string;
  /** Its own runbook, and each included one that it has reached. */
  readonly entered: readonly { readonly runbook: string; readonly at: Timestamp }[];
  /** The names of the checks that it has made. */
  readonly checks: readonly string[];
  /** Its input `version`, or that of a runbook that it includes. */
  readonly version?: string | undefined;
  /** That version has been active, or is on every standby. */
  readonly isVersionRequired?: boolean | undefined;
  /** The last `session` of a recovery that it leads. */
  readonly recovery?: { readonly session: string; readonly at: Timestamp } | undefined;
  /** Without those that certainly had no effect. */
  readonly calls: readonly RecordedCall[];
};

export type RecordedCall = {
  readonly action: string;
  readonly node?: string | undefined;
  readonly at: Timestamp;
  /** When the run stopped waiting for its effect, or will at the latest. */
  readonly until: Timestamp;
};
