import { defineProblem } from "../evaluation/problem.ts";

/** Usually a replaced machine: its successor joined, and the old member was never removed. */
export const voteWithoutNode = defineProblem({
  name: "vote-without-node",
  severity: "warning",
  traits: { doctorRule: "members" },
  says: "Raft of {cluster} counts the vote of a member that does not answer and is not a configured node.",
  helps: [
    { orders: "remove", text: "If its machine is gone for good, the runbook lost-member removes it from raft." },
    { orders: "start", text: "If its machine can return, bring it back, and name it in clusters[].nodes." },
  ],
  runbook: "lost-member",
  alert: "VaultVoteWithoutNode",
  settlesMs: 300_000,
  needs: ["members"],
  find: ({ members, entry }) => {
    if (entry !== undefined) return [];
    const lost = members.filter(({ node, voter, healthy }) => node === undefined && voter && healthy !== true);
    return lost.length === 0 ? [] : [{ detail: lost.map(({ id, address }) => `${id} at ${address}`).join(", ") }];
  },
});
