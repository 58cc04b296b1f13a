import { AsyncLocalStorage } from "node:async_hooks";
import { exemptFromLimits } from "../../lib/running-time.ts";

const simulation = new AsyncLocalStorage<true>();

/**
 * Runs the work with all real-time limits disabled. A simulation has its own clock, and real time must not affect it.
 */
export async function withoutLimits<T>(work: () => Promise<T>): Promise<T> {
  exemptFromLimits(() => simulation.getStore() === true);
  return await simulation.run(true, work);
}
