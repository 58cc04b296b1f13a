import pMap, { pMapSkip } from "p-map";
import { toFailure } from "../../lib/failure.ts";
import { shownState, shownStateText } from "../../runs/engine/sealed-outcome.ts";
import { viewRun } from "../../runs/engine/view.ts";
import type { ListedRun, LoadedRun, RunService } from "../../runs/runner/ports.ts";
import { EXIT, table, type Io } from "../io.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { withRuns, type RunTerminal } from "../run/run-terminal.ts";

export async function listRuns(
  terminal: Pick<RunTerminal, "io" | "settings" | "env"> | RemoteTerminal,
  { json, limit }: { readonly json: boolean; readonly limit: number },
): Promise<number> {
  return await withRuns(terminal, async ({ runs }) => {
    if (json) terminal.io.out(JSON.stringify(await mapRuns(asJson, runs, { io: terminal.io, limit }), undefined, 2));
    else {
      const rows = await mapRuns(asRow, runs, { io: terminal.io, limit });
      const lines = rows.length === 0 ? ["no runs"] : table([HEADINGS, ...rows]);
      for (const line of lines) terminal.io.out(line);
    }
    return EXIT.fine;
  });
}

/** At most this many runs are loaded at once, because each holds its whole timeline in memory. */
const CONCURRENCY = 50;

/** Maps each run with `transform`, newest first, and keeps only the result. An unreadable run is reported and skipped. */
async function mapRuns<T>(
  transform: (run: LoadedRun) => T,
  runs: Pick<RunService, "get" | "summaries">,
  { io, limit }: { readonly io: Io; readonly limit: number },
): Promise<readonly T[]> {
  const load = async ({ id }: ListedRun): Promise<T | typeof pMapSkip> => {
    const run = await runs.get(id).catch((error: unknown) => {
      io.err(`run ${id} is left out: ${toFailure(error).message}`);
    });
    return run === undefined ? pMapSkip : transform(run);
  };
  return await pMap(await runs.summaries({ limit }), load, { concurrency: CONCURRENCY });
}

const HEADINGS = ["RUN", "RUNBOOK", "CLUSTER", "STATE", "STARTED", "BY", ""];

function asRow({ run }: LoadedRun): readonly string[] {
  return [
    run.id,
    run.runbook.id,
    run.cluster,
    `${shownState(run)}${marks(run)}`,
    new Date(run.startedAt).toISOString(),
    run.startedBy.name,
    shownStateText(run),
  ];
}

function marks({ dryRun, drill }: LoadedRun["run"]): string {
  return `${dryRun ? " (dry run)" : ""}${drill ? " (drill)" : ""}`;
}

function asJson({ run, version, head }: LoadedRun): unknown {
  const view = viewRun(run);
  return {
    id: run.id,
    runbook: run.runbook.id,
    cluster: run.cluster,
    state: view.state,
    text: view.stateText,
    startedAt: run.startedAt,
    startedBy: run.startedBy,
    assignee: run.assignee,
    dryRun: run.dryRun,
    drill: run.drill,
    version,
    head: `sha256:${head}`,
  };
}
