/* Failed TLS handshakes. They are no evidence against a node, because health checks and strangers cause them all day. */
import { z } from "zod";
import type { Timestamp } from "../lib/clock.ts";
import { fingerprintOf, toQuote } from "./message.ts";

/** The handshakes from one address that have failed in the same way, without a long pause. */
export const FailedHandshakes = z.object({
  address: z.string(),
  /** Redacted, because the client chooses a part of this text. */
  error: z.string(),
  from: z.number(),
  to: z.number(),
  count: z.number(),
});
export type FailedHandshakes = Readonly<z.infer<typeof FailedHandshakes>>;

const LINE = /^http: TLS handshake error from \[?(?<address>[\da-f.:]{2,45}?)\]?:\d{1,5}: (?<error>.+)/u;
const MAX_ERROR = 160;
const MAX_KEPT = 8;
const MAX_PAUSE_MS = 15 * 60_000;

export function parseHandshake(message: string, at: Timestamp): FailedHandshakes | undefined {
  const { address, error } = LINE.exec(message)?.groups ?? {};
  if (address === undefined || error === undefined) return undefined;
  return { address, error: toQuote(error, MAX_ERROR), from: at, to: at, count: 1 };
}

/** Repeated failures are kept in preference, so that a scan from many addresses does not push out a real client. */
export function mergeHandshakes(
  all: readonly FailedHandshakes[],
  combine: (left: number, right: number) => number,
): readonly FailedHandshakes[] {
  const merged = new Map<string, FailedHandshakes>();
  for (const each of all.toSorted((left, right) => left.from - right.from || (left.error < right.error ? -1 : 1))) {
    const key = `${each.address} ${fingerprintOf(each.error)}`;
    const older = merged.get(key);
    const isSame = older !== undefined && each.from - older.to <= MAX_PAUSE_MS;
    merged.set(
      key,
      isSame ? { ...older, to: Math.max(older.to, each.to), count: combine(older.count, each.count) } : each,
    );
  }
  const worth = ({ to, count }: FailedHandshakes): number => to + (count > 1 ? MAX_PAUSE_MS : 0);
  return [...merged.values()].sort((left, right) => worth(right) - worth(left)).slice(0, MAX_KEPT);
}
