import { defineProblem } from "../evaluation/problem.ts";
import { keepLeader, mayLead, recordOf, withHistory } from "../guards/outdated-nodes.ts";

const NEEDS_SEAL = "{node} needs the new seal in its configuration first, or it could migrate the seal back";
const TAKES_OVER = "{node} could take over with the old seal";

/** With the old configuration a node either exits at startup, or asks for the shares that migrate the seal back. */
export const outdatedSeal = defineProblem({
  name: "outdated-seal",
  severity: "warning",
  traits: { recovery: "last", doctorRule: "sealed", failsDoctor: true },
  says: "The seal of {cluster} was migrated, but {node} still has the old seal in its configuration.",
  helps: [
    {
      orders: "restart",
      text: "Give {node} the `seal` configuration of the active node first, and only then start or restart it.",
    },
  ],
  forbids: { unseal: NEEDS_SEAL, "step-down": TAKES_OVER },
  explains: ["refusing-node"],
  runbook: "recover-cluster",
  alert: "VaultSealOutdated",
  // Time for the last node of a migration by hand.
  settlesMs: 60_000,
  find: (state) => {
    const cluster = withHistory(state);
    // An open migration gives each node its turn, but unseals none with the old seal.
    const isPlanned = cluster.operations?.inCharge?.procedure === "rolling";
    return state.nodes
      .filter((view) => recordOf(cluster, view)?.hasOldSeal === true)
      .filter(({ status }) => !isPlanned || status?.state === "sealed")
      .map((view) => ({
        node: view.name,
        detail: `the storage has ${cluster.nodeHistory?.seal === "shamir" ? "a Shamir seal" : "auto-unseal"}`,
        ...(mayLead(view) ? keepLeader(cluster, TAKES_OVER) : { forbids: { unseal: NEEDS_SEAL } }),
      }));
  },
});
