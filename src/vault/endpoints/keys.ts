import { z } from "zod";
import { camel, enveloped, parseGoTime, READ_INTERVALS, type Change, type Endpoint, type Parsed } from "../endpoint.ts";

const KeyStatus = z
  .object({ term: z.number(), install_time: z.string(), encryptions: z.number().optional() })
  .transform(({ term, install_time, encryptions }) => ({
    /** Counts the keys, from 1. */
    term,
    /** Unix time; undefined if Vault does not know it. */
    installedAtSeconds: parseGoTime(install_time),
    /** This node's estimate of how often the key was used; undefined before Vault 1.7. */
    encryptions,
  }));
type KeyStatus = Parsed<typeof KeyStatus>;

/**
 * `GET sys/key-status` (`read`): the key that encrypts storage. Query the active node: a standby counts only its own
 * use.
 */
export const sysKeyStatus: Endpoint<KeyStatus> = {
  path: "sys/key-status",
  token: "read",
  interval: READ_INTERVALS.rare,
  response: enveloped(KeyStatus),
};

/**
 * `PUT sys/rotate` (`update`, `sudo`; a standby forwards it): storage gets a new encryption key, and the old ones stay
 * to decrypt what they wrote. NOT `sys/rotate/root`: see `Change`.
 */
export const keyringRotation: Change = { method: "PUT", path: "sys/rotate" };

/** A ceremony's nonce, one-time password and encoded token are left out on purpose. */
const CeremonyStatus = z.object({
  started: z.boolean(),
  /** Key shares given so far. */
  progress: z.number().default(0),
  required: z.number(),
});
export type CeremonyStatus = Parsed<typeof CeremonyStatus>;

/** Only OpenBao's newer paths respond in an envelope. */
const CeremonyResponse = z.union([enveloped(CeremonyStatus), CeremonyStatus]);

/** `GET sys/generate-root-token/attempt` (OpenBao ≥ 2.6, `read`): whether a root token is being generated. */
export const rootTokenGenerationStatus = ceremony("sys/generate-root-token/attempt", "read");

/** `GET sys/generate-root/attempt`: the same in Vault and OpenBao < 2.5.3. Vault ≥ 2.0 wants a token (`read`). */
export const rootGenerationStatus = ceremony("sys/generate-root/attempt", "none");

/** The nonce only names the ceremony. The one-time password and the encoded token are left out on purpose. */
const RootAttempt = CeremonyStatus.extend({
  nonce: z.string().default(""),
  pgp_fingerprint: z.string().default(""),
}).transform(camel);
export type RootAttempt = Parsed<typeof RootAttempt>;

/** The same two paths, read for which ceremony it is. A server's configuration can open the older one to all. */
export const rootAttempt = {
  withoutToken: { path: rootGenerationStatus.path, token: "none", response: RootAttempt },
  vault: { path: rootGenerationStatus.path, token: "read", response: RootAttempt },
  openbao: { path: rootTokenGenerationStatus.path, token: "read", response: enveloped(RootAttempt) },
} as const satisfies Record<string, Endpoint<RootAttempt>>;

/**
 * `GET sys/rotate/root/init` (OpenBao, `read`): whether the key shares are being replaced. Query the active node: a
 * standby responds from its own memory, where there never is a ceremony.
 */
export const rootRotationStatus = ceremony("sys/rotate/root/init", "read");

/** `GET sys/rekey/init`: the same in Vault and OpenBao < 2.5. Vault ≥ 2.0 wants a token (`read`). */
export const rekeyStatus = ceremony("sys/rekey/init", "none");

/**
 * `GET sys/rotate/recovery/init` (OpenBao, `read`): whether recovery keys are being replaced; 400 without auto-unseal.
 */
export const recoveryRotationStatus = ceremony("sys/rotate/recovery/init", "read");

/** `GET sys/rekey-recovery-key/init`: the same in Vault and OpenBao < 2.5. Vault ≥ 2.0 wants a token (`read`). */
export const recoveryRekeyStatus = ceremony("sys/rekey-recovery-key/init", "none");

function ceremony(path: string, token: Endpoint<CeremonyStatus>["token"]): Endpoint<CeremonyStatus> {
  return { path, token, response: CeremonyResponse };
}
