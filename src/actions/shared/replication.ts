import { shortList } from "../../lib/short-list.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { replicationStatus } from "../../vault/endpoints/enterprise.ts";
import type { ActionContext, Precondition } from "../action.ts";
import { unauditedRead, unlessFailed } from "./calls.ts";

/** One kind of replication in which the cluster has peers. `secondaries` is empty if their ids are not known. */
export type ReplicationLink = {
  readonly kind: "dr" | "performance";
  readonly mode: "primary" | "secondary";
  readonly secondaries: readonly string[];
};

/** Undefined if no active node responds. Needs no token. */
export async function readReplicationLinks(context: ActionContext): Promise<readonly ReplicationLink[] | undefined> {
  const call = unauditedRead(context);
  return await unlessFailed(context, async () => {
    const active = await context.cluster.activeNode(call);
    const health = await active.health(call);
    // OpenBao calls itself a performance primary.
    if (!health.enterprise) return [];
    const status = await unlessFailed(context, async () => await active.read(replicationStatus, call));
    const modes = { dr: health.replicationDrMode, performance: health.replicationPerformanceMode };
    return (["performance", "dr"] as const).flatMap((kind): ReplicationLink[] => {
      const { mode = modes[kind], secondaryIds } = status?.[kind] ?? {};
      const hasPeers = mode === "secondary" || (mode === "primary" && secondaryIds?.length !== 0);
      return hasPeers ? [{ kind, mode, secondaries: secondaryIds ?? [] }] : [];
    });
  });
}

const SHOWN_IDS = 5;

export function describePeers({ kind, mode, secondaries }: ReplicationLink): string {
  const name = kind === "dr" ? "DR" : kind;
  if (mode === "secondary") return `the ${name} primary and its other secondaries`;
  return `the ${name} secondaries${secondaries.length === 0 ? "" : ` (${shortList(secondaries, SHOWN_IDS)})`}`;
}

const NOT_REPLICATED =
  /^sys\/(?:seal|step-down|loggers|storage\/raft\/(?:remove-peer|autopilot))(?:\/|$)|^database\/reset\//u;

/** Each performance cluster has tokens and leases of its own. */
const ONLY_TO_DR = /(?:^|\/)(?:sys\/leases\/|auth\/token\/(?:create|renew|revoke|tidy))/u;

/**
 * Names the other clusters that a call with these grants changes, and binds the approval to that. Empty if there are
 * none. Vault replicates by default, so an unknown path counts as shared.
 */
export async function readReplicationPreconditions(
  context: ActionContext,
  grants: readonly PolicyRule[],
): Promise<readonly Precondition[]> {
  const writes = grants.filter(
    ({ path, capabilities }) =>
      !NOT_REPLICATED.test(path) && capabilities.some((each) => !["read", "list", "sudo"].includes(each)),
  );
  if (writes.length === 0) return [];
  const isShared = writes.some(({ path }) => !ONLY_TO_DR.test(path));
  const links = (await readReplicationLinks(context)) ?? [];
  const reached = links.filter(({ kind, mode }) => (kind === "dr" ? mode === "primary" : isShared));
  if (reached.length === 0) return [];
  const mayBeLocal = writes.some(({ path }) => !/^sys\/(?:quotas|rotate|polic)/u.test(path));
  const peers = reached.map(
    (link) =>
      describePeers(link) + (link.kind === "performance" && mayBeLocal ? " unless its target is marked local" : ""),
  );
  const text = `Warning: this change replicates to other clusters: ${peers.join(", and ")}`;
  return [
    { name: "replication", ok: true, value: reached.map(({ kind, mode }) => `${kind} ${mode}`), text, warning: true },
  ];
}
