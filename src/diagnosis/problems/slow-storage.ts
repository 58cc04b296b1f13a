import { SLOW_WRITE_MS } from "../limits.ts";
import { defineProblem } from "../problem.ts";
import { waitingForSlowStorage } from "../storage-errors.ts";
import { topologyOf } from "../topology.ts";

export const slowStorage = defineProblem({
  name: "slow-storage",
  severity: "warning",
  traits: { affectsRequests: true },
  says: "The storage of {cluster} is slow, and requests wait for it.",
  helps: "Check the storage's load, locks and disks, and the network to it. Another leader would wait just as long.",
  runbook: "high-latency",
  explains: ["mount-slow"],
  alert: "VaultStorageSlow",
  settlesMs: 300_000,
  doubt: ({ facts: { storageSpeed } }) => ("unknown" in storageSpeed ? storageSpeed.unknown : undefined),
  find: (state) => {
    const { storageSpeed } = state.facts;
    const slow = (["write", "read"] as const).flatMap((kind) => {
      const ms = "value" in storageSpeed ? storageSpeed.value?.[kind].recent?.ms : undefined;
      return ms !== undefined && ms >= SLOW_WRITE_MS.withoutRaft ? [`a ${kind} takes ${Math.round(ms)} ms`] : [];
    });
    const waiting = waitingForSlowStorage(state);
    if (waiting.length > 0) slow.push(`status calls take seconds on ${waiting.join(", ")}`);
    return slow.length === 0 ? [] : [{ detail: `${topologyOf(state).storage}: ${slow.join(", ")}` }];
  },
});
