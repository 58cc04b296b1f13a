import { metadataKey } from "../snapshot-metadata.ts";
import { factsOf, periodOf, whyOf, type Turn } from "./job.ts";
import { DAY_MS } from "./keep-rules.ts";
import type { Ledger } from "./ledger.ts";
import { planRetention, type Verdict } from "./retention-plan.ts";
import { NO_OWNER, readOwner, type Held, type Survey } from "./survey.ts";

type Retaining = Survey & { readonly fresh: Held; readonly ledger: Ledger; readonly onRemoved: () => void };

/** Limits how long one turn begins reads of older snapshots, because the cluster's other destinations wait for it. */
const CATCH_UP_MS = 120_000;

/**
 * Removes what has expired, now that `fresh` was read back intact. Returns why some could not be removed: one refusal,
 * such as that of a locked object, does not stop the others.
 */
export async function applyRetention(turn: Turn, retaining: Retaining): Promise<readonly string[]> {
  const { storage, destination, signal } = turn;
  const { fresh, ledger, gone, onRemoved } = retaining;
  const refusals: string[] = [];
  const note = (error: unknown): undefined => void refusals.push(whyOf(turn, error));
  const snapshots = retaining.snapshots.filter((held) => held !== fresh);
  const planning = { fresh, snapshots, ownerOf: ledger.ownerOf, isIntact: createCatchUp(turn, retaining) };
  const verdicts = (await planRetention(turn, planning).catch(note)) ?? [];
  for (const verdict of verdicts.toReversed())
    if (verdict.reasons.length === 0) await remove(turn, verdict, onRemoved).catch(note);
  for (const key of gone) {
    const owner = await readOwner(turn, key).catch(note);
    if (owner === destination || owner === NO_OWNER) await storage.remove(metadataKey(key), { signal }).catch(note);
  }
  return refusals;
}

/** Reads older snapshots back, with what is left of the budget beside today's further ones. */
function createCatchUp({ clock, everyMs }: Turn, { fresh, ledger }: Retaining): (held: Held) => Promise<boolean> {
  const now = clock.now();
  const endOfDay = (periodOf(now, DAY_MS) + 1) * DAY_MS - 1;
  const reserveBytes = (periodOf(endOfDay, everyMs) - periodOf(now, everyMs)) * fresh.sizeBytes;
  return async (held) => {
    const hasTime = Math.abs(clock.now() - now) < CATCH_UP_MS;
    return (hasTime ? await ledger.readBack(held, { reserveBytes }) : ledger.known(held)).is === "intact";
  };
}

/** The metadata goes last: if a crash leaves it behind, the next retention removes it. */
async function remove(turn: Turn, { held: { name }, owner }: Verdict, onRemoved: () => void): Promise<void> {
  const { storage, signal, logger } = turn;
  // The plan may rest on a remembered owner.
  if ((await readOwner(turn, name)) !== owner) return;
  await storage.remove(name, { signal });
  onRemoved();
  logger.info("removed an expired snapshot", { ...factsOf(turn), snapshot: name });
  await storage.remove(metadataKey(name), { signal });
}
