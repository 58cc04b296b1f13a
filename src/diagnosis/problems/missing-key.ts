import { defineProblem } from "../evaluation/problem.ts";

/** The response to `sys/leader` of a standby that cannot decrypt the leader's entry in storage. */
const NO_KEY = /no decryption key available for term (\d+)/u;

/**
 * An interrupted rotation of the keyring can store its key without passing it to the standbys. Nothing shows until the
 * next leader loads the keyring and writes with that key. Autopilot then calls every other node unhealthy.
 */
export const missingKey = defineProblem({
  name: "missing-key",
  severity: "critical",
  traits: { recovery: "node", doctorRule: "members" },
  says: "{node} of {cluster} lacks the current encryption key: it cannot read new data or forward requests.",
  helps: [
    {
      orders: "restart",
      text: "Restart {node} with its data and unseal it: it then loads the whole keyring. A node without the key still votes, so if all other nodes run unsealed, do this even when the quorum looks at risk: one node at a time, and never the leader.",
    },
    "The usual cause is a rotation of the keyring that was interrupted.",
  ],
  forbids: { remove: "{node} runs and has its data" },
  explains: ["quorum-at-risk", "cut-off-standby", "forwarding-fails", "stalled-standby"],
  runbook: "diagnose",
  alert: "VaultStandbyLacksKey",
  // After a rotation that went well, a standby can take some seconds to load the new key.
  settlesMs: 60_000,
  find: ({ nodes }) =>
    nodes.flatMap(({ name, membership, refusals }) => {
      const term = refusals.map(({ message }) => NO_KEY.exec(message)?.[1]).find((found) => found !== undefined);
      return membership === "stranger" || term === undefined
        ? []
        : [{ node: name, detail: `it has no key of term ${term}` }];
    }),
});
