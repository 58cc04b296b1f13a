import { defineProblem } from "../evaluation/problem.ts";
import { topologyOf } from "../observation/topology.ts";
import { findWaitingPods } from "../observation/waiting-pods.ts";

export const waitingPods = defineProblem({
  name: "waiting-pods",
  severity: "critical",
  traits: { impact: "outage", isQuorumSealed: true },
  says: "A pod of {cluster} is sealed, and the pods after it are missing.",
  helps: [
    {
      orders: "unseal",
      at: "closed-nodes",
      text: "Unseal it. With `OrderedReady`, Kubernetes starts the next pod only then. Unseal each pod as it appears.",
    },
  ],
  forbids: {
    remove: "the missing pods may only be waiting for the sealed one",
    "peers.json": "the missing pods may only be waiting for the sealed one",
  },
  explains: ["majority-sealed", "no-leader", "stopped-node", "unasked-node", "unreached-node", "unseen-leader"],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  find: (state) => {
    const { members, recovery } = topologyOf(state);
    const found = findWaitingPods(
      state,
      members.map(({ name }) => name),
    );
    if (found === undefined || recovery !== "unseal") return [];
    return [{ detail: `unseal ${found.sealed}; missing: ${found.waiting.join(", ")}` }];
  },
});
