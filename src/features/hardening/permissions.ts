import type { Config } from "../../config/schema.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { usedCollectors } from "../../exporter/modules.ts";
import { grantsFor, PERMISSIONS, type Grant } from "../../vocabulary/kubernetes-role.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";

/** The policy rules for every point except `root-tokens`. */
export const HARDENING_POLICY: readonly PolicyRule[] = [
  { path: "sys/audit", capabilities: ["read", "sudo"] },
  { path: "sys/config/state/sanitized", capabilities: ["read"] },
  { path: "sys/ha-status", capabilities: ["read"], isOptional: true },
  { path: "sys/host-info", capabilities: ["read"] },
  { path: "sys/namespaces/", capabilities: ["list"] },
  { path: "sys/policies/acl/", capabilities: ["list"] },
  { path: "sys/policies/acl/*", capabilities: ["read"] },
  { path: "sys/storage/raft/configuration", capabilities: ["read"], isOptional: true },
];

/** These rules reveal every token, so no collector asks for them. Granting them is a separate decision. */
export const ROOT_TOKENS_POLICY: readonly PolicyRule[] = [
  { path: "auth/token/accessors/", capabilities: ["list", "sudo"] },
  { path: "auth/token/lookup-accessor", capabilities: ["update"] },
];

export const HARDENING_NOTES = [
  "# the two lines for auth/token are POWERFUL: they show every token's accessor, owner and policies, and an accessor is all",
  "# that revoke-accessor needs to end a token. Without them only the point root-tokens is unknown",
];

export function kubernetesGrants(cluster: ClusterConfig, config: Config): readonly Grant[] {
  return [...networkGrants(cluster, config), ...placementGrants(cluster, config)];
}

function networkGrants({ discovery }: ClusterConfig, config: Config): readonly Grant[] {
  if (discovery?.type !== "kubernetes" || !usedCollectors(config).has("hardening")) return [];
  return [{ verb: "list", apiGroup: "networking.k8s.io", resource: "networkpolicies", namespace: discovery.namespace }];
}

function placementGrants({ discovery, kubernetes }: ClusterConfig, { exporter }: Config): readonly Grant[] {
  const { namespace } = (discovery?.type === "kubernetes" ? discovery : kubernetes) ?? {};
  if (namespace === undefined || exporter.hardening?.kubernetesNodes !== true) return [];
  const pods = discovery?.type === "kubernetes" ? [] : [PERMISSIONS.getPod];
  return grantsFor([...pods, PERMISSIONS.getHost], { namespace, statefulSet: "", selfHealing: [] });
}
