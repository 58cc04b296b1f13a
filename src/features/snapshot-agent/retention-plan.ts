import type { Keep } from "../../config/sections/backup/take.ts";
import type { RetentionRules, JobIteration } from "./job.ts";
import { applyKeepRules } from "./keep-rules.ts";
import type { Ledger } from "./ledger.ts";
import { NO_OWNER, type SnapshotFile } from "./inventory.ts";

/** A snapshot without a reason to keep it is removed. */
export type Verdict = {
  readonly held: SnapshotFile;
  readonly owner: string | undefined;
  readonly reasons: readonly string[];
};

type PlanInput = Pick<Ledger, "ownerOf"> & {
  /** The snapshot that was just taken and read back intact. */
  readonly fresh: SnapshotFile;
  /** The others, newest first. */
  readonly snapshots: readonly SnapshotFile[];
  readonly isIntact: (file: SnapshotFile) => Promise<boolean>;
};

/** Holds under every rule: a read right after the write does not show that the storage keeps a snapshot intact. */
const MINIMUM: Keep = { last: 2 };

/**
 * SAFETY (P16): removes only this destination's own snapshots, and those without an owner that no destination in this
 * folder would keep. What is dated after `fresh` comes from a wrong clock: it stays, and counts for no rule.
 */
export async function planRetention(iteration: JobIteration, input: PlanInput): Promise<readonly Verdict[]> {
  const { destination, series } = iteration;
  const { fresh, snapshots, ownerOf } = input;
  const owners = new Map<SnapshotFile, string | undefined>([[fresh, destination]]);
  for (const file of snapshots) owners.set(file, series.clusterId === undefined ? undefined : await ownerOf(file));
  const dated = [...owners.keys()].filter(({ takenAt }) => takenAt <= fresh.takenAt);
  const others = await otherClaims(iteration, new Set(owners.values()));
  const isIntact = async (file: SnapshotFile): Promise<boolean> => file === fresh || (await input.isIntact(file));
  const plan = async ({
    destination: name,
    keep,
    everyMs,
  }: RetentionRules): Promise<ReadonlyMap<SnapshotFile, readonly string[]>> => {
    const own = dated.filter((file) => owners.get(file) === name || owners.get(file) === NO_OWNER);
    if (keep === undefined) return new Map(own.map((file) => [file, ["no `keep`"]]));
    const counting = { everyMs, isMixed: others.length > 0, isIntact };
    const reasons = new Map(await applyKeepRules(own, { ...counting, keep }));
    for (const [file, needed] of await applyKeepRules(own, { ...counting, keep: MINIMUM }))
      if (needed.length > 0 && reasons.get(file)?.length === 0) reasons.set(file, ["fallback for the newest"]);
    return reasons;
  };
  const kept = new Map(await plan(iteration));
  for (const other of others) {
    const unclaimed = dated.filter((file) => owners.get(file) === NO_OWNER && kept.get(file)?.length === 0);
    if (unclaimed.length === 0) break;
    const theirs = await plan(other);
    for (const file of unclaimed)
      if (theirs.get(file)?.length !== 0) kept.set(file, [`may belong to ${other.destination}`]);
  }
  return snapshots.map((file) => {
    const owner = owners.get(file);
    if (owner === undefined) return { held: file, owner, reasons: ["no metadata with this cluster's id"] };
    if (file.takenAt > fresh.takenAt) return { held: file, owner, reasons: ["dated in the future"] };
    return { held: file, owner, reasons: kept.get(file) ?? [`belongs to ${owner}`] };
  });
}

/** Who else may have taken the snapshots without an owner. One that is not configured here keeps them all. */
async function otherClaims(
  iteration: JobIteration,
  owners: ReadonlySet<string | undefined>,
): Promise<readonly RetentionRules[]> {
  if (!owners.has(NO_OWNER)) return [];
  const siblings = await iteration.siblings();
  const names = new Set([...owners, ...siblings.filter(({ isHere }) => isHere).map(({ destination }) => destination)]);
  return [...names].flatMap((name) => {
    if (name === undefined || name === NO_OWNER || name === iteration.destination) return [];
    const unknown = { destination: name, everyMs: iteration.everyMs, keep: undefined };
    return siblings.find(({ destination }) => destination === name) ?? unknown;
  });
}
