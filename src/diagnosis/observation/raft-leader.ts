import { z } from "zod";
import { leadsSince } from "../../vocabulary/leadership.ts";
import { quorum } from "../../vocabulary/raft.ts";
import type { Dated, Reading } from "../facts/fact.ts";
import type { Member } from "../facts/members.ts";
import type { Processes } from "../facts/processes.ts";
import { viewOf, type LeaderStatus } from "./leader-status.ts";
import { memberOf } from "./membership.ts";
import type { NodeView, Observation } from "./observation.ts";

/** What one poll contributes to the raft history. */
export type RaftObservation = Observation & {
  readonly leaderStatus: LeaderStatus;
  readonly facts: {
    readonly members: Reading<readonly Member[]>;
    readonly processes: Reading<Processes>;
  };
  readonly last: { readonly raftHistory?: Dated<unknown> };
};

/** The last leader that was seen, and the raft index that it had applied. */
export const LeaderPosition = z.object({
  name: z.string(),
  index: z.number(),
  /** When it became active, by its own clock. */
  since: z.number().optional(),
  /** The last raft term that a leader reported. It takes a token. */
  term: z.number().optional(),
});

export type LeaderPosition = z.infer<typeof LeaderPosition>;

/** The node that says it is active, unless another says so too. */
export function soleLeader({
  leaderStatus,
  nodes,
}: Pick<RaftObservation, "leaderStatus" | "nodes">): NodeView | undefined {
  return leaderStatus.by === "itself" && leaderStatus.rivals.length === 0
    ? viewOf(nodes, leaderStatus.node)
    : undefined;
}

/** The node's committed raft index. It is infinite if unreported, so that such a node never counts as behind. */
export function newestIndex({ status }: NodeView): number {
  return status?.leader?.raftCommittedIndex ?? Infinity;
}

/** Zero if the node does not report it, or belongs to another cluster. */
export function appliedIndex(node: NodeView | undefined): number {
  return node?.membership === "ours" ? (node.status?.leader?.raftAppliedIndex ?? 0) : 0;
}

export function follows(node: NodeView | undefined, leader: NodeView): boolean {
  const address = node?.status?.leader?.leaderClusterAddress ?? "";
  return address !== "" && address === leader.status?.leader?.leaderClusterAddress;
}

export function termOf(state: RaftObservation, { name }: NodeView): number | undefined {
  return memberOf(state, name)?.term;
}

export function activeSince({ status }: NodeView): number | undefined {
  return leadsSince({ leader: status?.leader });
}

/**
 * Whether this leader took over after the last one. A former leader that was frozen or cut off claims the role for a
 * moment, with an index that is rightly lower.
 */
export function isSuccessor({ nodes }: RaftObservation, leader: NodeView, last: LeaderPosition): boolean {
  const since = activeSince(leader);
  if (leader.name === last.name && since === last.since) return false;
  const isLater = (since ?? 0) > (last.since ?? 0);
  return isLater || nodes.filter((node) => follows(node, leader)).length >= quorum(nodes.length);
}
