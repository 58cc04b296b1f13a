import type { ActionContext } from "../../src/actions/action.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { contextOf } from "../support/contracts/action.contract.ts";
import { createFakeCluster } from "./fake-cluster.ts";

/** A context of three healthy nodes, with some of the active node's calls overridden. */
export function contextWithActive(calls: Partial<VaultNode>): ActionContext {
  const context = contextOf(createFakeCluster(["active", "standby", "standby"]));
  const { cluster } = context;
  const activeNode = async () => ({ ...(await cluster.activeNode({ signal: context.signal })), ...calls });
  return { ...context, cluster: { ...cluster, activeNode } };
}

/** A streamed response of this text. */
export async function streamOf(text: string): ReturnType<VaultNode["stream"]> {
  const body = (async function* () {
    yield await Promise.resolve(new TextEncoder().encode(text));
  })();
  return await Promise.resolve({ headers: {}, body });
}
