import { NON_MEMBER } from "../../vocabulary/raft.ts";
import { timeOf } from "../evaluation/intentional-seal.ts";
import type { NodeView } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";
import { topologyOf } from "../observation/topology.ts";

/**
 * The node was left out of a `peers.json`, or was removed while it was down, and does not know that. Or it has not
 * joined yet.
 */
export const nonMember = defineProblem({
  name: NON_MEMBER,
  severity: "warning",
  says: "{node} is not a raft member of {cluster}, and can only join empty.",
  helps: [
    {
      orders: "wipe",
      text: "With {node} stopped, move its raft data aside. Start it with an empty data directory<shamir>, and only then unseal it if it needs key shares</shamir>.",
    },
  ],
  forbids: { start: "nodes with old data can elect their own leader, which loses all newer writes" },
  explains: ["cut-off-standby", "stalled-standby", "stopped-node", "unasked-node", "unreached-node"],
  alert: "VaultNodeNotMember",
  settlesMs: 60_000,
  doubt: (state) => {
    const { members } = state.facts;
    return "unknown" in members && topologyOf(state).ha === "raft" ? members.unknown : undefined;
  },
  find: ({ nodes, last, at }) => {
    const { nonMembers = [], rollback } = last.raftHistory?.value ?? {};
    if (rollback !== undefined) return [];
    return nonMembers
      .filter(({ name }) => nodes.some((node) => node.name === name && !hasOwnProblem(node)))
      .map(({ name, listedAt }) => ({
        node: name,
        ...(listedAt !== undefined && { since: listedAt, detail: `removed after ${timeOf(listedAt, at)}` }),
      }));
  },
});

/** These nodes are reported as `foreign-node`, `empty-node`, `removed-node` or `stale-node`, which say more. */
function hasOwnProblem({ membership, status }: NodeView): boolean {
  if (membership === "stranger" || membership === "disputed") return true;
  if (status?.state === "standby") return status.health?.hasVaultOnlyKeys === false;
  return status?.state === "uninitialized" || status?.state === "removed";
}
