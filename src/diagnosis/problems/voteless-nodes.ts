import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { WITHOUT_DATA } from "../observation/node-state.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { topologyOf, votersInState, canElect } from "../observation/topology.ts";

/** Permanent non-voters, or new nodes in the 10 s before raft gives them their vote. */
export const votelessNodes = defineProblem({
  name: "voteless-nodes",
  severity: "critical",
  traits: { impact: "outage", doctorRule: "members" },
  says: "The unsealed nodes of {cluster} are non-voters and cannot elect a leader: all requests fail.",
  helps: [
    {
      orders: "start",
      at: "closed-nodes",
      text: "Start and unseal the nodes that have a vote, with the data that they have.",
    },
  ],
  explains: ["majority-lost", "majority-sealed", "no-leader", "unseen-leader"],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 30_000,
  find: (cluster) => {
    const topology = topologyOf(cluster);
    const unsealed = topology.members.filter(({ state }) => state === "unsealed");
    if (hasConfirmedLeader(cluster.leaderStatus) || unsealed.length === 0 || unsealed.some(({ voter }) => voter))
      return [];
    if (canElect(topology, votersInState(topology, "unreachable"))) return [];
    return [
      {
        detail: `with a vote: ${votersInState(topology, "unreachable", "sealed", "waiting", "stopped", ...WITHOUT_DATA).join(", ")}`,
      },
    ];
  },
});
