import { ceremonyPolicy, readCeremony, type CeremonyName, type Server } from "../diagnosis/read-ceremony.ts";
import { FailureError } from "../lib/failure.ts";
import type { VaultNode } from "../vault/cluster.ts";
import type { CeremonyStatus } from "../vault/endpoints/key-ceremonies.ts";
import type { ActionContext, Precondition } from "./action.ts";
import { nodeRead } from "./node-read.ts";

/** What the token for reading must permit to see ceremonies; Vault before 2.0 tells them without a token. */
export const CEREMONY_POLICY = ceremonyPolicy(["root-token", "rekey"]);

/**
 * Says whether key holders are in the middle of a ceremony (new key shares, a root token), which nothing should change the keys under. One
 * that cannot be seen (an older server, a policy without the path) is let pass, and said.
 */
export async function readCeremonyPrecondition(context: ActionContext, active: VaultNode): Promise<Precondition> {
  const [product, { version }] = await Promise.all([
    context.cluster.product(nodeRead(context)),
    active.health(nodeRead(context)),
  ]);
  const server = { product, version, hasRecoveryKeys: false };
  const [root, shares] = await Promise.all([
    read(context, active, { name: "root-token", server }),
    read(context, active, { name: "rekey", server }),
  ]);
  const fact = { name: "ceremony", value: { root_token: wordOf(root), key_shares: wordOf(shares) } };
  const open = [
    ...(root?.started === true ? ["a root token"] : []),
    ...(shares?.started === true ? ["key shares"] : []),
  ];
  if (open.length > 0)
    return {
      ...fact,
      ok: false,
      text: `key holders are making ${open.join(" and ")} now: let them end or cancel it first`,
    };
  if (root === undefined || shares === undefined)
    return {
      ...fact,
      ok: true,
      text: "it could not be seen everywhere whether key holders are in a ceremony: ask them",
    };
  return { ...fact, ok: true, text: "no key ceremony is under way" };
}

async function read(
  context: ActionContext,
  active: VaultNode,
  { name, server }: { readonly name: CeremonyName; readonly server: Server },
): Promise<CeremonyStatus | undefined> {
  try {
    return await readCeremony(active, name, server, nodeRead(context));
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    const hidden = error.reason === "not-found" || error.reason === "refused" || error.reason === "denied";
    if (hidden) return undefined;
    throw error;
  }
}

function wordOf(status: CeremonyStatus | undefined): string {
  if (status === undefined) return "unseen";
  return status.started ? "started" : "none";
}
