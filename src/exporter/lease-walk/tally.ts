import type { Timestamp } from "../../lib/clock.ts";
import type { MountCount, Walk } from "./walk.ts";

export type MountTally = {
  /** The last complete count, or a later partial count if that is higher. */
  readonly leases: number;
  /** The last complete count; undefined if there was none. */
  readonly counted: { readonly leases: number; readonly at: Timestamp } | undefined;
  /** Between the last two complete counts; undefined before the second. */
  readonly growthPerSecond: number | undefined;
};

/** The lease counts from the walks so far, by mount. */
export type Tally = ReadonlyMap<string, MountTally>;

/**
 * A walk that ended early never lowers a number: a mount that it did not finish keeps its last complete count, unless
 * the walk had already found more. Mounts that no longer exist are dropped.
 */
export function addWalk(tally: Tally, { mounts }: Pick<Walk, "mounts">): Tally {
  const known = [...mounts].flatMap(([mount, count]) => {
    const added = addCount(tally.get(mount), count);
    return added === undefined ? [] : [[mount, added] as const];
  });
  return new Map(known);
}

function addCount(before: MountTally | undefined, { leases, wholeAt }: MountCount): MountTally | undefined {
  if (wholeAt !== undefined) {
    const counted = { leases, at: wholeAt };
    return { leases, counted, growthPerSecond: growthPerSecond(before?.counted, counted) };
  }
  if (before !== undefined) return { ...before, leases: Math.max(before.leases, leases) };
  return leases === 0 ? undefined : { leases, counted: undefined, growthPerSecond: undefined };
}

function growthPerSecond(before: MountTally["counted"], now: NonNullable<MountTally["counted"]>): number | undefined {
  if (before === undefined || now.at <= before.at) return undefined;
  return ((now.leases - before.leases) * 1000) / (now.at - before.at);
}
