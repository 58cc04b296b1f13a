import { AsyncLocalStorage } from "node:async_hooks";
import { exemptFromLimits } from "../../lib/running-time.ts";

const simulation = new AsyncLocalStorage<true>();

/** No limit that the work sets ever expires: a simulation has its own clock, and real time must not reach into it. */
export async function withoutLimits<T>(work: () => Promise<T>): Promise<T> {
  exemptFromLimits(() => simulation.getStore() === true);
  return await simulation.run(true, work);
}
