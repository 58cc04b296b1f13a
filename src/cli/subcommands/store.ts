import { setImmediate } from "node:timers/promises";
import { createLogger } from "../../app/logger.ts";
import { openStore, probeStoreFile } from "../../app/open-store.ts";
import { backUpStore, restoreStore } from "../../app/store-backup.ts";
import { systemClock } from "../../app/system.ts";
import { RunAge, type StoreConfig } from "../../config/sections/store.ts";
import { pruneNotes } from "../../incidents/notes.ts";
import { refusal } from "../../lib/failure.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import { silentLogger } from "../../lib/logger.ts";
import { settleRestore } from "../../runs/store/settle-restore.ts";
import type { Store } from "../../runs/store/store.ts";
import { EXIT, table } from "../io.ts";
import type { Cli } from "../options.ts";

export type StoreTerminal = Pick<Cli, "io" | "env" | "signal"> & {
  readonly config: StoreConfig;
  readonly json: boolean;
};

export type PruneFlags = { readonly olderThan?: string; readonly dryRun: boolean };

const ALL = Number.MAX_SAFE_INTEGER;

export async function storeBackup(terminal: StoreTerminal, file: string): Promise<number> {
  const runs = await backUpStore(terminal.config, file, { env: terminal.env, logger: silentLogger });
  return report(terminal, { file, runs }, [`Backed up the store, with ${countRuns(runs)}, to ${file}.`]);
}

/** `file` is undefined with `--in-place`, where another tool has already restored the store. */
export async function storeRestore(terminal: StoreTerminal, file: string | undefined): Promise<number> {
  const { config, env } = terminal;
  const replaced = file === undefined ? undefined : await restoreStore(config, file, { env, logger: silentLogger });
  return await withStore(terminal, async (store) => {
    if (file === undefined) await settleRestore(store, systemClock.now());
    const openRuns = (await store.runs.list({ open: true, limit: ALL })).map(({ id }) => id);
    const caution = `These runs may have gone on after the backup: ${openRuns.join(", ")}. Abort those that had ended.`;
    return report(terminal, { file, replaced, openRuns }, [
      "The store is restored. Open approvals are void, and everyone must sign in again.",
      ...(replaced === undefined ? [] : [`The store that was there is now ${replaced}.`]),
      ...(openRuns.length === 0 ? [] : [caution]),
    ]);
  });
}

export async function storePrune(terminal: StoreTerminal, { olderThan, dryRun }: PruneFlags): Promise<number> {
  const afterMs = olderThan === undefined ? terminal.config.pruneAfter : RunAge.safeParse(olderThan).data;
  if (afterMs === undefined) {
    terminal.io.err("sealwatch store prune: give --older-than in days, at least 1d, such as 365d");
    return EXIT.badInput;
  }
  return await withStore(terminal, async (store) => {
    const { pruning } = store;
    const due = await pruning.due(systemClock.now() - afterMs, ALL);
    for (const { id } of dryRun ? [] : due) {
      // SQLite calls are synchronous, so yield to the event loop, where Ctrl-C is handled.
      await setImmediate(undefined, { signal: terminal.signal });
      await pruning.remove(id);
    }
    const notes = await pruneNotes(store, systemClock.now() - afterMs, { dryRun });
    const rows = due.map(({ id, summary: run }) => [id, run.runbook, run.cluster, formatIsoTime(run.finishedAt ?? 0)]);
    return report(terminal, { dryRun, runs: due.map(({ id }) => id), ...(notes > 0 && { notes }) }, [
      ...table(rows),
      `${dryRun ? "Would delete" : "Deleted"} ${countRuns(due.length)}${notes === 0 ? "" : ` and ${notes} ${notes === 1 ? "note" : "notes"} on incidents`}.`,
    ]);
  });
}

async function withStore({ config, env }: StoreTerminal, task: (store: Store) => Promise<number>): Promise<number> {
  if (config.postgres === undefined && (await probeStoreFile(config)).state === "new")
    throw refusal(`cannot open ${config.path}: there is no such store; use the server's configuration and user`);
  const store = await openStore(config, { env, logger: createLogger("warn") });
  try {
    return await task(store);
  } finally {
    await store.close();
  }
}

function report({ io, json }: StoreTerminal, result: object, lines: readonly string[]): number {
  for (const line of json ? [JSON.stringify(result, undefined, 2)] : lines) io.out(line);
  return EXIT.fine;
}

function countRuns(count: number): string {
  return `${count} run${count === 1 ? "" : "s"}`;
}
