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
  // The node itself does not know, so without the leader's list it cannot be distinguished from a standby.
  needs: ["members"],
  find: (state) =>
    state.nodes.flatMap(({ name, status }) =>
      status?.state === "standby" && status.health?.hasVaultOnlyKeys === false && isUnlisted(state, name)
        ? [{ node: name }]
        : [],
    ),
});
