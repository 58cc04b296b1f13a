import { isNodeUnsealed } from "../facts/operations.ts";
import { timeOf } from "../evaluation/intentional-seal.ts";
import { defineProblem, type Problem } from "../evaluation/problem.ts";
import { toPeersJson } from "../recovery/peers-json.ts";

const KEEP = { remove: "that gives up the lost writes, which only the cluster's owner may decide" };

/**
 * Nodes were started on disks from before a rebuild, a recovery or their replacement, and one of them became the leader.
 * All nodes look healthy.
 */
export const dataRolledBack: Problem = defineProblem({
  name: "data-rolled-back",
  severity: "critical",
  traits: { recovery: "first" },
  says: "Nodes with old data took over {cluster}. Clients no longer see the writes that those nodes lack, and {node} may hold the only copy.",
  helps: [
    { orders: "stop", mayCostQuorum: true, text: "First stop {node}, before the new leader overwrites its data." },
    "Copy the data directory of {node}, and wake the cluster's owner.",
    {
      orders: "stop",
      at: "chosen-nodes",
      text: "If the owner wants the lost writes back, stop the nodes with old data, and recover {node} with `peers.json`. That gives up every write since the takeover.",
    },
  ],
  forbids: KEEP,
  explains: ["cut-off-standby", "stalled-standby", "stopped-node", "two-leaders"],
  alert: "VaultDataRolledBack",
  settlesMs: 0,
  find: ({ nodes, last, at }) => {
    const rollback = last.raftHistory?.value.rollback;
    if (rollback === undefined) return [];
    const { staleNodes, holders, lostFrom } = rollback;
    const period =
      lostFrom === undefined
        ? ""
        : `; lost: what was written between ${timeOf(lostFrom, at)} and ${timeOf(rollback.at, at)}`;
    const isExposed = nodes.some((node) => staleNodes.includes(node.name) && isNodeUnsealed(node));
    const names = holders.map(({ name }) => name);
    const peers = toPeersJson(names, last.members?.value ?? []).replaceAll(/\n\s*/gu, "");
    return names.map((name) => ({
      node: name,
      helps: `${dataRolledBack.helps} The content of \`raft/peers.json\` is then \`${peers}\`.`,
      since: rollback.at,
      detail: `old data: ${staleNodes.join(", ")}${period}`,
      ...(isExposed && { forbids: { ...KEEP, unseal: "the nodes with old data would overwrite it" } }),
    }));
  },
});
