import { z } from "zod";
import type { TopologyMember } from "../../diagnosis/observation/topology.ts";
import { tallyAfterRemoval } from "../../diagnosis/observation/topology.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { RAFT_VIEW_POLICY, readRaftView, unconfiguredMembers, type RaftMember, type RaftView } from "../shared/raft.ts";

const Names = z.array(z.string());

/** Reads raft's members from the active node, and what would be left if `node` were removed. */
export const raftPeers = defineCheck({
  name: "vault.raft-peers",
  summary: "Read raft's members and their health",
  input: z.strictObject({
    node: z
      .string()
      .optional()
      .describe("The configured name of the node that the `peer_` and `_after_removal` outputs describe."),
  }),
  output: z.object({
    raft: z
      .boolean()
      .describe("The cluster uses raft. With other storage, every node counts as a voter, and one is enough."),
    leader: z.string().describe("The configured name of the active node, which was asked."),
    voters: z.int().describe("How many members have a vote."),
    healthy_voters: z.int().describe("How many voters are in `healthy_names`."),
    quorum: z.int().describe("How many voters are a quorum: 2 of 3, 3 of 5."),
    margin: z.int().describe("How many more healthy voters may be lost; negative if the cluster has lost its quorum."),
    voter_names: Names.describe(
      "The members that have a vote, by configured name, or by raft id if they are not configured.",
    ),
    healthy_names: Names.describe(
      "Voters that autopilot calls healthy, and that are not seen to be sealed, unreachable or stalled.",
    ),
    unhealthy_names: Names.describe("The other voters, also those whose health is in doubt."),
    missing_names: Names.describe("Configured nodes that are certainly not members."),
    unmatched_names: Names.describe(
      "Configured nodes that may be members under an id that is not configured. The check fails if `node` is one of them.",
    ),
    lost_members: z
      .array(
        z.object({
          id: z.string().describe("Its raft id, which `vault.raft-remove-peer` takes as `node`."),
          address: z.string().describe("Its host and cluster port."),
        }),
      )
      .describe("Members that are not configured, not healthy, and that the leader has not heard from for 10 s."),
    peer_known: z
      .boolean()
      .describe(
        "Whether `node` is a member. If it is certainly not, or no node was given, all `peer_` values are false or empty.",
      ),
    peer_id: z.string().describe("The raft id of `node`."),
    peer_address: z.string().describe("Its host and cluster port, as raft knows them."),
    peer_is_leader: z.boolean().describe("It is the active node, or raft or autopilot names it as the leader."),
    peer_voter: z.boolean().describe("It has a vote."),
    peer_healthy: z.boolean().describe("Autopilot calls it healthy."),
    peer_heard: z.boolean().describe("The leader heard from it in the last 10 s, or has led for less than that."),
    peer_answers: z.boolean().describe("The node itself answers, and is neither empty nor removed."),
    voters_after_removal: z
      .int()
      .describe("What `voters` would be without `node`; the same as now if it is no member, or not given."),
    quorum_after_removal: z.int().describe("What `quorum` would be without `node`."),
    healthy_after_removal: z.int().describe("What `healthy_voters` would be without `node`."),
  }),
  sentence: (result) =>
    `${result.healthy_voters} of ${formatCount(result.voters, result.raft ? "voter" : "node")} healthy, ${result.quorum} needed.${labeledList("Not healthy", result.unhealthy_names)}${labeledList("Not a member", result.missing_names)}`,
  policy: RAFT_VIEW_POLICY,
  read: async (context, { node: name }) => {
    const node = name === undefined ? undefined : context.cluster.node(name);
    const view = await readRaftView(withNode(context, node), await context.cluster.activeNode(nodeRead(context)));
    return { ...describeCluster(view), ...describePeer(view, node) };
  },
});

/**
 * Adds the node to the cluster's nodes if it is missing. Discovery drops a removed node, and lists it again only some
 * time after it has rejoined.
 */
function withNode(context: ActionContext, node: VaultNode | undefined): ActionContext {
  const { cluster } = context;
  const others = [...cluster.nodes, cluster.oneAddress?.entry(), cluster.clients?.address];
  if (node === undefined || others.some((other) => other?.name === node.name)) return context;
  return { ...context, cluster: { ...cluster, nodes: [...cluster.nodes, node] } };
}

function describeCluster(view: RaftView) {
  const { topology } = view;
  const voters = topology.members.filter(({ voter }) => voter);
  const known = view.readings
    .map(({ node }) => node)
    .filter((node) => topology.ha === "raft" && !view.unmatched.includes(node));
  return {
    raft: topology.ha === "raft",
    leader: view.active.name,
    voters: topology.voters,
    healthy_voters: topology.healthy,
    quorum: topology.needed,
    margin: topology.tolerance,
    voter_names: voters.map(({ name }) => name),
    healthy_names: voters.filter(({ health }) => health === "healthy").map(({ name }) => name),
    unhealthy_names: voters.filter(({ health }) => health !== "healthy").map(({ name }) => name),
    missing_names: known.filter((node) => view.memberOf(node) === undefined).map(({ name }) => name),
    unmatched_names: view.unmatched.map(({ name }) => name),
    lost_members: unconfiguredMembers(view)
      .filter(({ autopilotHealthy, heardLately }) => autopilotHealthy !== true && !heardLately)
      .map(({ id, address }) => ({ id, address })),
  };
}

const NO_PEER = {
  peer_known: false,
  peer_id: "",
  peer_address: "",
  peer_is_leader: false,
  peer_voter: false,
  peer_healthy: false,
  peer_heard: false,
  peer_answers: false,
};

function describePeer(view: RaftView, node: VaultNode | undefined) {
  const peer = node === undefined ? undefined : view.memberOf(node);
  const member =
    view.topology.ha === "raft" ? undefined : view.topology.members.find(({ name }) => name === node?.name);
  const after = tallyAfterRemoval(view.topology, (peer ?? member)?.name);
  return {
    ...NO_PEER,
    ...(peer && describeMember(peer)),
    ...(member && describeNodeWithoutRaft(member, view)),
    voters_after_removal: after.voters,
    quorum_after_removal: after.needed,
    healthy_after_removal: after.healthy,
  };
}

const NO_RAFT = "no raft here";

/** Without raft there is no list to be removed from: every node belongs to the cluster, and has no id. */
function describeNodeWithoutRaft({ name, state, health }: TopologyMember, { active }: RaftView): typeof NO_PEER {
  return {
    peer_known: true,
    peer_id: NO_RAFT,
    peer_address: NO_RAFT,
    peer_is_leader: name === active.name,
    peer_voter: true,
    peer_healthy: health === "healthy",
    peer_heard: health === "healthy",
    peer_answers: state === "unsealed" || state === "sealed",
  };
}

function describeMember(peer: RaftMember) {
  return {
    peer_known: true,
    peer_id: peer.id,
    peer_address: peer.address,
    peer_is_leader: peer.leader,
    peer_voter: peer.voter,
    peer_healthy: peer.autopilotHealthy ?? false,
    peer_heard: peer.heardLately,
    peer_answers: isResponding(peer),
  };
}

function isResponding({ state }: RaftMember): boolean {
  return state === "unsealed" || state === "sealed" || state === "unknown";
}
