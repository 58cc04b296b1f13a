import { storageFreeCall } from "../../vault/endpoints/health.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact } from "./fact.ts";
import { storageOf } from "../observation/observation.ts";
import type { NodeProbe } from "../observation/probe-nodes.ts";

const DEADLINE_SHARE = 0.2;

/** A storage that takes longer than this for a few reads counts as down. */
const SLOWEST_MS = 10_000;

const SLOW_LOCK_MS = 500;

type StorageWaits = {
  readonly storage: string | undefined;
  /** The nodes on which calls that read the storage time out, while a call that does not read it gets a response. */
  readonly nodes: readonly string[];
  /** Whether any of those nodes responds to the calls when given more time; undefined until that has been tried. */
  readonly isOnlySlow?: boolean;
  /** Every standby is slow to read the leader's lock. That shows even while the leader's metrics time out. */
  readonly isLockSlow?: boolean;
};

/**
 * A storage that hangs returns no error. This fact distinguishes it from a node that hangs, and from a slow storage.
 */
export const storageWaits = defineFact<StorageWaits>({
  policy: [],
  read: async (reads, before) => {
    const storage = storageOf(reads.observation.nodes) ?? before?.value.storage;
    if ((storage ?? "raft") === "raft") return { storage, nodes: [] };
    const waiting = reads.observation.nodes.filter(({ refusals }) =>
      refusals.some(({ reason }) => reason === "timeout"),
    );
    const results = await Promise.allSettled(
      waiting.map(
        async ({ name }) => await reads.cluster.node(name).read(storageFreeCall, callBudget(reads, DEADLINE_SHARE)),
      ),
    );
    const nodes = waiting.filter((_, index) => results[index]?.status === "fulfilled").map(({ name }) => name);
    if (nodes.length < 2) return { storage, nodes, isLockSlow: isLockSlow(await reads.everyProbe()) };
    const retried = reads.slowly(
      "storage",
      async () => await Promise.any(nodes.map(async (name) => await readStorage(reads.cluster.node(name)))),
    );
    return { storage, nodes, ...(retried !== undefined && { isOnlySlow: "value" in retried }) };
  },
});

/** A standby reads the lock for `sys/leader`, and not for `sys/health`. */
function isLockSlow(probes: readonly NodeProbe[]): boolean {
  const standbys = probes.filter(({ state }) => state === "standby");
  return (
    standbys.length > 0 &&
    standbys.every(({ leaderMs = 0, healthMs = Infinity }) => leaderMs - healthMs >= SLOW_LOCK_MS)
  );
}

async function readStorage(node: VaultNode): Promise<void> {
  const call = { timeoutMs: SLOWEST_MS };
  await Promise.all([node.health(call), node.leader(call), node.sealStatus(call)]);
}
