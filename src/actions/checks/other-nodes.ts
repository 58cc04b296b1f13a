import { z } from "zod";
import { reportedClusterId } from "../../diagnosis/observation/observation.ts";
import { defineCheck } from "../action.ts";
import { observeNode } from "../shared/nodes.ts";

/** Like `vault.restore-target`, it sends no token, and counts a node whatever cluster it belongs to. */
export const otherNodes = defineCheck({
  name: "vault.other-nodes",
  summary: "Find the nodes that run beside one that must be alone",
  input: z.strictObject({
    node: z.string().describe("The configured name of the node that must be alone."),
    cluster_id: z.string().default("").describe("The id of its temporary cluster."),
  }),
  output: z.object({
    running_names: z.array(z.string()).describe("The other nodes that answer."),
    unproven_names: z
      .array(z.string())
      .describe("Those of them that are not empty and do not report `cluster_id`, so they may have other data."),
  }),
  sentence: ({ running_names: running }, { node }) =>
    running.length === 0 ? `No node answers besides ${node}.` : `${node} is not alone: ${running.join(", ")} answered.`,
  policy: [],
  read: async (context, { node, cluster_id: temporaryId }) => {
    const { name: own } = context.cluster.node(node);
    const others = context.cluster.nodes.filter(({ name }) => name !== own);
    const seen = await Promise.all(
      others.map(async (other) => await observeNode(context, other, ["sys/health", "sys/seal-status", "sys/leader"])),
    );
    const running = seen.filter(({ view }) => view.status !== undefined);
    const unproven = running.filter(
      (each) =>
        each.view.status?.state !== "uninitialized" && (!temporaryId || reportedClusterId(each) !== temporaryId),
    );
    return {
      running_names: running.map(({ view }) => view.name),
      unproven_names: unproven.map(({ view }) => view.name),
    };
  },
});
