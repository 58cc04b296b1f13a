/* How long each mount takes, against its own past, and the requests that do not end at all. */
import type { Timestamp } from "../../lib/clock.ts";
import type { InFlightRequest } from "../../vault/endpoints/server.ts";
import { keyOf, type MountGrowth } from "./counters.ts";
import type { Period } from "./period.ts";

type TimeSpent = { readonly requests: number; readonly ms: number };

/** `slow` has the requests that have ended since the mount became slow. They are never learned as usual. */
export type MountTime = {
  readonly usual: TimeSpent;
  readonly slow?: TimeSpent & { readonly since: Timestamp; readonly until: Timestamp };
};

/** A mount's requests that have been in flight for too long. */
export type HangingRequests = { readonly requests: number; readonly oldestMs: number };

const SLOW_MS = 1000;
const TIMES_USUAL = 10;

/** Older requests weigh so little that about this many make the usual time. */
const REMEMBERED_REQUESTS = 1000;

/** Without a request for this long, nothing says that the mount is still slow. */
const UNUSED_MS = 300_000;

/** Fewer may be chance, such as one large key that is being generated. */
export const MIN_WAITING = 3;

export const HANGS_MS = 10_000;

/** Snapshots, logs and profiles take their time. A proxy may leave its subscription to events open for days. */
const SYSTEM = /(?:^|_)sys$/u;

export function updateMountTimes(
  before: Readonly<Record<string, MountTime>>,
  period: Period,
): Readonly<Record<string, MountTime>> {
  const { growth, isPast, to } = period;
  const times = [...growth.mounts].flatMap(([key, grown]) => {
    if (SYSTEM.test(key)) return [];
    const last = Object.hasOwn(before, key) ? before[key] : undefined;
    if (!isPast) return [[key, updateMountTime(last, grown, period)]];
    return [[key, { usual: last?.usual ?? remember({ requests: 0, ms: 0 }, grown) }]];
  });
  // A new leader has no series for a mount until its first request there has ended.
  const slow = Object.entries(before).filter(([, time]) => to - (time.slow?.until ?? 0) < UNUSED_MS);
  return Object.fromEntries(isPast ? [...times, ...slow] : [...slow, ...times]) as Record<string, MountTime>;
}

function updateMountTime(before: MountTime | undefined, grown: MountGrowth, { from, to }: Period): MountTime {
  const { usual = { requests: 0, ms: 0 }, slow } = before ?? {};
  if (grown.requests === 0) return slow !== undefined && to - slow.until < UNUSED_MS ? { usual, slow } : { usual };
  if (usual.requests === 0 || meanMs(grown) < Math.max(SLOW_MS, TIMES_USUAL * meanMs(usual)))
    return { usual: remember(usual, grown) };
  const { requests = 0, ms = 0, since = from } = slow ?? {};
  return { usual, slow: { requests: requests + grown.requests, ms: ms + grown.ms, since, until: to } };
}

function remember(usual: TimeSpent, grown: TimeSpent): TimeSpent {
  const requests = usual.requests + grown.requests;
  const weight = Math.min(1, REMEMBERED_REQUESTS / requests);
  return { requests: requests * weight, ms: (usual.ms + grown.ms) * weight };
}

export function meanMs({ requests, ms }: TimeSpent): number {
  return requests === 0 ? 0 : ms / requests;
}

/** How many requests are in flight at a time if all take as long as those that have ended (Little's law). */
export function explainedInFlight({ growth, from, to }: Period): number {
  return [...growth.mounts.values()].reduce((sum, { ms }) => sum + ms, 0) / Math.max(1, to - from);
}

/** Ages are by the node's own clock: our request is the newest. */
function findOldRequests(
  requests: readonly InFlightRequest[],
): readonly { readonly path: string; readonly ms: number }[] {
  const now = requests.reduce((latest, { startedAtSeconds = 0 }) => Math.max(latest, startedAtSeconds), 0);
  return requests
    .map(({ path, startedAtSeconds = now }) => ({ path, ms: (now - startedAtSeconds) * 1000 }))
    .filter(({ ms }) => ms >= HANGS_MS);
}

export function countOld(requests: readonly InFlightRequest[]): number {
  return findOldRequests(requests).length;
}

/** Groups by the longest of the known mounts that fits. */
export function findHanging(
  requests: readonly InFlightRequest[],
  keys: ReadonlySet<string>,
): Record<string, HangingRequests> {
  const hanging = [...Map.groupBy(findOldRequests(requests), ({ path }) => keyOfRequest(path, keys))]
    .filter(([key, waiting]) => !SYSTEM.test(key) && waiting.length >= MIN_WAITING)
    .map(([key, waiting]): [string, HangingRequests] => [
      key,
      { requests: waiting.length, oldestMs: waiting.reduce((oldest, { ms }) => Math.max(oldest, ms), 0) },
    ]);
  return Object.fromEntries(hanging);
}

/** A mount at which no request has ended yet is taken to have a path of one segment, or two below `auth/`. */
function keyOfRequest(path: string, keys: ReadonlySet<string>): string {
  const parts = path.split("/");
  const prefixes = parts.map((_part, index) => keyOf(parts.slice(0, index + 1).join("/")));
  return prefixes.findLast((key) => keys.has(key)) ?? prefixes[parts[0] === "auth" ? 1 : 0] ?? "sys";
}
