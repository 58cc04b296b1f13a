import { margin } from "../../lib/raft.ts";
import type { Facts } from "../facts/index.ts";
import { judgeMember, type Member } from "../facts/members.ts";
import { defineProblem, type Seen } from "../problem.ts";

/** Clusters with one or two voters never have one to spare. They are covered by `too-few-voters`, or meant to be so. */
export const quorumAtRisk = defineProblem({
  name: "quorum-at-risk",
  severity: "critical",
  says: "{cluster} still serves, and stops if it loses one more voter.",
  helps:
    "Stop every planned restart and upgrade of it. Bring back the node that is lost, with its data; remove it from raft only when its machine is gone for good.",
  forbids: { restart: "{cluster} stops while one more node is away" },
  forbidsAt: "others",
  explains: ["silent-node", "stopped-node", "unreached-node", "unasked-node", "refusing-node"],
  runbook: "lost-peer",
  alert: "VaultQuorumAtRisk",
  settlesMs: 120_000,
  needs: ["members", "progress"],
  find: (seen) => {
    const voters = seen.members.filter(({ voter }) => voter);
    const lost = voters.filter((member) => isLost(member, seen));
    const healthy = voters.length - lost.length;
    if (voters.length < 3) return [];
    if (margin({ voters: voters.length, healthy }) > 0) return [];
    const detail = `${healthy} of ${voters.length} voters are healthy, and ${seen.expectedNodes} nodes are expected`;
    const names = lost.flatMap(({ node }) => node ?? []);
    if (names.length > 0) return names.map((node) => ({ node, detail }));
    // `lost-peer` only accepts configured nodes.
    return [{ detail: `${detail}; lost is ${lost.map(({ id }) => id).join(", ")}`, runbook: "diagnose" }];
  },
});

function isLost(member: Member, { progress, at }: Seen & Pick<Facts, "progress">): boolean {
  const own = member.node === undefined ? undefined : progress.nodes[member.node];
  return judgeMember(member, { progress: own }, at) === "lost";
}
