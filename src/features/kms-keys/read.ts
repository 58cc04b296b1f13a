import { randomBytes } from "node:crypto";
import type { Timers } from "../../lib/clock.ts";
import { withDeadline } from "../../lib/deadline.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import type { Key, KeyDescription } from "./key.ts";

/** One read: either a description or the failure to get one. */
export type KeyReading = {
  readonly description?: KeyDescription;
  readonly failure?: Failure;
  /** Absent if none was tried. */
  readonly roundTrip?: "worked" | Failure;
};

/** The failures of a read, the most severe first. */
export function failuresOf({ failure, roundTrip, description }: KeyReading): readonly Failure[] {
  return [failure, roundTrip, description?.rotationFailure].filter((each) => typeof each === "object");
}

type ReadOptions = {
  readonly timers: Timers;
  readonly signal: AbortSignal;
  /** For the description, and again for the round trip. */
  readonly timeoutMs: number;
};

/** Describes the key and, if it is enabled and the configuration requests it, tries a round trip. Never throws. */
export async function readKey(key: Key, options: ReadOptions): Promise<KeyReading> {
  try {
    const description = await callKms(`read the state of key ${key.name}`, key.describe, options);
    const { roundTrip } = key;
    if (roundTrip === undefined || description.state !== "enabled") return { description };
    return { description, roundTrip: await tryKey(key.name, roundTrip, options) };
  } catch (error) {
    return { failure: toFailure(error) };
  }
}

async function tryKey(name: string, roundTrip: NonNullable<Key["roundTrip"]>, options: ReadOptions) {
  const what = `encrypt and decrypt with key ${name}`;
  const plain = randomBytes(32);
  try {
    if (plain.equals(await callKms(what, async (signal) => await roundTrip(plain, signal), options))) return "worked";
    const message = `cannot ${what}: other bytes came back; check what stands between sealwatch and the KMS`;
    return { reason: "invalid-answer", retryable: false, message } as const;
  } catch (error) {
    return toFailure(error);
  }
}

/** Does not wait for a call that ignores its signal, as one does while it fetches credentials. */
async function callKms<T>(what: string, call: (signal: AbortSignal) => Promise<T>, options: ReadOptions): Promise<T> {
  const controller = new AbortController();
  try {
    return await withDeadline(call(controller.signal), options, () => {
      const message = `cannot ${what}: no answer within ${formatDuration(options.timeoutMs)}; check that its KMS can be reached from here`;
      throw new FailureError({ reason: "timeout", retryable: true, message });
    });
  } finally {
    controller.abort();
  }
}
