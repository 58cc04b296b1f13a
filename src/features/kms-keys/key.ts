import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { KEY_PROVIDERS } from "../../vocabulary/key-condition.ts";

export type Provider = (typeof KEY_PROVIDERS)[number];

/** Only an `enabled` key unseals. `unavailable` is every other state, such as missing key material. */
export type KeyState = "enabled" | "disabled" | "pending-deletion" | "unavailable";

/** A time is undefined if the service has set none, or does not report it. */
export type KeyDescription = {
  /** `unknown`: the service responds, but does not show the key, as an HSM without a login. */
  readonly state: KeyState | "unknown";
  /** When the service will destroy the key. */
  readonly deletionAt: Timestamp | undefined;
  /** When the key material that encrypts now was made. */
  readonly rotatedAt?: Timestamp | undefined;
  /** When the service will rotate the key by itself. */
  readonly rotatesAt?: Timestamp | undefined;
  /** Why the rotation is unknown although the configuration requests it. */
  readonly rotationFailure?: Failure | undefined;
  readonly expiresAt?: Timestamp | undefined;
  /** Further details, each a clause such as `its deletion is allowed`. */
  readonly remarks?: readonly string[] | undefined;
  /** The provider's command that makes the key usable again. */
  readonly command?: string | undefined;
};

export type KeyIdentity = {
  /** Label `key`. */
  readonly name: string;
  readonly provider: Provider;
  /** Its id in the KMS. */
  readonly id: string;
};

/**
 * A key in its KMS, seen with sealwatch's own identity. A node's identity may have other permissions. Both calls throw
 * `FailureError`, which never contains the credentials, and return soon after an abort.
 */
export type Key = KeyIdentity & {
  readonly describe: (signal: AbortSignal) => Promise<KeyDescription>;
  /** Has the service encrypt the bytes, and gives what it decrypts from that. Absent if it must not be tried. */
  readonly roundTrip?: ((plain: Uint8Array, signal: AbortSignal) => Promise<Uint8Array>) | undefined;
};
