import type { Timestamp } from "../../lib/clock.ts";

/** The priority of a call: 0 gates, questions and their closing, 1 cards, 2 the rest of a thread, 3 Home. */
export type Rank = 0 | 1 | 2 | 3;

/** The rate limit of one method (for posts: in one channel), with some slots reserved for rank 0. */
export type Lane = {
  /** The earliest time for a call of this rank. */
  readonly freeAt: (rank: Rank, now: Timestamp) => Timestamp;
  /** Takes a slot. Returns a function that releases it if the call is not made after all. */
  readonly take: (now: Timestamp) => () => void;
  /** Allows no call before this time, as after a 429. */
  readonly block: (until: Timestamp) => void;
};

/** Slack allows about one post per second and channel, with short bursts. */
const POSTS = { perSecond: 1, burst: 5, reserve: 2 } as const;
/**
 * Slack allows 50 edits a minute per workspace; 40 leave room for a replica that takes over. The window is a little
 * longer than a minute because calls vary in latency.
 */
const EDITS = { most: 40, reserve: 4, windowMs: 61_000 } as const;
/** Slack allows 100 views a minute, and modals need some of them. */
const HOMES = { perSecond: 1, burst: 10, reserve: 0 } as const;

/** For `chat.update`. */
export const EDIT_LANE = "edit";
/** For `views.publish`. */
export const HOME_LANE = "home";

/** For `chat.postMessage`. */
export function postLane(channel: string): string {
  return `post:${channel}`;
}

export function createLanes(): (name: string) => Lane {
  const lanes = new Map<string, Lane>([
    [EDIT_LANE, windowLane(EDITS)],
    [HOME_LANE, bucketLane(HOMES)],
  ]);
  return (name) => lanes.getOrInsertComputed(name, () => bucketLane(POSTS));
}

/** A token bucket of size `burst`; the last `reserve` tokens are for rank 0. */
type BucketLane = { readonly perSecond: number; readonly burst: number; readonly reserve: number };

export function bucketLane({ perSecond, burst, reserve }: BucketLane): Lane {
  let held = burst;
  let at: Timestamp | undefined;
  let blockedUntil = 0;
  const fill = (now: Timestamp): void => {
    held = Math.min(burst, held + (Math.max(0, now - (at ?? now)) / 1000) * perSecond);
    at = now;
  };
  return {
    freeAt: (rank, now) => {
      fill(now);
      const missing = (rank === 0 ? 1 : 1 + reserve) - held;
      return Math.max(blockedUntil, missing <= 0 ? now : now + Math.ceil((missing * 1000) / perSecond));
    },
    take: (now) => {
      fill(now);
      held -= 1;
      return () => void (held += 1);
    },
    block: (until) => void (blockedUntil = Math.max(blockedUntil, until)),
  };
}

/** A sliding window: at most `most` calls in any `windowMs`, of which the last `reserve` are for rank 0. */
type WindowLane = { readonly most: number; readonly reserve: number; readonly windowMs: number };

/** The share of a window's calls that may be made at once. */
const BURST = 2 / 3;

export function windowLane({ most, reserve, windowMs }: WindowLane): Lane {
  let taken: readonly Timestamp[] = [];
  let blockedUntil = 0;
  return {
    freeAt: (rank, now) => {
      taken = taken.filter((at) => at > now - windowMs);
      const room = rank === 0 ? most : most - reserve;
      const leaves = taken[taken.length - room];
      const earliestAt = rank === 0 ? now : spreadAt(taken, room, windowMs);
      return Math.max(now, blockedUntil, earliestAt, leaves === undefined ? now : leaves + windowMs);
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

/**
 * After a burst, spreads the remaining calls until the burst leaves the window. If they were spent at once, no card
 * could be updated for a minute.
 */
function spreadAt(taken: readonly Timestamp[], room: number, windowMs: number): Timestamp {
  const last = taken.at(-1) ?? 0;
  const times = taken.map((at, index) => {
    const used = taken.length - index;
    return used < room * BURST || used >= room ? 0 : last + (at + windowMs - last) / (room - used + 1);
  });
  return Math.ceil(Math.max(0, ...times));
}
