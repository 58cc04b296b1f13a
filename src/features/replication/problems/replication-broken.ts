import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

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
    const details = replication.flatMap(
      ({ name, mode, state, connectionState, knownSecondaries: known, connectedSecondaries: connected }) => {
        if (connectionState !== undefined && connectionState !== "ready")
          return [`${name}: not connected to the primary`];
        if (mode === "secondary" && state === "idle") return [`${name}: idle`];
        return known !== undefined && connected !== undefined && connected < known
          ? [`${name}: ${connected} of ${known} secondaries connected`]
          : [];
      },
    );
    return details.length === 0 ? [] : [{ detail: details.join("; ") }];
  },
});
