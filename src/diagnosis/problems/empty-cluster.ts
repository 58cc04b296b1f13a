import { defineProblem } from "../problem.ts";

export const emptyCluster = defineProblem({
  name: "empty-cluster",
  severity: "critical",
  says: "No node of {cluster} has any data.",
  helps:
    "Is {cluster} new? Then initialise one node, and let the others join it. Was it in use? Then do not initialise any node: the nodes started without their volumes, or a backup must be restored.",
  forbids: { unseal: "there is nothing to unseal", "peers.json": "no node has data to recover from" },
  explains: ["majority-lost", "no-leader"],
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  find: ({ nodes }) => {
    const answering = nodes.filter(({ contact }) => contact === "answers");
    const isEmpty = answering.length > 0 && answering.every(({ word }) => word?.state === "empty");
    return isEmpty && answering.length === nodes.length ? [{}] : [];
  },
});
