import type { Clock } from "../lib/clock.ts";
import type { Logger } from "../lib/logger.ts";
import type { Pruning } from "../runs/store/pruning.ts";
import type { Subsystem } from "./subsystems.ts";

/** SQLite blocks the process while it deletes, so a backlog is spread over the subsystem's checks. */
const RUNS_AT_ONCE = 20;
const EVERY_MS = 3_600_000;

type PruningOptions = { readonly afterMs: number; readonly clock: Clock; readonly logger: Logger };

/** Applies `store.pruneAfter`. */
export function pruningSubsystem(pruning: Pruning, { afterMs, clock, logger }: PruningOptions): Subsystem {
  let dueAt = 0;
  const check = async (): Promise<void> => {
    if (clock.now() < dueAt) return;
    const due = await pruning.due(clock.now() - afterMs, RUNS_AT_ONCE);
    for (const { id, summary } of due) {
      await pruning.remove(id);
      logger.info("pruned a finished run", { run: id, runbook: summary.runbook, vault_cluster: summary.cluster });
    }
    if (due.length < RUNS_AT_ONCE) dueAt = clock.now() + EVERY_MS;
  };
  return { name: "pruning", needs: "store", start: () => {}, check };
}
