import { isUnlisted } from "../observation/membership.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** OpenBao does not seal a node that was removed, and its standbys respond to reads themselves. */
export const staleNode = defineProblem({
  name: "stale-node",
  severity: "critical",
  traits: { doctorRule: "members" },
  says: "{node} was removed from {cluster} and still answers reads, with the secrets that it had then.",
  helps: [
    "Take {node} out of the load balancer at once.",
    { orders: "stop", text: "Then stop it." },
    {
      orders: "wipe",
      text: "If it is to come back, empty its data directory before it starts: it joins as a new node.",
    },
  ],
  explains: ["stalled-standby"],
  alert: "VaultNodeServesOldSecrets",
  settlesMs: 30_000,
  // The node does not know that it was removed, so only the leader's list distinguishes it from a standby.
  needs: ["members"],
  find: (state) =>
    state.nodes.flatMap(({ name, status }) =>
      status?.state === "standby" && status.health?.hasVaultOnlyKeys === false && isUnlisted(state, name)
        ? [{ node: name }]
        : [],
    ),
});
