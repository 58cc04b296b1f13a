import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";
import { isBehindPrimary } from "../../../diagnosis/observation/replication-link.ts";

export const replicationLagging = defineProblem({
  name: "replication-lagging",
  severity: "warning",
  says: "{cluster} has not caught up with its primary: a failover loses recent writes.",
  helps:
    "Watch `vault read sys/replication/status`. If it keeps changing between merkle-diff and merkle-sync, check the primary's write load and `logshipper_buffer_length`.",
  runbook: "replication-dr",
  alert: "VaultReplicationLagging",
  hasOwnRule: true,
  settlesMs: 1_800_000,
  needs: ["replication"],
  find: ({ replication }) => {
    const details = replication.filter(isBehindPrimary).map(({ name, state }) => `${name}: ${state}`);
    return details.length === 0 ? [] : [{ detail: details.join("; ") }];
  },
});
