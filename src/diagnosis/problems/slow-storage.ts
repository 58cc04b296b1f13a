import { SLOW_WRITE_MS } from "../limits.ts";
import { defineProblem } from "../problem.ts";
import { topologyOf } from "../topology.ts";

export const slowStorage = defineProblem({
  name: "slow-storage",
  severity: "warning",
  says: "The storage of {cluster} is slow, and requests wait for it.",
  helps: "Check the storage's load, locks and disks, and the network to it. Another leader would wait just as long.",
  runbook: "high-latency",
  explains: ["mount-slow"],
  alert: "VaultStorageSlow",
  settlesMs: 300_000,
  needs: ["storageSpeed"],
  find: (seen) => {
    const slow = (["write", "read"] as const).flatMap((kind) => {
      const ms = seen.storageSpeed?.[kind].recent?.ms;
      return ms !== undefined && ms >= SLOW_WRITE_MS.withoutRaft ? [`a ${kind} takes ${Math.round(ms)} ms`] : [];
    });
    return slow.length === 0 ? [] : [{ detail: `${topologyOf(seen).storage}: ${slow.join(", ")}` }];
  },
});
