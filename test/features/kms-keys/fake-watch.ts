import { failuresOf, type KeyReading } from "../../../src/features/kms-keys/read.ts";
import type { KeyWatch } from "../../../src/features/kms-keys/watch.ts";

export const DOOMED: KeyReading = { description: { state: "pending-deletion", deletionAt: 1_800_000_000_000 } };
export const DENIED: KeyReading = { failure: { reason: "denied", retryable: false, message: "cannot read the key" } };
/** Has every time, and sealwatch may not use it. */
export const FORBIDDEN: KeyReading = {
  description: { state: "enabled", deletionAt: undefined, rotatedAt: 1e12, rotatesAt: 2e12, expiresAt: 3e12 },
  roundTrip: { reason: "denied", retryable: false, message: "cannot encrypt with the key" },
};

/** A watch with a fixed reading, which sends no request. */
export function fakeKeyWatch(reading: KeyReading, key = "unseal", cluster = "prod"): KeyWatch {
  return {
    cluster,
    key,
    provider: "aws",
    reading: () => reading,
    failures: () => failuresOf(reading),
    start: () => undefined,
    stop: () => undefined,
  };
}
