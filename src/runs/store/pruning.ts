import type { Timestamp } from "../../lib/clock.ts";
import type { ListedRun } from "../runner/ports.ts";
import { LISTED_COLUMNS } from "./rows.ts";

export type Pruning = {
  /**
   * The runs that ended before that time, oldest first. The newest run of each runbook, cluster and result is never
   * among them, because runbooks query it: `reopen-after-seal` looks for the last emergency seal.
   */
  readonly due: (before: Timestamp, limit: number) => Promise<readonly ListedRun[]>;
  /** Deletes a finished run with its events and what is known of its Slack messages. An open run is left alone. */
  readonly remove: (runId: string) => Promise<void>;
  readonly removeRecord: (key: string) => Promise<void>;
};

/** The statement of `Pruning.due`, for both databases. */
export function selectDue(runs: string): string {
  return `
    SELECT ${LISTED_COLUMNS} FROM ${runs} AS run
    WHERE finished_at < $1 AND NOT open AND EXISTS (
      SELECT 1 FROM ${runs} AS later
      WHERE later.runbook = run.runbook AND later.number > run.number
        AND later.cluster = run.cluster AND later.state = run.state AND later.drill = run.drill
    )
    ORDER BY finished_at LIMIT $2`;
}
