import { z } from "zod";
import { trimSlashes } from "../../lib/slashes.ts";
import { policyNames } from "../../vault/endpoints/policies.ts";
import type { Canary } from "./config.ts";
import { mergePolicy, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import { enveloped, escapePath, type Endpoint } from "../../vault/endpoint.ts";

/* What a restore drill reads of a cluster and of its copy, besides mounts and audit devices. */

/** `GET sys/internal/counters/entities` (`read`): a number, where listing the entities would send all their aliases. */
export const entityCount: Endpoint<number> = {
  path: "sys/internal/counters/entities",
  token: "read",
  response: enveloped(z.object({ counters: z.object({ entities: z.object({ total: z.number() }) }) })).transform(
    ({ counters }) => counters.entities.total,
  ),
};

/** `LIST sys/version-history` (`list`): every version that has led the cluster. */
export const versionHistory: Endpoint<readonly string[]> = {
  path: "sys/version-history",
  query: { list: "true" },
  token: "read",
  response: enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
};

const SecretMetadata = z.object({
  current_version: z.number(),
  versions: z.record(
    z.string(),
    z.object({ created_time: z.string(), deletion_time: z.string().default(""), destroyed: z.boolean() }),
  ),
});

/** `GET <mount>/metadata/<path>` (`read`) of KV version 2: a secret's versions, never a value. */
export function secretMetadata(canary: Canary): Endpoint<z.infer<typeof SecretMetadata>> {
  return { path: escapePath(metadataPath(canary)), token: "read", response: enveloped(SecretMetadata) };
}

export function metadataPath({ mount, path }: Canary): string {
  return [mount, "metadata", path].map(trimSlashes).join("/");
}

export function restoreDrillPolicy(canaries: readonly Canary[]): readonly PolicyRule[] {
  return mergePolicy([
    { path: "sys/mounts", capabilities: ["read"] },
    { path: "sys/auth", capabilities: ["read"] },
    { path: "sys/audit", capabilities: ["read", "sudo"] },
    { path: "sys/config/state/sanitized", capabilities: ["read"] },
    { path: `${policyNames.path}/`, capabilities: ["list"] },
    { path: entityCount.path, capabilities: ["read"] },
    { path: `${versionHistory.path}/`, capabilities: ["list"] },
    ...canaries.map((canary): PolicyRule => ({ path: metadataPath(canary), capabilities: ["read"] })),
  ]);
}
