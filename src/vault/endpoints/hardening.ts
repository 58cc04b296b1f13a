import { z } from "zod";
import { enveloped, escapePath, isGoTrue, type Endpoint, type Parsed } from "../endpoint.ts";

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

const AclPolicy = z
  .object({
    policy: z.string(),
    expiration: z.string().nullish(),
    cas_required: z.boolean().optional(),
    allow_slashes_in_identity_templates: z.boolean().optional(),
    allow_wildcards_in_identity_templates: z.boolean().optional(),
  })
  .transform(({ policy, ...settings }) => ({
    /** The HCL or JSON as it was written; empty for `root`. */
    source: policy,
    /** Only OpenBao has settings for a policy. `bao policy write` resets them. */
    hasSettings: Object.values(settings).some(Boolean),
  }));

/** `GET sys/policies/acl/<name>` (`read`). */
export function aclPolicy(name: string): Endpoint<Parsed<typeof AclPolicy>> {
  return { path: `sys/policies/acl/${escapePath(name)}`, token: "read", response: enveloped(AclPolicy) };
}
