import type { Clock } from "../lib/clock.ts";
import type { Logger } from "../lib/logger.ts";
import type { Store } from "../runs/store/store.ts";
import type { Subsystem } from "./subsystems.ts";

/** SQLite blocks the process while it deletes, so each check of the subsystem prunes at most this many runs. */
const RUNS_AT_ONCE = 20;
const EVERY_MS = 3_600_000;

type PruningOptions = { readonly afterMs: number; readonly clock: Clock; readonly logger: Logger };

/** Applies `store.pruneAfter`. */
export function pruningSubsystem(
  store: Pick<Store, "pruning" | "records">,
  { afterMs, clock, logger }: PruningOptions,
): Subsystem {
  const { pruning } = store;
  let dueAt = 0;
  const check = async (): Promise<void> => {
    if (clock.now() < dueAt) return;
    const due = await pruning.due(clock.now() - afterMs, RUNS_AT_ONCE);
    for (const { id, summary } of due) {
      await pruning.remove(id);
      logger.info("pruned a finished run", { run: id, runbook: summary.runbook, vault_cluster: summary.cluster });
    }
    if (due.length === RUNS_AT_ONCE) return;
    const { pruneNotes } = await import("../incidents/notes.ts");
    await pruneNotes(store, clock.now() - afterMs);
    dueAt = clock.now() + EVERY_MS;
  };
  return { name: "pruning", needs: "store", start: () => {}, check };
}
