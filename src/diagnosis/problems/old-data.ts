import { timeOf } from "../evaluation/intentional-seal.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { diskOf, staleMembers } from "../observation/raft-disks.ts";

/**
 * A member came back on a disk from before a restore. Raft takes that disk's log for its own, so the node never gets
 * the writes that it lacks. Once such a node has led, the problem is `data-rolled-back`.
 */
export const oldData = defineProblem({
  name: "old-data",
  severity: "critical",
  traits: { doctorRule: "members" },
  says: "{node} has data from before {cluster} was restored. If it becomes active, the writes since the restore are lost.",
  helps: [
    {
      orders: "stop",
      at: "chosen-nodes",
      text: "Stop every node that has old data now, even if {cluster} then has no quorum.",
    },
    "The runbook recover-cluster then removes each such node from raft, and lets it rejoin empty.",
  ],
  forbids: { "step-down": "{node} could become active with its old data" },
  forbidsAt: "every-node",
  explains: ["cut-off-standby", "missing-key", "stalled-standby", "stopped-node", "unreached-node"],
  runbook: "recover-cluster",
  alert: "VaultNodeHasOldData",
  settlesMs: 0,
  find: ({ last, at }) => {
    const history = last.raftHistory?.value;
    if (history?.rollback !== undefined) return [];
    return staleMembers(history).map((node) => ({
      node,
      since: diskOf(history, node)?.staleSince,
      ...(history?.fork && { detail: `restored at ${timeOf(history.fork.at, at)}` }),
    }));
  },
});
