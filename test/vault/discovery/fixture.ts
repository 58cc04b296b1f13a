import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import type { DiscoveryEnvironment } from "../../../src/vault/discovery/node-discovery.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { createManualTime, type ManualTime } from "../../runs/runner/manual-time.ts";

/** A discovery fixture with a manual clock and no jitter: pauses have their full length. */
export type ManualFixture = {
  readonly fixture: DiscoveryEnvironment;
  readonly time: ManualTime;
  /** What was logged: level and message. */
  readonly logged: () => readonly string[];
  /** The reason that each warning gave. */
  readonly warnings: () => readonly unknown[];
};

/** Creates one; its clock stands at `T0`. */
export function createManualFixture(): ManualFixture {
  const time = createManualTime();
  const { logger, entries } = recordingLogger();
  return {
    fixture: { clock: time.clock, timers: time.timers, chance: () => 0, logger },
    time,
    logged: () => entries.map(([level, message]) => `${level}: ${message}`),
    warnings: () => entries.filter(([level]) => level === "warn").map(([, , facts]) => facts?.["why"]),
  };
}

/** A failure with a reason, as an edge throws it. */
export function failure(reason: FailureReason, message: string): FailureError {
  return new FailureError({ reason, message, retryable: true });
}
