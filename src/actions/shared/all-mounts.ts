import { shortList } from "../../lib/short-list.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { MOUNTS_POLICY, sysAuthMethods, sysMounts, type Mount } from "../../vault/endpoints/mounts.ts";
import { inNamespace, NAMESPACES_POLICY } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, unlessFailed } from "./calls.ts";
import { readChildNamespaces } from "./namespaces.ts";

/** A policy that was printed before these rules were needed only sees less. */
export const ALL_MOUNTS_POLICY: readonly PolicyRule[] = [...MOUNTS_POLICY, ...NAMESPACES_POLICY].map((rule) => ({
  ...rule,
  isOptional: true,
}));

export const ALL_MOUNTS_WITHIN_MS = 60_000;

const MAX_NAMESPACES = 100;

export type MountInNamespace = Mount & { readonly namespace: string };

/** The paths of `mounts` begin with their namespace. `unread` has the API paths that were refused or left out. */
export type AllMounts = { readonly mounts: readonly MountInNamespace[]; readonly unread: readonly string[] };

/** The secrets engines and auth methods of the token's namespace, and of those below it. */
export async function readAllMounts(context: ActionContext, active: VaultNode): Promise<AllMounts> {
  const mounts: MountInNamespace[] = [];
  const unread: string[] = [];
  const namespaces = [""];
  for (const [index, namespace] of namespaces.entries()) {
    if (index === MAX_NAMESPACES) return { mounts, unread: [`namespaces after the first ${index}`, ...unread] };
    const read = async <T>(path: string, request: () => Promise<readonly T[] | undefined>): Promise<readonly T[]> => {
      // A child namespace may also be sealed or locked.
      const found = await unlessFailed(context, request, namespace === "" ? ["denied"] : undefined);
      if (found === undefined) unread.push(namespace + path);
      return found ?? [];
    };
    for (const table of [sysMounts, sysAuthMethods]) {
      const found = await read(
        table.path,
        async () => await active.read(inNamespace(namespace, table), nodeRead(context)),
      );
      mounts.push(...found.map((mount) => ({ ...mount, namespace, path: namespace + mount.path })));
    }
    namespaces.push(
      ...(await read("sys/namespaces", async () => await readChildNamespaces(context, active, namespace))),
    );
  }
  return { mounts, unread };
}

/** A further sentence, or nothing if all was read. */
export function notChecked(unread: readonly string[]): string {
  return unread.length === 0 ? "" : ` Not checked: ${shortList(unread, 5)}.`;
}
