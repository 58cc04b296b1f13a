import { wait, type Clock, type Timers } from "../../lib/clock.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import { LockLostError, type LockHold, type TimedLock } from "../../lib/timed-lock.ts";
import { covers } from "../../people/access/person.ts";
import { describeOpenRun, findSameWork } from "../engine/same-work.ts";
import type { RunResponse, RunService, StartRequest } from "./ports.ts";

type StartGuardDeps = {
  readonly list: RunService["list"];
  readonly timedLock?: TimedLock;
  readonly clock: Clock;
  readonly timers: Timers;
};

type ClusterStart = StartRequest & { readonly cluster: string };

/** Starts the run, and passes `hold` to the store with the run's first events. */
type Start = (hold?: LockHold) => Promise<RunResponse>;

export type StartGuard = (request: ClusterStart, start: Start) => Promise<RunResponse>;

/** How long a start that hangs, or whose replica died, delays the next start on its cluster. */
const LOCK_MS = 5000;
const RETRY_MS = 50;
const MAX_RUNS = 200;

/**
 * Makes the search for an open run and the start atomic across replicas. The store refuses a start that has lost its
 * lock, and that start then searches again. One lock covers a whole cluster, because different runbooks can do the same
 * work.
 */
export function createStartGuard(deps: StartGuardDeps): StartGuard {
  const mutex = createKeyedMutex();
  return async (request, start) => {
    // Skip the search for a person without the role: the engine refuses them, and they must not learn of other runs.
    if (request.dryRun === true || !covers(request.by.role, "responder")) return await start();
    return await mutex.run(request.cluster, async () => await startUnderLock(request, start, deps));
  };
}

async function startUnderLock(request: ClusterStart, start: Start, deps: StartGuardDeps): Promise<RunResponse> {
  // The lock lasts longer at each try, so that two slow replicas do not take it from each other for ever.
  for (let ttlMs = LOCK_MS; ; ttlMs *= 2) {
    const hold = await acquire(`start:${request.cluster}`, ttlMs, deps);
    try {
      return await startUnlessOpen(request, async () => await start(hold), deps);
    } catch (error) {
      if (!(error instanceof LockLostError)) throw error;
    } finally {
      // Ignore a failure to release: the lock expires by itself, and the run may already have started.
      if (hold !== undefined) await deps.timedLock?.release(hold).catch(() => {});
    }
  }
}

async function startUnlessOpen(request: ClusterStart, start: Start, deps: StartGuardDeps): Promise<RunResponse> {
  const open = findSameWork(await deps.list({ open: true, cluster: request.cluster, limit: MAX_RUNS }), request);
  if (open === undefined) return await start();
  const alreadyOpen = { runId: open.id, says: describeOpenRun(open, deps.clock.now()) };
  if (request.unlessOpen === true && request.besides !== open.id)
    return { ok: false, code: "not-now", why: alreadyOpen.says, alreadyOpen };
  const response = await start();
  return response.ok ? { ...response, alreadyOpen } : response;
}

/** The longest wait for the lock. It is reached if a replica whose clock was far ahead took the lock. */
const MAX_WAIT_MS = 60_000;

/**
 * Undefined if the lock stays taken. The start then continues without the lock, because it must never become
 * impossible.
 */
async function acquire(
  name: string,
  ttlMs: number,
  { timedLock, clock, timers }: StartGuardDeps,
): Promise<LockHold | undefined> {
  if (timedLock === undefined) return undefined;
  for (let waitedMs = 0; waitedMs <= MAX_WAIT_MS; waitedMs += RETRY_MS) {
    const hold = await timedLock.acquire(name, { at: clock.now(), ttlMs });
    if (hold !== undefined) return hold;
    await wait(RETRY_MS, timers);
  }
  return undefined;
}
