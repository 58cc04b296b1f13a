import { z } from "zod";
import { defineCheck } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { memberNames } from "../shared/raft.ts";

const Names = z.array(z.string());

/**
 * Reads only raft's configuration from the active node, so it works when autopilot does not respond, and needs one line
 * of policy. `vault.raft-peers` adds the members' health.
 */
export const raftConfiguration = defineCheck({
  name: "vault.raft-configuration",
  summary: "List the members of raft",
  input: z.strictObject({}),
  output: z.object({
    members: z.int().describe("How many servers raft lists, voters or not."),
    voters: z.int().describe("How many of the members have a vote."),
    leader: z.string().describe("The leader according to raft; empty if raft names none."),
    voter_names: Names.describe(
      "The members that have a vote, by configured name, or by raft id if they are not configured.",
    ),
    non_voter_names: Names.describe("The members without a vote, named in the same way."),
    ids: Names.describe("The raft ids of all members, in raft's order."),
    addresses: Names.describe("The host and cluster port of each member, in the order of `ids`."),
  }),
  sentence: (result) =>
    `Raft voters: ${formatList(result.voter_names)}.${labeledList("Non-voters", result.non_voter_names)}`,
  policy: [{ path: "sys/storage/raft/configuration", capabilities: ["read"] }],
  read: async (context) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const { servers } = await active.raftConfiguration(nodeRead(context));
    const names = memberNames(context, servers);
    const namesOf = (wanted: (server: (typeof servers)[number]) => boolean): string[] =>
      servers.filter(wanted).map(({ nodeId }) => names.get(nodeId) ?? nodeId);
    const [leader = ""] = namesOf((server) => server.leader);
    return {
      members: servers.length,
      voters: namesOf(({ voter }) => voter).length,
      leader,
      voter_names: namesOf(({ voter }) => voter),
      non_voter_names: namesOf(({ voter }) => !voter),
      ids: servers.map(({ nodeId }) => nodeId),
      addresses: servers.map(({ address }) => address),
    };
  },
});
