import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { initialHistory } from "../recovery/current-step.ts";
import { without } from "../recovery/history.ts";
import { topologyOf, votersInState, canElect } from "../observation/topology.ts";

export const majoritySealed = defineProblem({
  name: "majority-sealed",
  severity: "critical",
  traits: {
    impact: "outage",
    doctorRule: "sealed",
    failsDoctor: true,
    isQuorumSealed: true,
    narrowerAlerts: ["VaultClusterSealed"],
  },
  says: "Too many nodes of {cluster} are sealed: there is no leader, and all requests fail.",
  helps: [
    {
      orders: "unseal",
      at: "closed-nodes",
      text: "Unseal them.<shamir> With key shares, the holders enter them at each sealed node.</shamir><auto-unseal> With auto-unseal, check the KMS first.</auto-unseal>",
    },
    "Do not restart an unsealed node.",
  ],
  forbids: {
    remove: "the sealed nodes have their data",
    "peers.json": "the sealed nodes have their data",
  },
  explains: ["no-leader", "unseen-leader"],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  find: (state) => {
    const topology = topologyOf(state);
    // A recovery with `peers.json` forbids unsealing the nodes that it leaves out, so the quorum cannot count on them.
    const { excluded } = initialHistory({ operations: state.last.operations?.value });
    const sealed = without(votersInState(topology, "sealed", "waiting"), excluded);
    // A node that does not respond may still vote, unless the others show that nobody leads.
    const isCertain = state.leaderStatus.by === "nobody" && topology.recovery === "unseal";
    const able = isCertain ? votersInState(topology, "unsealed") : votersInState(topology, "unsealed", "unreachable");
    if (hasConfirmedLeader(state.leaderStatus) || canElect(topology, able) || !canElect(topology, [...able, ...sealed]))
      return [];
    return [{ detail: `${topology.needed - able.length} more must be unsealed, of ${sealed.join(", ")}` }];
  },
});
