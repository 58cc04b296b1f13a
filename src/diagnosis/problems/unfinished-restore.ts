import { NODES_DOWN } from "../../vocabulary/procedure.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { hasConfirmedLeader } from "../observation/leader-status.ts";

/** A rebuild or a rollback has initialized one emptied node, and that node is not active as this cluster yet. */
export const unfinishedRestore = defineProblem({
  name: "unfinished-restore",
  severity: "warning",
  traits: { recovery: "first", doctorRule: "identity" },
  says: "A restore into {node} is unfinished: it was emptied, and initialized as a temporary cluster in place of {cluster}.",
  helps: [
    "Keep clients away.",
    {
      orders: "restart",
      text: "If the snapshot was restored into {node}, restart {node}<shamir> and unseal it with the snapshot's key shares</shamir>.",
    },
    {
      orders: "stop",
      text: "If it was not restored, stop {node}, and start the runbook rebuild-from-snapshot or rollback-upgrade again.",
    },
  ],
  forbids: { unseal: "it would join the temporary cluster, or start on data that the restore replaces" },
  forbidsAt: "others",
  settlesMs: 0,
  find: ({ nodes, leaderStatus, last }) => {
    const { inCharge } = last.operations?.value ?? {};
    if (hasConfirmedLeader(leaderStatus) || (inCharge && NODES_DOWN[inCharge.procedure] === "all")) return [];
    return (last.nodeHistory?.value.nodes ?? [])
      .filter(
        ({ name, isRestoring }) => isRestoring === true && nodes.some((view) => view.name === name && view.status),
      )
      .map(({ name }) => ({ node: name }));
  },
});
