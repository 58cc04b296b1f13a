import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { defineFact } from "../fact.ts";
import { storageOf } from "../observation.ts";
import type { NativeSample } from "../reads.ts";

type Timing = {
  readonly count: number;
  readonly sumMs: number;
  /** Of the latest operations; undefined if there were none lately. */
  readonly recent: { readonly ms: number; readonly at: Timestamp } | undefined;
};

/** How long the leader waits for its storage. */
type StorageSpeed = { readonly leader: string; readonly write: Timing; readonly read: Timing };

const TIMERS = { write: "barrier_put", read: "barrier_get" } as const;

/** Bridges the pauses between the writes of a quiet cluster, and is too short for one slow write to raise an alert. */
const RECENT_MS = 120_000;

/** Null with raft, which has timers of its own. */
export const storageSpeed = defineFact<StorageSpeed | null>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: Object.values(TIMERS).flatMap((name) => [name, `${name}_sum`, `${name}_count`]),
  read: async ({ observation, active, native }, before) => {
    const storage = storageOf(observation.nodes);
    if (storage === "raft" || (storage === undefined && (before?.value ?? null) === null)) return null;
    const [{ name: leader }, samples] = await Promise.all([active(), native()]);
    const last = before?.value?.leader === leader && observation.at - before.at < RECENT_MS ? before.value : undefined;
    if (samples.every(({ name }) => !name.startsWith("barrier_"))) {
      const message = `cannot time the storage of ${leader}: its metrics have no vault_${TIMERS.read}; see that no telemetry prefix_filter hides it`;
      throw new FailureError({ reason: "not-found", retryable: false, message });
    }
    const update = (kind: keyof typeof TIMERS): Timing =>
      updateTiming(samples, TIMERS[kind], last?.[kind], observation.at);
    return { leader, write: update("write"), read: update("read") };
  },
});

/** Without an earlier poll, the server's own median of the last seconds stands in. */
function updateTiming(
  samples: readonly NativeSample[],
  timer: string,
  last: Timing | undefined,
  at: Timestamp,
): Timing {
  const [count = 0, sumMs = 0] = ["count", "sum"].map(
    (part) => samples.find(({ name }) => name === `${timer}_${part}`)?.value,
  );
  if (last === undefined || count < last.count) {
    const ms = samples.find(({ name, labels }) => name === timer && labels["quantile"] === "0.5")?.value;
    return { count, sumMs, recent: ms === undefined ? undefined : { ms, at } };
  }
  if (count > last.count) return { count, sumMs, recent: { ms: (sumMs - last.sumMs) / (count - last.count), at } };
  return { count, sumMs, recent: at - (last.recent?.at ?? 0) < RECENT_MS ? last.recent : undefined };
}
