import { defineProblem } from "../evaluation/problem.ts";
import { keepLeader, mayLead, recordOf, withHistory } from "../guards/outdated-nodes.ts";
import { reportsOtherSeal } from "../observation/node-history.ts";

const MIGRATES = "{node} would migrate the seal as soon as it takes over";

/** A standby was unsealed with `-migrate`, and no such node has become active since. */
export const unfinishedSealMigration = defineProblem({
  name: "unfinished-seal-migration",
  severity: "warning",
  traits: { recovery: "last", doctorRule: "sealed" },
  says: "A seal migration of {cluster} is half done: {node} has another seal than the storage.",
  helps:
    "Ask the person who began the migration, and finish it with the runbook seal-migration. The way back is under Rollback on that runbook's page.",
  forbids: { "step-down": MIGRATES },
  explains: ["refusing-node"],
  runbook: "seal-migration",
  alert: "VaultSealMigrationUnfinished",
  // Time for a migration by hand, in which the key holders unseal every node.
  settlesMs: 3_600_000,
  find: (state) => {
    const cluster = withHistory(state);
    if (cluster.operations?.inCharge?.procedure === "rolling") return [];
    return state.nodes
      .filter((view) => mayLead(view) && view.status?.state !== "active")
      .filter((view) => view.status?.seal?.migration === true || reportsOtherSeal(view))
      .filter((view) => {
        const { seal, hasOldSeal = false } = recordOf(cluster, view) ?? {};
        return seal !== undefined && seal !== cluster.nodeHistory?.seal && !hasOldSeal;
      })
      .map(({ name }) => ({ node: name, ...keepLeader(cluster, MIGRATES) }));
  },
});
