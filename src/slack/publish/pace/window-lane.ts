import type { Timestamp } from "../../../lib/clock.ts";
import type { Lane } from "./lane.ts";

/** At most `most` calls in any `windowMs`; the last `reserve` of them are for rank 0. */
export type WindowLane = { readonly most: number; readonly reserve: number; readonly windowMs: number };

/** The part of a window's calls that may be made at once. */
const BURST = 2 / 3;

/** Makes a lane that never lets more through than so many in any stretch of time. */
export function windowLane({ most, reserve, windowMs }: WindowLane): Lane {
  let taken: readonly Timestamp[] = [];
  let blockedUntil = 0;
  return {
    freeAt: (rank, now) => {
      taken = taken.filter((at) => at > now - windowMs);
      const room = rank === 0 ? most : most - reserve;
      const leaves = taken[taken.length - room];
      const paced = rank === 0 ? now : spreadAt(taken, room, windowMs);
      return Math.max(now, blockedUntil, paced, leaves === undefined ? now : leaves + windowMs);
    },
    take: (now) => {
      taken = [...taken, now];
      return () => {
        const index = taken.indexOf(now);
        taken = taken.filter((_at, position) => position !== index);
      };
    },
    block: (until) => void (blockedUntil = Math.max(blockedUntil, until)),
  };
}

/** After a burst the calls that are left are spread until it leaves the window: spent at once, they would freeze every card for a minute. */
function spreadAt(taken: readonly Timestamp[], room: number, windowMs: number): Timestamp {
  const last = taken.at(-1) ?? 0;
  const times = taken.map((at, index) => {
    const used = taken.length - index;
    return used < room * BURST || used >= room ? 0 : last + (at + windowMs - last) / (room - used + 1);
  });
  return Math.ceil(Math.max(0, ...times));
}
