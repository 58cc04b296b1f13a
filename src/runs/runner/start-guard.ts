import { wait, type Clock, type Timers } from "../../lib/clock.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import { RECOVERY_RUNBOOK, RECOVERY_RUNBOOKS } from "../../lib/recovery-runbook.ts";
import type { LockHold, TimedLock } from "../../lib/timed-lock.ts";
import { covers } from "../../people/access/person.ts";
import { describeOpenRun, findSameWork } from "../engine/same-work.ts";
import type { RunResponse, RunService, StartRequest } from "./ports.ts";

type StartGuardDeps = {
  readonly list: RunService["list"];
  readonly timedLock?: TimedLock;
  readonly clock: Clock;
  readonly timers: Timers;
};

export type StartGuard = (
  request: StartRequest & { readonly cluster: string },
  start: () => Promise<RunResponse>,
) => Promise<RunResponse>;

/**
 * The longest that a replica which died during a start delays the next start of the same work. A first start compiles
 * its runbook, which takes many seconds on a busy host, and no timer could renew the lock meanwhile.
 */
const LOCK_MS = 30_000;
/** A script starts in any case, and waits only to be told of the other run. */
const SCRIPT_WAIT_MS = 5000;
const RETRY_MS = 50;
const MAX_RUNS = 200;

/** Makes the search for an open run and the start one step, across replicas. Other work has another lock. */
export function createStartGuard(deps: StartGuardDeps): StartGuard {
  const mutex = createKeyedMutex();
  const startUnlessOpen: StartGuard = async (request, start) => {
    const open = findSameWork(await deps.list({ open: true, cluster: request.cluster, limit: MAX_RUNS }), request);
    if (open === undefined) return await start();
    const alreadyOpen = { runId: open.id, says: describeOpenRun(open, deps.clock.now()) };
    if (request.unlessOpen === true && request.besides !== open.id)
      return { ok: false, code: "not-now", why: alreadyOpen.says, alreadyOpen };
    const response = await start();
    return response.ok ? { ...response, alreadyOpen } : response;
  };
  return async (request, start) => {
    const { cluster, runbook, dryRun, by } = request;
    // The engine refuses a person without the role, who must learn nothing of other runs.
    if (dryRun === true || !covers(by.role, "responder")) return await start();
    const name = `start:${cluster}:${RECOVERY_RUNBOOKS.has(runbook) ? RECOVERY_RUNBOOK : runbook}`;
    return await mutex.run(name, async () => {
      const hold = await acquire(name, request.unlessOpen === true ? LOCK_MS : SCRIPT_WAIT_MS, deps);
      try {
        return await startUnlessOpen(request, start);
      } finally {
        // It expires by itself, and the run has started.
        if (hold !== undefined) await deps.timedLock?.release(hold).catch(() => {});
      }
    });
  };
}

/** Undefined if the lock stays taken: a second run is better than none. */
async function acquire(
  name: string,
  maxWaitMs: number,
  { timedLock, clock, timers }: StartGuardDeps,
): Promise<LockHold | undefined> {
  if (timedLock === undefined) return undefined;
  for (let waitedMs = 0; waitedMs <= maxWaitMs; waitedMs += RETRY_MS) {
    const hold = await timedLock.acquire(name, { at: clock.now(), ttlMs: LOCK_MS });
    if (hold !== undefined) return hold;
    await wait(RETRY_MS, timers);
  }
  return undefined;
}
