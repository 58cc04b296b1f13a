import type { Timestamp } from "../../lib/clock.ts";
import { defineFact } from "../fact.ts";

/** After a longer pause, a problem may have begun unseen. */
const MAX_PAUSE_MS = 5 * 60_000;

/** Since when the cluster has been polled without a pause. A problem that was first seen later really began then. */
export const watchedSince = defineFact<Timestamp>({
  policy: [],
  read: async ({ observation: { at } }, before) =>
    await Promise.resolve(before !== undefined && Math.abs(at - before.at) <= MAX_PAUSE_MS ? before.value : at),
});
