import { cacheAge, type Timestamp } from "../../lib/clock.ts";
import { ROUTINE_PAUSE_MS } from "../../diagnosis/clients/read-schedule.ts";
import { readableEntries, stateOf, type SecretTree, type TreeEntry } from "./secret-tree.ts";

/*
 * In the steady state, all prefixes share one request per turn, whatever their size. The first walk also uses the
 * requests that the budget has to spare. A prefix catches up in batches once a turn has found that a secret was
 * rotated, or that a failure is over.
 */

type Read = (tree: SecretTree, entry: TreeEntry) => Promise<void>;

type Poll = {
  readonly at: Timestamp;
  /** True in a run or a command, which does not wait for the next turn. */
  readonly isFresh: boolean;
  readonly hasTime: () => boolean;
  /** How many requests the first walk may make now. */
  readonly spare: () => number;
  readonly read: Read;
};

const BATCH = { requests: 100, everyMs: 10_000 };
const FRESH_EVERY_MS = 1000;
const HOUR_MS = 3_600_000;

/** Each retry leaves a refused request in the audit log. */
const RETRY_REFUSED_MS = 600_000;

/** The trees that are read in batches. Entries that were tried after the tree's time in `since` are not read again. */
type Backlog = { readonly since: Map<SecretTree, Timestamp>; readonly has: (entry: TreeEntry) => boolean };

/** Returns the function that makes the reads that are due at a poll. If polls overlap, only the first one reads. */
export function createRotationSchedule(trees: readonly SecretTree[]): (poll: Poll) => Promise<void> {
  const firstWalk: Backlog = { since: new Map(trees.map((tree) => [tree, 1])), has: isUnread };
  const catchUp: Backlog = { since: new Map(), has: (entry) => !isUnread(entry) };
  const queues = new Set(
    (["overdue", "unknown", "current"] as const).map((state) => ({ state, next: new Set(trees) })),
  );
  const last = { turn: -Infinity, batch: -Infinity };
  let isReading = false;

  const takeTurn = async ({ at, read }: Poll): Promise<void> => {
    for (const queue of queues)
      for (const tree of queue.next) {
        const entry = leastRecent(tree, (each) => stateOf(each, at) === queue.state && isDue(tree, each, at));
        if (entry === undefined) continue;
        moveToEnd(queues, queue);
        moveToEnd(queue.next, tree);
        last.turn = at;
        const backlog = isUnread(entry) ? firstWalk : catchUp;
        if (await makesProgress(tree, entry, read)) backlog.since.set(tree, at);
        return;
      }
  };
  const readBatch = async (poll: Poll): Promise<void> => {
    const caughtUp = await readBacklog(catchUp, BATCH.requests, poll);
    const walked = await readBacklog(firstWalk, Math.min(BATCH.requests - caughtUp, poll.spare()), poll);
    if (caughtUp + walked > 0) last.batch = poll.at;
  };
  return async (poll) => {
    if (isReading || !poll.hasTime()) return;
    const hasPassed = (since: Timestamp, pauseMs: number): boolean =>
      cacheAge(since, poll.at) >= (poll.isFresh ? FRESH_EVERY_MS : pauseMs);
    isReading = true;
    try {
      if (hasPassed(last.turn, ROUTINE_PAUSE_MS)) await takeTurn(poll);
      if (hasPassed(last.batch, BATCH.everyMs)) await readBatch(poll);
    } finally {
      isReading = false;
    }
  };
}

function isUnread({ clearUntil }: TreeEntry): boolean {
  return clearUntil === 0;
}

/** The trees take turns, so that a small prefix does not wait for a large one. Returns the number of requests. */
async function readBacklog(backlog: Backlog, maxRequests: number, { at, hasTime, read }: Poll): Promise<number> {
  let requests = 0;
  for (const [tree, since] of backlog.since) {
    if (requests >= maxRequests || !hasTime()) break;
    backlog.since.delete(tree);
    const isWanted = (each: TreeEntry) => backlog.has(each) && each.triedAt < since && stateOf(each, at) !== "current";
    const entry = leastRecent(tree, isWanted);
    if (entry === undefined) continue;
    requests += 1;
    if ((await makesProgress(tree, entry, read)) || stateOf(entry, at) === "current") backlog.since.set(tree, since);
  }
  return requests;
}

/** Reads an entry. True for a step of the first walk, the end of a failure, or an overdue secret that was rotated. */
async function makesProgress(tree: SecretTree, entry: TreeEntry, read: Read): Promise<boolean> {
  const before = { ...entry };
  await read(tree, entry);
  if (entry.failure !== undefined) return false;
  return before.isOverdue === true ? entry.isOverdue !== true : isUnread(before) || before.failure !== undefined;
}

function isDue({ prefix }: SecretTree, entry: TreeEntry, at: Timestamp): boolean {
  const { kind, failure, triedAt, createdAt, restMs = 0 } = entry;
  const ageMs = cacheAge(triedAt, at);
  if (ageMs < restMs) return false;
  if (failure !== undefined) return failure.retryable || ageMs >= RETRY_REFUSED_MS;
  if (stateOf(entry, at) !== "current") return true;
  // Only a restore can make a current secret older, so it is read daily. But anyone may undelete a deleted secret, so
  // other entries are read hourly.
  const everyMs = kind === "mount" || createdAt !== undefined ? 24 * HOUR_MS : HOUR_MS;
  return ageMs >= Math.min(everyMs, prefix.maxAgeMs / 2);
}

function leastRecent(tree: SecretTree, isWanted: (entry: TreeEntry) => boolean): TreeEntry | undefined {
  let found: TreeEntry | undefined;
  for (const entry of readableEntries(tree)) {
    if (entry.triedAt < (found?.triedAt ?? Infinity) && isWanted(entry)) found = entry;
    if (found?.triedAt === 0) break;
  }
  return found;
}

function moveToEnd<T>(order: Set<T>, item: T): void {
  order.delete(item);
  order.add(item);
}
