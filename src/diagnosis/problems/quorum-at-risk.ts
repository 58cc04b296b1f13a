import { defineProblem } from "../evaluation/problem.ts";
import { topologyOf } from "../observation/topology.ts";

/**
 * A cluster with one or two voters never has failure tolerance. It is either reported as `too-few-voters`, or is meant
 * to be that small.
 */
export const quorumAtRisk = defineProblem({
  name: "quorum-at-risk",
  severity: "critical",
  traits: { doctorRule: "members", protectsQuorum: true, urgency: "by-nodes" },
  says: "{cluster} is up, but one more failure takes it down.",
  helps: [
    "Stop every planned restart and upgrade of it.",
    { orders: "start", text: "Bring back the node that is unavailable, with its data." },
    { orders: "remove", text: "Remove it from raft only when its machine is gone for good." },
  ],
  forbids: { restart: "{cluster} would lose quorum" },
  forbidsAt: "others",
  explains: ["silent-node", "stopped-node", "unreached-node", "unasked-node", "refusing-node"],
  runbook: "lost-peer",
  alert: "VaultQuorumAtRisk",
  settlesMs: 120_000,
  needs: ["members", "progress"],
  find: (state) => {
    const { ha, members, voters, needed } = topologyOf(state);
    const lost = members.filter(({ voter, health }) => voter && health === "lost").map(({ name }) => name);
    const left = voters - lost.length;
    if (ha !== "raft" || voters === needed || left > needed) return [];
    const expected = state.entry === undefined ? `, and ${state.expectedNodes} nodes are expected` : "";
    const detail = `${left} of ${voters} voters are healthy${expected}`;
    const names = lost.filter((name) => state.members.some(({ node }) => node === name));
    if (names.length > 0) return names.map((node) => ({ node, detail }));
    // `lost-peer` only accepts configured nodes.
    return [{ detail: `${detail}; unavailable: ${lost.join(", ")}`, runbook: "diagnose" }];
  },
});
