import { recentLatency, SLOW_STORAGE } from "../latency/advice.ts";
import { withAge } from "../latency/slowdown.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { slowStorageMs, waitingForSlowStorage } from "../observation/storage-errors.ts";
import { topologyOf } from "../observation/topology.ts";

/** This applies only to storage other than raft, because raft has its own timers. */
export const slowStorage = defineProblem({
  name: "slow-storage",
  severity: "warning",
  traits: { affectsRequests: true },
  ...SLOW_STORAGE,
  runbook: "high-latency",
  explains: ["mount-slow", "high-latency"],
  alert: "VaultStorageSlow",
  settlesMs: 300_000,
  doubt: (state) => {
    const { latency } = state.facts;
    if ((topologyOf(state).storage ?? "raft") === "raft") return undefined;
    if ("unknown" in latency) return latency.unknown;
    return Object.keys(latency.value.totals).some((name) => name.startsWith("vault_barrier_"))
      ? undefined
      : `cannot time the storage of ${latency.value.leader}: its metrics have no vault_barrier_get; see that no telemetry prefix_filter hides it`;
  },
  find: (state) => {
    const slow = (["write", "read"] as const).flatMap((wait) => {
      const ms = slowStorageMs(state, wait);
      const timing = recentLatency(state)?.waits[wait];
      return ms === undefined || !timing ? [] : [withAge(`a ${wait} takes ${Math.round(ms)} ms`, [timing], state.at)];
    });
    const waiting = waitingForSlowStorage(state);
    if (waiting.length > 0) slow.push(`status calls take seconds on ${waiting.join(", ")}`);
    return slow.length === 0 ? [] : [{ detail: `${topologyOf(state).storage}: ${slow.join(", ")}` }];
  },
});
