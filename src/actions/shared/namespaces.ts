import type { LeaseLocation } from "../../diagnosis/leases/list-leases.ts";
import { listNamespaces, namespacePath, supportsNamespaces } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, unauditedRead, unlessFailed } from "./calls.ts";

export const NAMESPACES_HIDDEN = "sealwatch is not permitted to list namespaces (`sealwatch policy` prints the rules)";

/** Undefined if the token may not list them. */
export async function readChildNamespaces(
  context: ActionContext,
  active: VaultNode,
  parent: string,
): Promise<readonly string[] | undefined> {
  if (parent === "" && !(await supportsNamespaces(active, unauditedRead(context)))) return [];
  return await unlessFailed(context, async () => await listNamespaces(active, parent, nodeRead(context)), ["denied"]);
}

/** Moves the first segment of a prefix to its namespace, but only if Vault lists such a namespace: it might be a mount. */
export async function enterNamespace(
  context: ActionContext,
  active: VaultNode,
  { namespace, prefix }: LeaseLocation,
): Promise<LeaseLocation | "none" | "hidden"> {
  const name = prefix.slice(0, prefix.indexOf("/") + 1);
  if (name === "auth/") return "none";
  const children = await readChildNamespaces(context, active, namespace);
  if (children === undefined) return "hidden";
  return children.includes(namespace + name)
    ? { namespace: namespace + name, prefix: prefix.slice(name.length) }
    : "none";
}

/** Quotas exist only in the root namespace, and name their paths from there. */
export function fromRootNamespace({ cluster }: ActionContext, path: string): string {
  return namespacePath(cluster.namespace) + path;
}
