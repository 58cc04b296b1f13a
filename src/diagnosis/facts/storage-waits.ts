import { storageFreeCall } from "../../vault/endpoints/health.ts";
import { callBudget } from "../call-budget.ts";
import { defineFact } from "../fact.ts";
import { storageOf } from "../picture.ts";

const SHARE = 0.2;

type StorageWaits = {
  readonly storage: string | undefined;
  /** They let calls time out that read the storage, and answer one that does not. */
  readonly nodes: readonly string[];
};

/** A storage that hangs gives no error. This tells it from a node that hangs. */
export const storageWaits = defineFact<StorageWaits>({
  policy: [],
  read: async (reads, before) => {
    const storage = storageOf(reads.look.nodes) ?? before?.value.storage;
    if ((storage ?? "raft") === "raft") return { storage, nodes: [] };
    const waiting = reads.look.nodes.filter(({ refusals }) => refusals.some(({ reason }) => reason === "timeout"));
    const answers = await Promise.allSettled(
      waiting.map(async ({ name }) => await reads.cluster.node(name).read(storageFreeCall, callBudget(reads, SHARE))),
    );
    return {
      storage,
      nodes: waiting.filter((_, index) => answers[index]?.status === "fulfilled").map(({ name }) => name),
    };
  },
});
