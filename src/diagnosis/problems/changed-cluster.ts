import { reportedClusterId } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const changedCluster = defineProblem({
  name: "changed-cluster",
  severity: "critical",
  traits: { doctorRule: "identity", failsDoctor: true },
  says: "The cluster id of {cluster} has changed: it now holds different secrets and tokens.",
  helps: [
    "Find out whether a snapshot of another cluster was restored, or {cluster} was initialised again. If that was on purpose, set clusters[].clusterId to the new id: until then sealwatch changes nothing there.",
    {
      orders: "unseal",
      at: "closed-nodes",
      text: "If you have confirmed that it was a mistake, restore the newest snapshot of the old cluster<shamir>, and unseal with the old cluster's key shares</shamir>.",
    },
  ],
  alert: "VaultClusterChanged",
  settlesMs: 60_000,
  find: ({ formerId, nodes }) => {
    if (formerId === undefined) return [];
    const [id] = nodes.flatMap(({ membership, status }) =>
      membership === "ours" && status !== undefined ? [reportedClusterId(status)] : [],
    );
    return [{ detail: `its id was ${formerId} and is ${id}` }];
  },
});
