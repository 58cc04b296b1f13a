import { FailureError } from "../../../src/lib/failure.ts";
import type { OutgoingClient } from "../../../src/slack/outgoing.ts";
import type { PublisherOptions } from "../../../src/slack/publish/publisher.ts";

/** The publisher's dependencies that a dead process can no longer reach. */
type ProcessDependencies = Pick<PublisherOptions, "messages" | "outbox" | "lock"> & {
  readonly outgoing: Pick<OutgoingClient, "post" | "update" | "findKeys" | "whoAmI" | "permalink">;
};

/** A process's reach, and the ways to cut it off. */
export type CrashingProcess = {
  readonly reach: ProcessDependencies;
  readonly isDead: () => boolean;
  readonly kill: () => void;
  /** Whether it can renew its lock. */
  readonly lockAnswers: (responds: boolean) => void;
};

/**
 * Wraps the dependencies of a process that dies at its `diesAt`th call to the stores or Slack: before the call, or
 * between the call and its response. A dead process's calls never resolve, and it releases nothing.
 */
export function crashingProcess(dependencies: ProcessDependencies, diesAt: number, after: boolean): CrashingProcess {
  let calls = 0;
  let dead = false;
  let locked = false;
  const never = async (): Promise<never> => await new Promise<never>(() => {});
  const living = <A extends readonly unknown[], T>(call: (...args: A) => Promise<T>) => {
    return async (...args: A): Promise<T> => {
      if (dead) return await never();
      calls += 1;
      if (calls !== diesAt) return await unlessDead(call(...args));
      dead = true;
      if (after) await call(...args).catch(() => {});
      return await never();
    };
  };
  const unlessDead = async <T>(response: Promise<T>): Promise<T> => {
    const value = await response.catch(async (error: unknown) => {
      if (dead) return await never();
      throw error;
    });
    return dead ? await never() : value;
  };
  const { messages, outbox, lock, outgoing } = dependencies;
  return {
    isDead: () => dead,
    kill: () => void (dead = true),
    lockAnswers: (responds) => void (locked = !responds),
    reach: {
      messages: { get: living(messages.get), put: living(messages.put), list: living(messages.list) },
      outbox: {
        note: living(outbox.note),
        due: living(outbox.due),
        nextDueAt: living(outbox.nextDueAt),
        settle: living(outbox.settle),
        backlog: outbox.backlog,
        watch: outbox.watch,
      },
      lock: {
        acquire: living(async (name, time) => (locked ? await unreachable() : await lock.acquire(name, time))),
        renew: living(async (hold, time) => (locked ? await unreachable() : await lock.renew(hold, time))),
        release: living(async (hold) => (locked ? await unreachable() : await lock.release(hold))),
      },
      outgoing: {
        post: living(outgoing.post),
        update: living(outgoing.update),
        findKeys: living(outgoing.findKeys),
        whoAmI: living(outgoing.whoAmI),
        permalink: living(outgoing.permalink),
      },
    },
  };
}

async function unreachable(): Promise<never> {
  const message = "cannot ask the store: no answer in 2s; look at it";
  throw await Promise.resolve(new FailureError({ reason: "unreachable", message, retryable: true }));
}
