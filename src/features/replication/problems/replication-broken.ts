import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";
import { whyDisconnected } from "../../../diagnosis/observation/replication-link.ts";

export const replicationBroken = defineProblem({
  name: "replication-broken",
  severity: "warning",
  says: "Replication of {cluster} is interrupted: a failover loses what was written since.",
  helps:
    "Check that the other cluster has an active node and that its cluster port (8201) is reachable. Do not promote a secondary while its primary is up.",
  runbook: "replication-dr",
  alert: "VaultReplicationBroken",
  hasOwnRule: true,
  settlesMs: 900_000,
  needs: ["replication"],
  explains: ["replication-lagging"],
  find: ({ replication }) => {
    const details = replication.flatMap((status) => {
      const isIdle = status.mode === "secondary" && status.state === "idle";
      const why = whyDisconnected(status) ?? (isIdle ? "idle" : undefined);
      return why === undefined ? [] : [`${status.name}: ${why}`];
    });
    return details.length === 0 ? [] : [{ detail: details.join("; ") }];
  },
});
