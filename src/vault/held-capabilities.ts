import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import type { CallOptions } from "./call.ts";
import { isRootOnly, namespacePath, ownNamespace, policyPrefix } from "./endpoints/namespaces.ts";
import { ownCapabilities, type Capabilities } from "./endpoints/tokens.ts";
import type { VaultNode } from "./node.ts";

/** `prefix` leads from the token's namespace to the cluster's. `home` is the token's, empty for the root namespace. */
export type HeldCapabilities = { readonly byPath: Capabilities; readonly home: string; readonly prefix: string };

/** Queries what the read token may do on the paths of these rules. That works only in its own namespace. */
export async function readHeldCapabilities(
  node: VaultNode,
  rules: readonly PolicyRule[],
  { namespace, ...options }: CallOptions & { readonly namespace?: string | undefined },
): Promise<HeldCapabilities> {
  const ofCluster = namespacePath(namespace);
  const home = ofCluster === "" ? "" : await node.read(ownNamespace, options);
  const scope = { home, prefix: policyPrefix(home, ofCluster) ?? "" };
  const paths = [...new Set(rules.flatMap((rule) => asWritten(scope, rule) ?? []).map(({ path }) => samplePath(path)))];
  return {
    ...scope,
    byPath: paths.length === 0 ? {} : await node.read(ownCapabilities(paths, home || "root"), options),
  };
}

/** The rule as the token's policy must have it; undefined if no policy of its namespace can grant it. */
export function asWritten(
  { home, prefix }: Omit<HeldCapabilities, "byPath">,
  rule: PolicyRule,
): PolicyRule | undefined {
  if (isRootOnly(rule.path)) return home === "" ? rule : undefined;
  // A token looks itself up in its own namespace, whatever the request's namespace.
  return rule.path === ownNamespace.path ? rule : { ...rule, path: prefix + rule.path };
}

/** Leaves out what no policy can grant. */
export function missingCapabilities(held: HeldCapabilities, rule: PolicyRule): readonly string[] {
  const written = asWritten(held, rule);
  if (written === undefined) return [];
  const given = held.byPath[samplePath(written.path)] ?? [];
  return given.includes("root") ? [] : rule.capabilities.filter((capability) => !given.includes(capability));
}

/**
 * Returns a concrete path that matches a policy pattern (`*` is any suffix, `+` any segment), because Vault reports
 * capabilities for paths, not for patterns.
 */
function samplePath(pattern: string): string {
  return pattern.replace(/\*$/u, "sealwatch").replaceAll(/(?<=^|\/)\+(?=\/|$)/gu, "sealwatch");
}
