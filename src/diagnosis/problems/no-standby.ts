import { defineProblem } from "../problem.ts";
import { waitingForSlowStorage } from "../storage-errors.ts";
import { topologyOf } from "../topology.ts";

const BY_STORAGE = { helps: "The standbys wait for the slow storage: fix that first." };

/** What `quorum-at-risk` is to raft. The nodes that are away have their own problems, with the way back. */
export const noStandby = defineProblem({
  name: "no-standby",
  severity: "warning",
  traits: { protectsQuorum: true },
  says: "{cluster} has no healthy standby to take over from {node}.",
  helps: [{ orders: "unseal", at: "closed-nodes", text: "Start and unseal a standby." }],
  forbids: { restart: "no other node can take over" },
  runbook: "diagnose",
  alert: "VaultNoStandby",
  settlesMs: 300_000,
  find: (seen) => {
    const { ha, voters, tolerance } = topologyOf(seen);
    return ha === "lock" && voters > 1 && tolerance === 0 && seen.lead.by === "itself"
      ? [{ node: seen.lead.node, ...(waitingForSlowStorage(seen).length > 0 && BY_STORAGE) }]
      : [];
  },
});
