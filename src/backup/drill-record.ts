import type { Timestamp } from "../lib/clock.ts";

/** The stored result of the last restore drill from one destination. */
export type DrillRecord = {
  readonly startedAt: Timestamp;
  readonly durationMs: number;
  readonly passed: boolean;
  /** The key of the snapshot; empty if the drill found none. */
  readonly snapshot: string;
  /** One sentence: what was proven, or why the drill failed. */
  readonly summary: string;
  /** The start of the last drill that passed, which may be this one. */
  readonly lastPassedAt?: Timestamp | undefined;
};

/** Shared by the replicas and the terminal. Throws `FailureError` while the store is unavailable. */
export type DrillRecords = {
  readonly get: (cluster: string, destination: string) => Promise<DrillRecord | undefined>;
  readonly put: (cluster: string, destination: string, drill: Omit<DrillRecord, "lastPassedAt">) => Promise<void>;
};
