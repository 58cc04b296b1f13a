import { z } from "zod";
import { OTHER_CLUSTER_ADVICE, disputeFailure } from "../../vocabulary/cluster-id.ts";
import { FailureError } from "../../lib/failure.ts";
import { claimsLeadership } from "../../vocabulary/leadership.ts";
import { defineCheck } from "../action.ts";
import { readLeaderReports, isFromOtherCluster, leadersOf, type ObservedNode } from "../shared/nodes.ts";

/**
 * A node counts as leader only if it says so itself and belongs to our cluster. Fails with `wrong-cluster` if our nodes
 * respond but only another cluster's node leads, or if it is unclear which of several clusters is ours.
 */
export const leader = defineCheck({
  name: "vault.leader",
  summary: "Ask every node for the leader",
  input: z.strictObject({}),
  output: z.object({
    known: z.boolean().describe("A node reports that it is active."),
    node: z
      .string()
      .describe(
        "The leader's configured name, or empty. If two nodes claim to be the leader, the one that became active last. If all answering nodes belong to another cluster, a note follows the name.",
      ),
    address: z
      .string()
      .describe(
        "The leader's address. If no leader is known, the address that other nodes still name: a leader that sealwatch cannot reach, or one that has just died.",
      ),
    active_nodes: z.int().describe("How many nodes report being active; two mean that an election is under way."),
    answered: z.int().describe("How many nodes named a leader or none; sealed nodes cannot."),
    stranger_names: z.array(z.string()).describe("Nodes that report another cluster's id. Their answers are ignored."),
  }),
  sentence: (result) => {
    if (result.known) return `${result.node} is the active node.`;
    return result.answered === 0
      ? "No node reports a leader."
      : result.address === ""
        ? "No leader."
        : `No active node answers; standbys name ${result.address}.`;
  },
  policy: [],
  read: async (context) => {
    const reports = await readLeaderReports(context);
    const claims = leadersOf(reports);
    const [active] = claims;
    if (active?.view.membership === "disputed") throw new FailureError(disputeFailure(context.cluster.name, reports));
    const strangers = reports.filter(isFromOtherCluster);
    const responding = reports.filter((report) => report.leader !== undefined || claims.includes(report));
    const stranger = strangers.find(claimsLeadership);
    if (active === undefined && stranger !== undefined && responding.length > 0)
      throw otherClusterLeaderError(context.cluster.name, stranger);
    const named = reports.map((report) => report.leader?.leaderAddress ?? "").find((address) => address !== "");
    const counts = {
      active_nodes: claims.length,
      answered: responding.length,
      stranger_names: strangers.map(({ node }) => node.name),
    };
    if (active === undefined && stranger !== undefined) return { ...describeOtherClusterNode(stranger), ...counts };
    return {
      known: active !== undefined,
      node: active?.node.name ?? "",
      address: active?.node.address ?? named ?? "",
      ...counts,
    };
  },
});

/**
 * If every responding node belongs to another cluster, ours was rebuilt or restored from the wrong snapshot;
 * `vault.identity` has the details. NO CALL OR COMMAND MAY GO TO SUCH A NODE, so neither value is usable as a name or
 * an address.
 */
function describeOtherClusterNode({ node: { name } }: ObservedNode) {
  return { known: true, node: `${name} (of another cluster)`, address: `none: ${name} is of another cluster` };
}

function otherClusterLeaderError(cluster: string, { node: { name }, health }: ObservedNode): FailureError {
  return new FailureError({
    reason: "wrong-cluster",
    retryable: true,
    message: `cannot identify the leader of ${cluster}: none of its nodes says it is active, and ${name} is active in another cluster (${health?.clusterId}); ${OTHER_CLUSTER_ADVICE}`,
  });
}
