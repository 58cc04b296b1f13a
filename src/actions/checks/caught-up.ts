import { z } from "zod";
import { isCaughtUp } from "../../diagnosis/guards/catch-up.ts";
import { matchRaftMembers } from "../../vocabulary/raft.ts";
import type { AutopilotServer } from "../../vault/endpoints/raft.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck } from "../action.ts";
import { nodeRead } from "../shared/calls.ts";
import { orWithoutRaft } from "../shared/raft.ts";

/**
 * Compares the raft indexes that the node and the leader report in `sys/leader`. Autopilot's index is only a fallback:
 * for about ten seconds autopilot still shows a sealed node as healthy, with its old index.
 */
export const caughtUp = defineCheck({
  name: "vault.caught-up",
  summary: "Compare a node's raft index with the leader's",
  input: z.strictObject({ node: z.string().describe("The configured name of the node to compare with the leader.") }),
  output: z.object({
    raft: z
      .boolean()
      .describe(
        "The cluster uses raft. With other storage nothing is replicated, so an unsealed node counts as caught up.",
      ),
    known: z
      .boolean()
      .describe(
        "Autopilot knows the node by its raft id or host. False for a removed member, whatever the node itself reports.",
      ),
    index: z
      .int()
      .describe("The last raft entry that the node has applied; 0 if neither it nor autopilot reports one."),
    leader_index: z.int().describe("The last raft entry that the leader has committed; 0 if it is not reported."),
    lag: z.int().describe("How many entries the node is behind the leader; never negative."),
    caught_up: z.boolean().describe("The node is `known`, and at most 100 entries behind."),
    healthy: z
      .boolean()
      .describe("Autopilot calls the node healthy, which it still does for about 10 s after the node was sealed."),
  }),
  sentence: (result, { node }) => {
    if (!result.raft)
      return `${node} is ${result.caught_up ? "ready" : "not ready"}; this storage needs no replication.`;
    if (!result.known) return `Autopilot does not know ${node}.`;
    return `${node} ${result.caught_up ? "has caught up" : "has not caught up"}.${result.healthy ? "" : " Autopilot reports it unhealthy."}`;
  },
  policy: [{ path: "sys/storage/raft/autopilot/state", capabilities: ["read"] }],
  read: async (context, { node: name }) => {
    const { cluster } = context;
    const node = cluster.node(name);
    const active = await cluster.activeNode(nodeRead(context));
    // Read the leader's index first, so that the node has had the chance to apply it.
    const [autopilot, leader] = await Promise.all([
      orWithoutRaft(context, active, async () => await active.autopilotState(nodeRead(context))),
      active.leader(nodeRead(context)),
    ]);
    const own = await node.leader(nodeRead(context));
    if (autopilot === undefined) return WITHOUT_RAFT;
    const { servers } = autopilot;
    const server = serverOf(cluster.nodes, servers, node);
    const leaderIndex = leader.raftCommittedIndex ?? serverOf(cluster.nodes, servers, active)?.lastIndex ?? 0;
    const index = own.raftAppliedIndex ?? server?.lastIndex ?? 0;
    const lag = Math.max(0, leaderIndex - index);
    return {
      raft: true,
      known: server !== undefined,
      index,
      leader_index: leaderIndex,
      lag,
      caught_up: server !== undefined && leaderIndex > 0 && isCaughtUp(lag),
      healthy: server?.healthy ?? false,
    };
  },
});

const WITHOUT_RAFT = { raft: false, known: false, index: 0, leader_index: 0, lag: 0, caught_up: true, healthy: true };

/** Undefined does not prove that the node was removed. `vault.raft-peers` tells whether it is a member. */
function serverOf(
  nodes: readonly VaultNode[],
  servers: readonly AutopilotServer[],
  { name }: VaultNode,
): AutopilotServer | undefined {
  const listed = servers.map((server) => ({ nodeId: server.id, address: server.address, server }));
  return matchRaftMembers(nodes, listed).pairs.find(({ node }) => node.name === name)?.member.server;
}
