import { defineProblem } from "../problem.ts";

export const stalledStandby = defineProblem({
  name: "stalled-standby",
  severity: "warning",
  traits: { recovery: "node", doctorRule: "members" },
  says: "{node} of {cluster} gets no new data, although the leader writes.",
  helps:
    "Check the disk and the log of {node}, and whether it and the leader reach each other's cluster port (8201). If its log shows that it is copying a large snapshot from the leader, let it finish.",
  runbook: "lost-peer",
  alert: "VaultStandbyStalled",
  settlesMs: 300_000,
  needs: ["progress"],
  find: ({ progress: { nodes, leaderIndex } }) =>
    Object.entries(nodes).flatMap(([node, { index, standsSince }]) =>
      standsSince === undefined
        ? []
        : [
            {
              node,
              since: standsSince,
              detail: `it is stuck at index ${index}, the leader is at ${leaderIndex ?? "an unknown one"}`,
            },
          ],
    ),
});
