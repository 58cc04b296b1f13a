import { NO_LEADER } from "../../vocabulary/raft.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { findUnresponsiveLeader } from "../observation/unresponsive-leader.ts";

/** The fallback if no cause is known. Each specific cause hides this problem. */
export const noLeader = defineProblem({
  name: NO_LEADER,
  severity: "critical",
  traits: { impact: "outage", doctorRule: "leader", failsDoctor: true },
  says: "{cluster} has no leader: all requests fail.",
  helps:
    "Start the runbook: it checks for sealed nodes, lost quorum and a node that is still taking over. Do not restart an unsealed node.",
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  needs: ["leaderless"],
  find: (state) => {
    if (state.leaderStatus.by === "nobody") return [{}];
    const unresponsive = findUnresponsiveLeader(state);
    if (unresponsive?.does !== "may-be-dead") return [];
    return [
      {
        detail: `${unresponsive.node} was the last leader and does not answer, and too few others are left to elect another`,
      },
    ];
  },
});
