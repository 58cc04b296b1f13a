import { z } from "zod";
import { parseJson } from "../../lib/json.ts";
import { SMALLEST_BYTES } from "../../backup/listing.ts";
import type { Verification } from "../../backup/verified-listing.ts";
import type { JobIteration } from "./job.ts";
import { readOwner, type SnapshotFile } from "./inventory.ts";

export type Condition = { readonly is: "intact" } | { readonly is: "corrupt" | "unread"; readonly why: string };

/** Who took each snapshot, and how it was read back. Each is found out once, and again if a file's time or size changes. */
export type Ledger = {
  readonly ownerOf: (file: SnapshotFile) => Promise<string | undefined>;
  /** Reads nothing. */
  readonly known: (file: SnapshotFile) => Condition;
  readonly readBack: (file: SnapshotFile, options?: { isNew?: boolean; reserveBytes?: number }) => Promise<Condition>;
  /** Forgets all other snapshots. Never rejects. */
  readonly save: (snapshots: readonly SnapshotFile[]) => Promise<void>;
};

const Entry = z.object({ stamp: z.string(), owner: z.string().optional(), isIntact: z.boolean().optional() });
type Entry = z.infer<typeof Entry>;
const Stored = z.object({ where: z.string(), entries: z.record(z.string(), Entry) });

const INTACT: Condition = { is: "intact" };
const CORRUPT: Condition = { is: "corrupt", why: "it is not the snapshot that was written" };
const UNREAD: Condition = { is: "unread", why: "it was not read back" };
const READ_BACK_OFF: Condition = { is: "unread", why: "verification is off for this destination" };

export async function openLedger(iteration: JobIteration): Promise<Ledger> {
  const { storage, series, memory, signal, waitFor } = iteration;
  const reader = iteration.readBack();
  const where = `${storage.where} ${series.clusterId}`;
  const stored = Stored.safeParse(parseJson((await memory.load().catch(() => undefined)) ?? "")).data;
  const entries = new Map(Object.entries(stored?.where === where ? stored.entries : {}));
  const unsettled = new Set<string>();
  const entryOf = ({ name, modifiedMs, sizeBytes, metadata }: SnapshotFile): Entry => {
    const stamp = [modifiedMs, sizeBytes, metadata?.modifiedMs].join();
    const before = entries.get(name);
    const entry = before?.stamp === stamp ? before : { stamp };
    entries.set(name, entry);
    return entry;
  };
  const known = (file: SnapshotFile): Condition => {
    const entry = entryOf(file);
    // The result of the scheduled verification outranks an earlier read.
    const seen = file.sizeBytes < SMALLEST_BYTES ? CORRUPT : reader && conditionOf(reader.resultOf(file));
    if (seen?.is === "corrupt") entry.isIntact = false;
    if (entry.isIntact === undefined) return UNREAD;
    return entry.isIntact ? INTACT : CORRUPT;
  };
  return {
    ownerOf: async (file) => file.metadata && (entryOf(file).owner ??= await readOwner(iteration, file.name)),
    known,
    readBack: async (file, { isNew = false, reserveBytes = 0 } = {}) => {
      if (known(file).is !== "unread") return known(file);
      if (reader === undefined) return READ_BACK_OFF;
      const onPiece = (): void => waitFor(storage.where);
      onPiece();
      const found = conditionOf(await reader.read(file, { signal, onPiece, reserveBytes }));
      signal.throwIfAborted();
      if (found.is !== "unread") entryOf(file).isIntact = found.is === "intact";
      if (isNew && reader.readsTwice === true) unsettled.add(file.name);
      return found;
    },
    save: async (snapshots) => {
      const settled = snapshots
        .filter(({ name }) => !unsettled.has(name))
        .map((file) => [file.name, entryOf(file)] as const);
      await memory.save(JSON.stringify({ where, entries: Object.fromEntries(settled) })).catch(() => undefined);
    },
  };
}

/** sealwatch wrote a plain snapshot, so an unknown format is damage too. */
function conditionOf(found: Verification): Condition {
  if (found.result === "verified") return INTACT;
  if (found.result === "foreign") return CORRUPT;
  if (found.result === "pending") return UNREAD;
  return { is: found.result === "damaged" ? "corrupt" : "unread", why: found.why };
}
