import { isBlocked } from "../facts/audit.ts";
import { defineProblem, type ClusterState } from "../evaluation/problem.ts";
import { findUnresponsiveLeader, hangsAtHealth } from "../observation/unresponsive-leader.ts";
import { waitingForSlowStorage } from "../observation/storage-errors.ts";

/** The leader hangs but its heartbeats continue, so no other node starts an election. */
export const hangingLeader = defineProblem({
  name: "hanging-leader",
  severity: "critical",
  traits: { recovery: "leader", impact: "outage", doctorRule: "leader", failsDoctor: true },
  says: "{node}, the leader of {cluster}, sends heartbeats but does not answer. No standby takes over by itself.",
  helps: [
    {
      orders: "stop",
      text: "If two other nodes are unsealed, kill the process of {node} with SIGKILL: another node takes over within seconds.",
    },
  ],
  forbids: {
    "step-down": "{node} would never answer it",
    remove: "{node} times out, but is not lost",
    "peers.json": "{node} hangs, but quorum holds",
  },
  explains: ["silent-node", "no-leader", "leader-writes-nothing", "audit-device-blocks", "requests-fail"],
  runbook: "no-leader",
  alert: "VaultLeaderHangs",
  // HashiCorp's standbys keep reporting a lost leader for 12 s.
  settlesMs: 30_000,
  needs: ["leaderless"],
  find: (state) => {
    const { leaderStatus, nodes } = state;
    if (leaderStatus.by === "itself" && waitingForSlowStorage(state).includes(leaderStatus.node)) return [];
    if (leaderStatus.by === "itself" && hangsAtHealth(nodes, leaderStatus.node) && isAuditedReadBlocked(state))
      return [{ node: leaderStatus.node, detail: "it claims to be active, but answers neither sys/health nor a read" }];
    const unresponsive = findUnresponsiveLeader(state);
    if (unresponsive?.does !== "hangs" || leaderStatus.by !== "others") return [];
    const { hearing, naming } = leaderStatus;
    const detail =
      hearing.length > 0 ? `its heartbeat is heard by ${hearing.join(", ")}` : `it is followed by ${naming.join(", ")}`;
    return [{ node: unresponsive.node, detail }];
  },
});

function isAuditedReadBlocked({ facts: { auditing } }: ClusterState): boolean {
  return "value" in auditing && isBlocked(auditing.value);
}
