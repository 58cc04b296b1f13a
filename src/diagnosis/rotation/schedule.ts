import { cacheAge, type Timestamp } from "../../lib/clock.ts";
import { ROUTINE_PAUSE_MS } from "../clients/read-schedule.ts";
import { readableEntries, stateOf, type SecretTree, type TreeEntry } from "./secret-tree.ts";

/*
 * In the steady state, all prefixes share one request per turn, whatever their size. A prefix is read in batches only
 * while it catches up: at the start, and once a turn has found a secret rotated or a failure over.
 */

type Read = (tree: SecretTree, entry: TreeEntry) => Promise<void>;

type Poll = {
  readonly at: Timestamp;
  /** A run or a command, which waits for no turn. */
  readonly isFresh: boolean;
  readonly hasTime: () => boolean;
  readonly read: Read;
};

const BATCH = { requests: 100, everyMs: 10_000 };
const FRESH_EVERY_MS = 1000;
const HOUR_MS = 3_600_000;

/** Each retry leaves a refused request in the audit log. */
const RETRY_REFUSED_MS = 600_000;

/** Returns the function that makes the reads that are due at a poll. Of concurrent polls, only the first reads. */
export function createRotationSchedule(trees: readonly SecretTree[]): (poll: Poll) => Promise<void> {
  /** Entries that were tried since this time are not read again. */
  const catchingUp = new Map(trees.map((tree) => [tree, 1]));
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
        if (await makesProgress(tree, entry, read)) catchingUp.set(tree, at);
        return;
      }
  };
  const readBatch = async ({ at, hasTime, read }: Poll): Promise<void> => {
    let left = BATCH.requests;
    for (const [tree, since] of catchingUp)
      while (catchingUp.has(tree) && left > 0 && hasTime()) {
        const entry = leastRecent(tree, (each) => each.triedAt < since && stateOf(each, at) !== "current");
        if (entry !== undefined) [left, last.batch] = [left - 1, at];
        const isProgress = entry !== undefined && (await makesProgress(tree, entry, read));
        if (!isProgress && (entry === undefined || stateOf(entry, at) !== "current")) catchingUp.delete(tree);
      }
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

/** Reads an entry. True for a step of the first walk, the end of a failure, or an overdue secret that was rotated. */
async function makesProgress(tree: SecretTree, entry: TreeEntry, read: Read): Promise<boolean> {
  const before = { ...entry };
  await read(tree, entry);
  if (entry.failure !== undefined) return false;
  return before.isOverdue === true ? entry.isOverdue !== true : before.clearUntil === 0 || before.failure !== undefined;
}

function isDue({ prefix }: SecretTree, entry: TreeEntry, at: Timestamp): boolean {
  const { kind, failure, triedAt, createdAt, restMs = 0 } = entry;
  const ageMs = cacheAge(triedAt, at);
  if (ageMs < restMs) return false;
  if (failure !== undefined) return failure.retryable || ageMs >= RETRY_REFUSED_MS;
  if (stateOf(entry, at) !== "current") return true;
  // Only a restore makes a current secret older, but anyone may undelete one.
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
