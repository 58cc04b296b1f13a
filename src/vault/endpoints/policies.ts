import { z } from "zod";
import { enveloped, escapePath, type Endpoint, type Parsed } from "../endpoint.ts";

/** `LIST sys/policies/acl` (`list`): the names of the policies. */
export const policyNames: Endpoint<readonly string[]> = {
  path: "sys/policies/acl",
  query: { list: "true" },
  token: "read",
  response: enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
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
