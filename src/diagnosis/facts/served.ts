import { FailureError } from "../../lib/failure.ts";
import { defineFact } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";

/**
 * The leader's committed raft index. It is unknown without a leader, so that its last value and time are kept after the
 * cluster is lost. They show how many writes a snapshot lacks.
 */
export const servedIndex = defineFact<number>({
  policy: [],
  read: async ({ observation: { nodes, leaderStatus } }) => {
    const index =
      leaderStatus.by === "itself" ? viewOf(nodes, leaderStatus.node)?.status?.leader?.raftCommittedIndex : undefined;
    if (index !== undefined) return index;
    throw new FailureError({ reason: "no-leader", retryable: true, message: "no leader reports its raft index" });
  },
});
