import { z } from "zod";
import { defineCheck } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { memberNames } from "../shared/raft.ts";

const Names = z.array(z.string());

/** Autopilot's view can be up to 10 s old. `vault.raft-peers` compares it with what the nodes report themselves. */
export const autopilot = defineCheck({
  name: "vault.autopilot",
  summary: "Read autopilot's judgement of the cluster",
  input: z.strictObject({}),
  output: z.object({
    healthy: z.boolean().describe("Autopilot calls every member healthy. Its view can be up to 10 s old."),
    failure_tolerance: z.int().describe("How many voters may fail before the cluster stops, according to autopilot."),
    leader: z
      .string()
      .describe(
        "The leader's configured name. Here and in the lists, a member that is not configured has its raft id.",
      ),
    servers: z.int().describe("How many members autopilot knows, voters or not."),
    voters: z.int().describe("How many of the members have a vote."),
    voter_names: Names.describe("The members that have a vote."),
    non_voter_names: Names.describe("The members without a vote, such as one that has just joined."),
    healthy_names: Names.describe("The members that autopilot calls healthy, voters or not."),
    unhealthy_names: Names.describe("The members that autopilot does not call healthy, voters or not."),
  }),
  sentence: (result) =>
    `Autopilot: ${result.healthy_names.length} of ${formatCount(result.servers, "server")} healthy, failure tolerance ${result.failure_tolerance}.${labeledList("Unhealthy", result.unhealthy_names)}`,
  policy: [{ path: "sys/storage/raft/autopilot/state", capabilities: ["read"] }],
  read: async (context) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const state = await active.autopilotState(nodeRead(context));
    const names = memberNames(
      context,
      state.servers.map(({ id, address }) => ({ nodeId: id, address })),
    );
    const voters = new Set(state.voters);
    const nameOf = (id: string): string => names.get(id) ?? id;
    const namesOf = (wanted: (server: (typeof state.servers)[number]) => boolean): string[] =>
      state.servers.filter(wanted).map(({ id }) => nameOf(id));
    return {
      healthy: state.healthy,
      failure_tolerance: state.failureTolerance,
      leader: nameOf(state.leader),
      servers: state.servers.length,
      voters: state.voters.length,
      voter_names: state.voters.map(nameOf),
      non_voter_names: namesOf(({ id }) => !voters.has(id)),
      healthy_names: namesOf(({ healthy }) => healthy),
      unhealthy_names: namesOf(({ healthy }) => !healthy),
    };
  },
});
