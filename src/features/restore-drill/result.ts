import type { Timestamp } from "../../lib/clock.ts";

/** In the order in which a drill goes through them. */
export type StageName = "fetch" | "start" | "restore" | "unseal" | "prove" | "compare" | "canary" | "destroy";

export type DrillStage = {
  readonly name: StageName;
  readonly ok: boolean;
  readonly durationMs: number;
  /** What was seen, or why the stage failed and what to do. */
  readonly text: string;
};

/** The copy against the source. `unknown` means that one of the two could not be read. */
export type Comparison = {
  readonly subject: "mounts" | "auth methods" | "audit devices" | "policies" | "entities";
  readonly verdict: "same" | "differs" | "unknown";
  readonly text: string;
};

/** Holds no secret value, no token and no storage key of the snapshot. */
export type DrillResult = {
  readonly cluster: string;
  readonly destination: string;
  readonly passed: boolean;
  /** One sentence: what was proven, or why the drill failed. */
  readonly summary: string;
  /** The key of the snapshot; empty if the drill found none. */
  readonly snapshot: string;
  readonly startedAt: Timestamp;
  /** The time that the machines needed; `waitedMs` is not part of it. */
  readonly durationMs: number;
  /** The time spent waiting for the holders of key shares. */
  readonly waitedMs: number;
  /** The stages that ran. After a failed one, only `destroy` follows. */
  readonly stages: readonly DrillStage[];
  /** Empty if the drill failed before it could compare. */
  readonly comparisons: readonly Comparison[];
  /** Why the store does not have this result; absent if it has. */
  readonly notRecorded?: string;
};
