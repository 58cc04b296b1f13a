import { defineProblem } from "../evaluation/problem.ts";
import { waitingForSlowStorage } from "../observation/storage-errors.ts";
import { topologyOf } from "../observation/topology.ts";

const BY_STORAGE = { helps: "The standbys wait for the slow storage: fix that first." };

/** The counterpart of `quorum-at-risk` without raft. Unavailable nodes have their own problems, which say how to recover them. */
export const noStandby = defineProblem({
  name: "no-standby",
  severity: "warning",
  traits: { protectsQuorum: true },
  says: "{cluster} has no healthy standby to take over from {node}.",
  helps: [{ orders: "start", at: "closed-nodes", text: "Start and unseal a standby." }],
  forbids: { restart: "no other node can take over" },
  runbook: "diagnose",
  alert: "VaultNoStandby",
  settlesMs: 300_000,
  find: (state) => {
    const { ha, voters, tolerance } = topologyOf(state);
    return ha === "lock" && voters > 1 && tolerance === 0 && state.leaderStatus.by === "itself"
      ? [{ node: state.leaderStatus.node, ...(waitingForSlowStorage(state).length > 0 && BY_STORAGE) }]
      : [];
  },
});
