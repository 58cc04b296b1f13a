import { metadataKey } from "../../backup/snapshot-metadata.ts";
import { factsOf, periodOf, describeNonFatalError, type JobIteration } from "./job.ts";
import { DAY_MS } from "./keep-rules.ts";
import type { Ledger } from "./ledger.ts";
import { planRetention, type Verdict } from "./retention-plan.ts";
import { NO_OWNER, readOwner, type SnapshotFile, type SnapshotInventory } from "./inventory.ts";

type RetentionInput = SnapshotInventory & {
  readonly fresh: SnapshotFile;
  readonly ledger: Ledger;
  readonly onRemoved: () => void;
};

/** Limits how long one iteration starts reads of older snapshots, because the cluster's other destinations wait for it. */
const CATCH_UP_MS = 120_000;

/**
 * Removes what has expired, now that `fresh` was read back intact. Returns why some could not be removed: one refusal,
 * such as that of a locked object, does not stop the others.
 */
export async function applyRetention(iteration: JobIteration, input: RetentionInput): Promise<readonly string[]> {
  const { storage, destination, signal } = iteration;
  const { fresh, ledger, gone, onRemoved } = input;
  const refusals: string[] = [];
  const note = (error: unknown): undefined => void refusals.push(describeNonFatalError(iteration, error));
  const snapshots = input.snapshots.filter((file) => file !== fresh);
  const planning = { fresh, snapshots, ownerOf: ledger.ownerOf, isIntact: createCatchUp(iteration, input) };
  const verdicts = (await planRetention(iteration, planning).catch(note)) ?? [];
  for (const verdict of verdicts.toReversed())
    if (verdict.reasons.length === 0) await remove(iteration, verdict, onRemoved).catch(note);
  for (const key of gone) {
    const owner = await readOwner(iteration, key).catch(note);
    if (owner === destination || owner === NO_OWNER) await storage.remove(metadataKey(key), { signal }).catch(note);
  }
  return refusals;
}

/** Reads older snapshots back, with what is left of the budget beside today's further ones. */
function createCatchUp(
  { clock, everyMs }: JobIteration,
  { fresh, ledger }: RetentionInput,
): (file: SnapshotFile) => Promise<boolean> {
  const now = clock.now();
  const endOfDay = (periodOf(now, DAY_MS) + 1) * DAY_MS - 1;
  const reserveBytes = (periodOf(endOfDay, everyMs) - periodOf(now, everyMs)) * fresh.sizeBytes;
  return async (file) => {
    const hasTime = Math.abs(clock.now() - now) < CATCH_UP_MS;
    return (hasTime ? await ledger.readBack(file, { reserveBytes }) : ledger.known(file)).is === "intact";
  };
}

/** The metadata goes last: if a crash leaves it behind, the next retention removes it. */
async function remove(
  iteration: JobIteration,
  { held: { name }, owner }: Verdict,
  onRemoved: () => void,
): Promise<void> {
  const { storage, signal, logger } = iteration;
  // The plan may rest on a remembered owner.
  if ((await readOwner(iteration, name)) !== owner) return;
  await storage.remove(name, { signal });
  onRemoved();
  logger.info("removed an expired snapshot", { ...factsOf(iteration), snapshot: name });
  await storage.remove(metadataKey(name), { signal });
}
