import { defineProblem } from "../evaluation/problem.ts";

/** After the last share Vault tries the key, and resets the count if it is wrong. */
export const rejectedShares = defineProblem({
  name: "rejected-shares",
  severity: "warning",
  traits: { doctorRule: "sealed", failsDoctor: true },
  says: "Enough key shares were entered at {node} of {cluster}, and it is still sealed: they seem to be the wrong ones.",
  helps: [
    {
      orders: "unseal",
      text: "If the unseal was reset or the node restarted at that moment, continue unsealing. Otherwise, entering the same shares again changes nothing.",
    },
    {
      orders: "restart",
      text: "If a snapshot was restored, restart {node}, which is sealed anyway, and use the key shares of the cluster that the snapshot is from.",
    },
  ],
  runbook: "sealed-node",
  alert: "VaultKeySharesRejected",
  settlesMs: 0,
  needs: ["shares"],
  find: ({ shares, at }) =>
    Object.entries(shares).flatMap(([node, { fellBackAt, needed }]) =>
      fellBackAt === undefined || at - fellBackAt > LASTS_MS
        ? []
        : [{ node, since: fellBackAt, detail: `the count fell back to 0 of ${needed}` }],
    ),
});

const LASTS_MS = 30 * 60_000;
