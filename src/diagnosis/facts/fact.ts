import type { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { Product } from "../../vault/cluster.ts";
import type { Expiry } from "../clients/expiry.ts";
import type { LeaderStatus } from "../observation/leader-status.ts";
import type { Observation } from "../observation/observation.ts";
import type { Reads } from "../observation/reads.ts";

export type Dated<T> = { readonly value: T; readonly at: Timestamp };

/** Why a fact or a problem is unknown. Code branches on this, never on the sentence that explains it. */
export type UnknownReason =
  | NonNullable<Failure["subreason"]>
  | "read-failed"
  /** The facts were read, but do not rule the problem out. */
  | "inconclusive"
  /** Another poll a few seconds later can decide it. */
  | "needs-second-poll"
  /** This product or setup never reports the fact, so there is nothing to fix. */
  | "not-reported"
  | "collector-off";

/** A fact's value at this poll, or why there is none. A missing value means unknown, NEVER healthy. */
export type Reading<T> =
  | Dated<T>
  | {
      readonly unknown: Failure;
      /** The baseline for the next poll, if one poll is not enough. */
      readonly first?: Dated<T>;
      readonly reason?: Extract<UnknownReason, "not-reported" | "collector-off">;
    };

/**
 * Starts a read that may take longer than a poll, without waiting for it. Returns the result of the previous read of
 * this name, or undefined until the first has ended.
 */
export type SlowRead = <T>(name: string, read: (call: Required<CallOptions>) => Promise<T>) => Reading<T> | undefined;

/** The input of a fact: the nodes' responses at this poll, and further reads. */
export type FactReads = Reads & {
  readonly observation: Observation & { readonly leaderStatus: LeaderStatus };
  readonly thresholds: AlertThresholds;
  readonly slowly: SlowRead;
  /** When each of the last poll's problems began, by `NAME NODE`. For reads that are made only on suspicion. */
  readonly foundBefore?: Readonly<Record<string, Timestamp>> | undefined;
  /** One of those problems made the cluster Down. */
  readonly hadOutage?: boolean;
};

/**
 * Something that problems need beyond the nodes' current status, such as raft's members or how a counter has changed.
 * It is read once per poll. The value is stored as JSON and passed back as `before` at the next poll.
 */
export type Fact<T> = {
  /** The policy rules that the token needs. */
  readonly policy: readonly PolicyRule[];
  /** The metrics of Vault's own that `reads.native` must return, without their prefix. */
  readonly native?: readonly string[];
  /**
   * The fact keeps its last value if it has seen these cached metrics before. Otherwise their counters would seem to
   * stand still.
   */
  readonly comparesCounters?: true;
  /** Set if only one product reports the fact. */
  readonly only?: Exclude<Product, "unknown">;
  /** The first version that reports the fact. Its absence in older versions is no fault. */
  readonly since?: string;
  /**
   * The collector whose requests the fact shares. The fact is read only while that collector is in use. If the caller
   * names no collectors, a fact with its own `policy` is read too.
   */
  readonly collector?: string;
  /** Throws `FailureError` if the fact cannot be read. */
  readonly read: (reads: FactReads, before: Dated<T> | undefined) => Promise<T>;
  /**
   * If `read` returns the very value in `before`, that value keeps its original time, so that it can become too old.
   */
  readonly ages?: true;
  /** True if the value is only a baseline for the next poll. Default: one poll is enough. */
  readonly isFirst?: (value: T) => boolean;
  /** False if a value that another process has read says nothing about some of these nodes. */
  readonly covers?: (value: T, observation: Observation) => boolean;
  /** Returns a reason if the value shows that this setup does not report the fact, and otherwise undefined. */
  readonly whyNever?: (value: T) => string | undefined;
  /** True if nothing shows that the cluster uses the feature. A denied read is then not evaluated, and not reported. */
  readonly isOptional?: (before: T | undefined) => boolean;
  /** For a fact that cannot be read again during an outage: a stored value of this shape survives an upgrade. */
  readonly durable?: z.ZodType;
  /** The dates in the value at which something stops working. */
  readonly expiries?: (value: T) => readonly Expiry[];
  /** What could not be checked, although no problem is unknown because of it. */
  readonly unchecked?: (
    value: T,
  ) => readonly { readonly name: string; readonly why: string; readonly reason: UnknownReason }[];
};

export function defineFact<T>(fact: Fact<T>): Fact<T> {
  return fact;
}

/** How much a counter has grown since its last long pause. */
export type Surge = {
  readonly count: number;
  readonly since: Timestamp;
  /** When it was last seen growing. */
  readonly until: Timestamp;
};

/** Adds the growth since the last poll. Undefined once the counter has not grown for `gapMs`. */
export function updateSurge(
  before: Surge | undefined,
  more: number,
  { at, gapMs }: { readonly at: Timestamp; readonly gapMs: number },
): Surge | undefined {
  const last = before === undefined || at - before.until > gapMs ? undefined : before;
  if (more <= 0) return last;
  return { count: more + (last?.count ?? 0), since: last?.since ?? at, until: at };
}
