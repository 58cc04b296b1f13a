import { z } from "zod";
import { enveloped, isGoTrue, type Endpoint, type Parsed } from "../../vault/endpoint.ts";

/* The endpoints that the hardening checklist reads besides audit devices, tokens and the host. */

/** The server repeats the value as its file has it, and reads it with Go's `ParseBool`. */
const Switch = z.union([z.boolean(), z.number(), z.string()]).transform(isGoTrue);

const Listener = z
  .object({
    type: z.string(),
    config: z.object({ address: z.string().default("127.0.0.1:8200"), tls_disable: Switch.default(false) }),
  })
  .transform(({ type, config }) => ({ type, address: config.address, hasTls: !config.tls_disable }));

const SecuritySettings = z
  .object({ listeners: z.array(Listener).readonly(), disable_mlock: z.boolean().optional() })
  .transform(({ listeners, disable_mlock }) => ({
    listeners,
    /** OpenBao has no mlock, and leaves the key out. */
    locksMemory: disable_mlock === false,
  }));
export type SecuritySettings = Parsed<typeof SecuritySettings>;

/** `GET sys/config/state/sanitized` (`read`): of this very node. Vault's standbys redirect instead (`standby`). */
export const securitySettings: Endpoint<SecuritySettings> = {
  path: "sys/config/state/sanitized",
  token: "read",
  response: enveloped(SecuritySettings),
};
