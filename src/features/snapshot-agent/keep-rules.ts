import type { Keep } from "../../config/sections/backup/take.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { periodOf } from "./job.ts";

type Dated = { readonly takenAt: Timestamp };

type KeepOptions<T> = {
  readonly keep: Keep;
  readonly everyMs: number;
  /** Some may be another schedule's. `last` then counts periods, so that hourly snapshots do not use up a daily rule. */
  readonly isMixed: boolean;
  /** Called only where the result matters, because it may download the snapshot. */
  readonly isIntact: (snapshot: T) => Promise<boolean>;
};

const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/** In UTC. The Unix epoch was three days after a Monday. */
const TIERS: readonly (readonly [name: keyof Keep, slotOf: (at: Timestamp) => number])[] = [
  ["hourly", (at) => periodOf(at, HOUR_MS)],
  ["daily", (at) => periodOf(at, DAY_MS)],
  ["weekly", (at) => periodOf(at + 3 * DAY_MS, 7 * DAY_MS)],
  ["monthly", (at) => new Date(at).getUTCFullYear() * 12 + new Date(at).getUTCMonth()],
  ["yearly", (at) => new Date(at).getUTCFullYear()],
];

/**
 * Names the rules that keep each snapshot, given the newest first. SAFETY: only an intact one uses up a rule or ages
 * the others. Any other is kept for as long as it would be if it were intact.
 *
 * No clock is read. Tiers count only slots that have a snapshot. For `days`, a snapshot ages by the gaps between those
 * that follow it, and a gap counts for at most a day, or one period if that is longer. So neither a clock that jumps
 * ahead nor a long outage lets the whole history expire at once.
 */
export async function applyKeepRules<T extends Dated>(
  snapshots: readonly T[],
  { keep, everyMs, isMixed, isIntact }: KeepOptions<T>,
): Promise<ReadonlyMap<T, readonly string[]>> {
  const last = ["last", (at: Timestamp): number => (isMixed ? periodOf(at, everyMs) : at)] as const;
  const tiers = [last, ...TIERS].map(([name, slotOf]) => ({ name, slotOf, left: keep[name] ?? 0, slot: NaN }));
  const longestGapMs = Math.max(DAY_MS, everyMs);
  const kept = new Map<T, readonly string[]>();
  let newer: (Dated & { readonly ageMs: number }) | undefined;
  for (const [index, snapshot] of snapshots.entries()) {
    const [{ takenAt }, older] = [snapshot, snapshots[index + 1]];
    const ageMs = newer === undefined ? 0 : newer.ageMs + Math.min(longestGapMs, newer.takenAt - takenAt);
    const isYoung = ageMs <= (keep.days ?? -1) * DAY_MS;
    // As in restic, a tier that is not full also keeps the oldest snapshot.
    const wanting = tiers.filter(({ left, slot, slotOf }) => left > 0 && (slotOf(takenAt) !== slot || !older));
    const sharing = tiers.filter(({ name, slot, slotOf }) => name === "last" && slotOf(takenAt) === slot);
    kept.set(snapshot, [...new Set([...sharing, ...wanting].map(({ name }) => name)), ...(isYoung ? ["days"] : [])]);
    if (older === undefined) break;
    const closesGap = isYoung && (newer === undefined || newer.takenAt - older.takenAt > longestGapMs);
    if ((wanting.length === 0 && !closesGap) || !(await isIntact(snapshot))) continue;
    newer = { takenAt, ageMs };
    for (const tier of wanting) Object.assign(tier, { left: tier.left - 1, slot: tier.slotOf(takenAt) });
  }
  return kept;
}
