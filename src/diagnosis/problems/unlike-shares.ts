import { defineProblem } from "../evaluation/problem.ts";

/** All nodes of one cluster store the same threshold and number of key shares. */
export const unlikeShares = defineProblem({
  name: "unlike-shares",
  severity: "warning",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "Nodes of {cluster} ask for different numbers of key shares: they do not have the same data.",
  helps: [
    {
      orders: "restart",
      at: "closed-nodes",
      text: "If a snapshot of another cluster was restored, restart the sealed nodes that still ask for the old number, and unseal them with the key shares of the cluster that the snapshot is from.",
    },
  ],
  alert: "VaultKeySharesDiffer",
  settlesMs: 60_000,
  find: ({ nodes }) => {
    const reported = nodes.flatMap(({ name, membership, status }) => {
      const { seal } = status ?? {};
      if (membership === "stranger" || seal?.type !== "shamir" || seal.threshold === 0) return [];
      return [{ name, sealed: seal.sealed, rule: `${seal.threshold} of ${seal.shares}` }];
    });
    // An unsealed standby may still report the numbers from before a rekey.
    const rules = new Set(reported.map(({ rule }) => rule));
    if (rules.size < 2 || reported.every(({ sealed }) => !sealed)) return [];
    return [{ detail: reported.map(({ name, rule }) => `${name} ${rule}`).join(", ") }];
  },
});
