import type { Keep } from "../../config/sections/backup/take.ts";
import type { Rules, Turn } from "./job.ts";
import { applyKeepRules } from "./keep-rules.ts";
import type { Ledger } from "./ledger.ts";
import { NO_OWNER, type Held } from "./survey.ts";

/** A snapshot without a reason to keep it is removed. */
export type Verdict = { readonly held: Held; readonly owner: string | undefined; readonly reasons: readonly string[] };

type Planning = Pick<Ledger, "ownerOf"> & {
  /** The snapshot that was just taken and read back intact. */
  readonly fresh: Held;
  /** The others, newest first. */
  readonly snapshots: readonly Held[];
  readonly isIntact: (held: Held) => Promise<boolean>;
};

/** Holds under every rule: a read right after the write does not show that the storage keeps a snapshot intact. */
const MINIMUM: Keep = { last: 2 };

/**
 * SAFETY (P16): gives up only this destination's own snapshots, and those without an owner that no destination in this
 * folder would keep. What is dated after `fresh` comes from a wrong clock: it stays, and counts for no rule.
 */
export async function planRetention(turn: Turn, planning: Planning): Promise<readonly Verdict[]> {
  const { destination, series } = turn;
  const { fresh, snapshots, ownerOf } = planning;
  const owners = new Map<Held, string | undefined>([[fresh, destination]]);
  for (const held of snapshots) owners.set(held, series.clusterId === undefined ? undefined : await ownerOf(held));
  const dated = [...owners.keys()].filter(({ takenAt }) => takenAt <= fresh.takenAt);
  const others = await otherClaims(turn, new Set(owners.values()));
  const isIntact = async (held: Held): Promise<boolean> => held === fresh || (await planning.isIntact(held));
  const plan = async ({ destination: name, keep, everyMs }: Rules): Promise<ReadonlyMap<Held, readonly string[]>> => {
    const own = dated.filter((held) => owners.get(held) === name || owners.get(held) === NO_OWNER);
    if (keep === undefined) return new Map(own.map((held) => [held, ["no `keep`"]]));
    const counting = { everyMs, isMixed: others.length > 0, isIntact };
    const reasons = new Map(await applyKeepRules(own, { ...counting, keep }));
    for (const [held, needed] of await applyKeepRules(own, { ...counting, keep: MINIMUM }))
      if (needed.length > 0 && reasons.get(held)?.length === 0) reasons.set(held, ["fallback for the newest"]);
    return reasons;
  };
  const kept = new Map(await plan(turn));
  for (const other of others) {
    const unclaimed = dated.filter((held) => owners.get(held) === NO_OWNER && kept.get(held)?.length === 0);
    if (unclaimed.length === 0) break;
    const theirs = await plan(other);
    for (const held of unclaimed)
      if (theirs.get(held)?.length !== 0) kept.set(held, [`may belong to ${other.destination}`]);
  }
  return snapshots.map((held) => {
    const owner = owners.get(held);
    if (owner === undefined) return { held, owner, reasons: ["no metadata with this cluster's id"] };
    if (held.takenAt > fresh.takenAt) return { held, owner, reasons: ["dated in the future"] };
    return { held, owner, reasons: kept.get(held) ?? [`belongs to ${owner}`] };
  });
}

/** Who else may have taken the snapshots without an owner. One that is not configured here keeps them all. */
async function otherClaims(turn: Turn, owners: ReadonlySet<string | undefined>): Promise<readonly Rules[]> {
  if (!owners.has(NO_OWNER)) return [];
  const siblings = await turn.siblings();
  const names = new Set([...owners, ...siblings.filter(({ isHere }) => isHere).map(({ destination }) => destination)]);
  return [...names].flatMap((name) => {
    if (name === undefined || name === NO_OWNER || name === turn.destination) return [];
    const unknown = { destination: name, everyMs: turn.everyMs, keep: undefined };
    return siblings.find(({ destination }) => destination === name) ?? unknown;
  });
}
