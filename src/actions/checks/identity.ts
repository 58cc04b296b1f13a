import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import type { ClusterIdentity } from "../../vault/cluster.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { readNodeStates } from "../shared/nodes.ts";

/**
 * Compares the cluster id that the nodes report with the known one, so that a rebuilt or different cluster at the same
 * address is not repaired by mistake. On first contact, the reported id becomes the known one.
 */
export const identity = defineCheck({
  name: "vault.identity",
  summary: "Compare the cluster's identity with the known one",
  input: z.strictObject({}),
  output: z.object({
    agrees: z.boolean().describe("At least one node reported the known id, and none reported another."),
    known: z
      .boolean()
      .describe("A cluster id is configured or remembered. On first contact, the reported id becomes the known one."),
    cluster_id: z.string().describe("The id that is configured or remembered; empty if none is."),
    cluster_name: z
      .string()
      .describe("The name that the cluster reported with that id; empty if only the id is configured."),
    said: z.int().describe("How many nodes reported an id. Only unsealed nodes do."),
    stranger_names: z.array(z.string()).describe("Nodes that reported an id other than the known one."),
  }),
  sentence: (result) =>
    result.agrees
      ? `${formatCount(result.said, "node reports", "nodes report")} the expected cluster ID.`
      : `The cluster ID is not confirmed.${labeledList("Another ID on", result.stranger_names)}`,
  policy: [],
  read: async (context) => {
    const [known, readings] = await Promise.all([readKnown(context), readNodeStates(context)]);
    const claims = readings.flatMap(({ node, health }) =>
      health?.clusterId === undefined || health.clusterId === "" ? [] : [{ name: node.name, id: health.clusterId }],
    );
    const strangers = claims.filter(({ id }) => id !== known?.clusterId).map(({ name }) => name);
    return {
      agrees: claims.length > 0 && strangers.length === 0,
      known: known !== undefined,
      cluster_id: known?.clusterId ?? "",
      cluster_name: known?.clusterName ?? "",
      said: claims.length,
      stranger_names: strangers,
    };
  },
});

/** This check exists to report a wrong cluster, so `wrong-cluster` is not a failure here. */
async function readKnown({ cluster, signal }: ActionContext): Promise<ClusterIdentity | undefined> {
  try {
    return await cluster.identity(nodeRead({ signal }));
  } catch (error) {
    if (error instanceof FailureError && error.reason === "wrong-cluster") return cluster.knownIdentity();
    throw error;
  }
}
