import type { Timers } from "../lib/clock.ts";
import { createPeriodicTask } from "../lib/periodic-task.ts";
import type { DrillRecord } from "./drill-record.ts";

/** Undefined if the store cannot be read. */
export type LastDrill = DrillRecord | "never" | undefined;

/** Watches the record of one destination's restore drills, which any replica or terminal may write. */
export type DrillWatch = {
  /** Makes no request. */
  readonly last: () => LastDrill;
  readonly start: () => void;
  /** Does not wait for the store. */
  readonly stop: () => void;
};

const REFRESH_MS = 15_000;

/** The store opens a moment after the exporter. */
const RETRY_MS = 2000;

/** Nothing is logged: the store reports its own failures. */
export function createDrillWatch(read: () => Promise<DrillRecord | undefined>, timers: Timers): DrillWatch {
  let last: LastDrill;
  const { start, stop } = createPeriodicTask(async () => {
    const cancel = timers.after(REFRESH_MS, () => (last = undefined));
    last = await read().then(
      (record) => record ?? "never",
      () => undefined,
    );
    cancel();
    return last === undefined ? RETRY_MS : REFRESH_MS;
  }, timers);
  return { last: () => last, start, stop: () => void stop() };
}
