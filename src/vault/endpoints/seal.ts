import { setTimeout as delay } from "node:timers/promises";
import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import type { CallOptions, VaultTransport } from "../call.ts";
import { camel, parseGoTime, type Endpoint, type Parsed } from "../endpoint.ts";

const SysSealStatus = z
  .object({
    /** `shamir`, `awskms`, `transit`, `static` … */
    type: z.string(),
    initialized: z.boolean(),
    sealed: z.boolean(),
    t: z.number(),
    n: z.number(),
    /** Key shares that this node has received so far; falls to 0 when the nonce changes. */
    progress: z.number(),
    /** Identifies the unseal in progress; empty until the first key share is given. */
    nonce: z.string().default(""),
    version: z.string().default(""),
    migration: z.boolean().default(false),
    recovery_seal: z.boolean().default(false),
    storage_type: z.string().default(""),
    cluster_name: z.string().optional(),
    cluster_id: z.string().optional(),
    /** Not reported by Vault before 1.19, nor by OpenBao. */
    removed_from_cluster: z.boolean().optional(),
  })
  .transform(({ t, n, ...status }) => ({ ...camel(status), threshold: t, shares: n }));

/** With auto-unseal, `threshold` and `shares` describe the recovery keys, which cannot unseal anything. */
export type SysSealStatus = Parsed<typeof SysSealStatus>;

/** `GET sys/seal-status`: each node responds for itself, even when sealed or uninitialized. */
export const sysSealStatus: Endpoint<SysSealStatus> = {
  path: "sys/seal-status",
  token: "none",
  response: SysSealStatus,
};

const SealBackendStatus = z
  .object({
    healthy: z.boolean(),
    unhealthy_since: z.string().optional(),
    backends: z
      .array(z.object({ name: z.string(), healthy: z.boolean() }))
      .readonly()
      .nullish(),
  })
  .transform(({ healthy, unhealthy_since: since, backends }) => ({
    healthy,
    ...(since === undefined ? {} : { unhealthySinceSeconds: parseGoTime(since) }),
    backends: backends ?? [],
  }));
export type SealBackendStatus = Parsed<typeof SealBackendStatus>;

/** `GET sys/seal-backend-status` (Vault ≥ 1.15, not OpenBao): whether the KMS or HSM works; Seal HA has several. */
export const sealBackendStatus: Endpoint<SealBackendStatus> = {
  path: "sys/seal-backend-status",
  token: "none",
  response: SealBackendStatus,
};

/** A busy node needs a second to seal, because it first writes out what it holds. */
const SEAL_MS = 20_000;
const ATTEMPTS = 15;
/** Fewer attempts after a 403, which usually does mean that the token may not seal. */
const DENIALS = 3;
const PAUSE_MS = 200;

/** `pause` waits between two attempts; by default on the real clock. */
export type SealOptions = CallOptions & { readonly pause?: (milliseconds: number) => Promise<void> };

/**
 * `PUT sys/seal` (`update`, `sudo`) seals the node that gets the request, and is never forwarded. Vault accepts it on
 * the active node only, OpenBao ≥ 2.5 on standbys too. A sealed node returns 204.
 *
 * OpenBao returns 500 and does nothing in two cases. A standby may not yet know a token that was just created ("invalid
 * request", about 100 ms; such a token can also get a 403). Or a node is losing its leadership ("internal error", about
 * a second). Sealing twice does no harm, so this function retries for up to 3 s.
 */
export async function sealNode(transport: VaultTransport, { pause, ...options }: SealOptions = {}): Promise<void> {
  let denials = 0;
  for (let attempt = 1; ; attempt++) {
    try {
      await transport.request({
        timeoutMs: SEAL_MS,
        ...options,
        method: "PUT",
        path: "sys/seal",
        token: "operate",
      });
      return;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      const passing = error.reason === "server-error" || (error.reason === "denied" && ++denials < DENIALS);
      if (!passing || attempt === ATTEMPTS) throw error;
    }
    await (pause?.(PAUSE_MS) ?? delay(PAUSE_MS, undefined, { signal: options.signal }).catch(() => {}));
  }
}
