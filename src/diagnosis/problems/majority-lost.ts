import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { WITHOUT_DATA } from "../observation/node-state.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { topologyOf, votersInState, canElect } from "../observation/topology.ts";

/** A node only counts as lost if its port is closed or it reports having no data. An unresponsive one may just be busy. */
export const majorityLost = defineProblem({
  name: "majority-lost",
  severity: "critical",
  traits: { impact: "outage", doctorRule: "members", narrowerAlerts: ["VaultClusterUnreachable"] },
  says: "Too few nodes of {cluster} are available: there is no leader, and all requests fail.",
  helps: [
    {
      orders: "start",
      at: "closed-nodes",
      text: "Start the stopped nodes with their data, and unseal them.",
    },
    "Do not restart an unsealed node. Only when their machines or disks are gone for good, start the runbook, which recovers from the remaining nodes.",
  ],
  explains: ["no-leader", "unseen-leader"],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  find: (state) => {
    const topology = topologyOf(state);
    const out = votersInState(topology, "stopped", ...WITHOUT_DATA);
    const left = votersInState(topology, "unsealed", "unreachable", "sealed", "waiting");
    if (
      hasConfirmedLeader(state.leaderStatus) ||
      state.entry?.hidesNodes === true ||
      out.length === 0 ||
      canElect(topology, left)
    )
      return [];
    return [{ detail: `needed: ${topology.needed}; not listening, or without data: ${out.join(", ")}` }];
  },
});
