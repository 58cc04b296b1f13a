import type { Clock, Timestamp } from "../../../lib/clock.ts";
import { refusal, toFailure } from "../../../lib/failure.ts";

/** Why the copy cannot go on. With `isBreach`, it may have reached more than the KMS. */
export type PodFailure = { readonly text: string; readonly isBreach: boolean };

/** Keeps the first failure, because the later ones follow from it. */
export type FailureTracker = {
  readonly first: () => PodFailure | undefined;
  readonly note: (podFailure: PodFailure) => void;
  /** For a request that is retried. Only a persistent denial is recorded. */
  readonly noteFailure: (error: unknown) => void;
  /** Throws the recorded failure instead of the error, if there is one. */
  readonly explain: (error: unknown) => never;
};

/** An API server that starts denies everything until it has read its Roles. */
const DENIED_MS = 20_000;

/** After such a pause, a denial has nothing to do with the one before. */
const PAUSE_MS = 10_000;

export function createFailureTracker(clock: Clock): FailureTracker {
  const denials = new Map<string, { readonly since: Timestamp; readonly last: Timestamp }>();
  let first: PodFailure | undefined;
  return {
    first: () => first,
    note: (podFailure) => void (first ??= podFailure),
    noteFailure: (error) => {
      const { reason, message } = toFailure(error);
      if (reason !== "denied") return;
      const [now, before] = [clock.now(), denials.get(message)];
      const since = before !== undefined && now - before.last < PAUSE_MS ? before.since : now;
      denials.set(message, { since, last: now });
      if (now - since >= DENIED_MS) first ??= { text: message, isBreach: false };
    },
    explain: (error) => {
      throw first === undefined ? error : refusal(first.text);
    },
  };
}
