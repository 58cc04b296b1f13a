import type { Timestamp } from "../lib/clock.ts";
import type { KEY_PROVIDERS, KeyCondition } from "./key-condition.ts";

/** A KMS key's state, formatted for display on every surface. */
export type KeyReport = {
  readonly name: string;
  readonly provider: (typeof KEY_PROVIDERS)[number];
  readonly id: string;
  readonly condition: KeyCondition;
  readonly deletionAt: Timestamp | undefined;
  readonly expiresAt?: Timestamp | undefined;
  readonly roundTrip: "worked" | "failed" | "not-tried";
  /** sealwatch could not read or try all that the configuration requests. */
  readonly hasFailure: boolean;
  /** Whole sentences. */
  readonly says: string;
  readonly command: string | undefined;
};
