import { z } from "zod";
import { WITHOUT_DATA } from "../../diagnosis/observation/node-state.ts";
import type { Topology } from "../../diagnosis/observation/topology.ts";
import { RECOVERIES, votersInState } from "../../diagnosis/observation/topology.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Product } from "../../vault/cluster.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { ApiAddresses, listApiAddresses } from "../shared/api-addresses.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { describeRefusing, readNodeStates, type NodeReading } from "../shared/nodes.ts";
import { RAFT_VIEW_POLICY } from "../shared/raft.ts";
import { readTopology } from "../shared/topology.ts";

const Names = z.array(z.string());

/**
 * Counts the configured nodes by state, and says what that means for the quorum. Needs no token, and works when no node
 * responds. Operators wait for "all unreachable" BEFORE THEY TOUCH THE SERVERS' DATA. So this fails with `refused` if
 * all nodes are unreachable but some show signs of life.
 */
export const clusterNodes = defineCheck({
  name: "vault.cluster-nodes",
  summary: "Ask every node for its state",
  input: z.strictObject({}),
  output: z.object({
    product: z
      .string()
      .describe("`vault` or `openbao`. While no node reports it, the last one seen, or else `unknown`."),
    expected: z.int().describe("How many nodes are configured or discovered."),
    reachable: z.int().describe("How many nodes are in any state but `unreachable`."),
    unsealed: z.int().describe("How many nodes are unsealed, active or standby."),
    sealed: z.int().describe("How many nodes hold data and are sealed."),
    uninitialized: z.int().describe("How many nodes answer but hold no data."),
    removed: z
      .int()
      .describe("How many nodes report that they were removed from raft. Only Vault 1.19 and newer report it."),
    unreachable: z.int().describe("How many nodes refuse the connection or do not answer in time."),
    unknown: z
      .int()
      .describe("How many nodes answer with no health (a rate limit, a proxy), or belong to another cluster."),
    unsealed_nodes: Names.describe("The names of the nodes that `unsealed` counts."),
    sealed_nodes: Names.describe("The names of the nodes that `sealed` counts."),
    uninitialized_nodes: Names.describe("The names of the nodes that `uninitialized` counts."),
    removed_nodes: Names.describe("The names of the nodes that `removed` counts."),
    unreachable_nodes: Names.describe(
      "The names of the nodes that `unreachable` counts; those that time out come last.",
    ),
    unknown_nodes: Names.describe("The names of the nodes that `unknown` counts. They are neither alive nor dead."),
    quorum: z.int().describe("How many voters it takes to have a leader: 2 of 3, 3 of 5. Without raft: 1."),
    margin: z.int().describe("How many more healthy voters may be lost; negative without a quorum."),
    majority: z.boolean().describe("At least `quorum` voters are unsealed."),
    storage: z.string().describe("`raft`, `postgresql`, `consul`, `file` …; empty if no node has said."),
    ha: z
      .enum(["raft", "lock", "none"])
      .describe("How a leader is chosen: by raft, by a lock in the shared storage, or not at all."),
    voters: z.int().describe("How many nodes can become active: raft's voters, or all nodes without raft."),
    voters_assumed: z.boolean().describe("Raft has never listed its members, so every node is taken for a voter."),
    unsealed_voters: z.int().describe("How many voters are unsealed."),
    sealed_voter_names: Names.describe("The voters that are sealed."),
    lost_voter_names: Names.describe("The voters that do not answer, or have no data."),
    non_member_names: Names.describe("The nodes that raft does not list. They must not start with old data."),
    waiting_names: Names.describe("Voters whose pods are missing after a sealed one, as with `OrderedReady`."),
    recovery: z.enum(RECOVERIES).describe("The mildest measure that brings a quorum together."),
    api: ApiAddresses.describe("The API addresses that sealwatch uses, for commands."),
    balancer: z.string().describe("The name of the only configured address, if it is no node's own; else empty."),
    hidden: z.boolean().describe("The cluster has nodes that cannot be asked, behind the only configured address."),
  }),
  sentence: (result) =>
    [
      `${result.unsealed} of ${formatCount(result.expected, "node")} unsealed.`,
      labeledList("Sealed", result.sealed_nodes),
      labeledList("Unreachable", result.unreachable_nodes),
      labeledList("Not initialized", result.uninitialized_nodes),
      labeledList("Removed", result.removed_nodes),
      labeledList("Unknown", result.unknown_nodes),
    ].join(""),
  policy: RAFT_VIEW_POLICY.map((rule) => ({ ...rule, isOptional: true as const })),
  read: async (context) => {
    const [product, readings] = await Promise.all([readProduct(context), readNodeStates(context)]);
    throwIfNoneIsStopped(context.cluster.name, readings);
    const names = (state: NodeReading["state"]) => namesOf(readings, state);
    // A stopped node can be started at once. One that times out may still vote, so its restart must wait for the others.
    const timesOut = ({ failure }: NodeReading): number => Number(failure?.reason === "timeout");
    const timeoutsLast = readings.toSorted((left, right) => timesOut(left) - timesOut(right));
    return {
      product,
      expected: readings.length,
      reachable: readings.length - names("unreachable").length,
      unsealed: names("unsealed").length,
      sealed: names("sealed").length,
      uninitialized: names("uninitialized").length,
      removed: names("removed").length,
      unreachable: names("unreachable").length,
      unknown: names("unknown").length,
      unsealed_nodes: names("unsealed"),
      sealed_nodes: names("sealed"),
      uninitialized_nodes: names("uninitialized"),
      removed_nodes: names("removed"),
      unreachable_nodes: namesOf(timeoutsLast, "unreachable"),
      unknown_nodes: names("unknown"),
      api: listApiAddresses(context.cluster),
      ...describeQuorum(await readTopology(context, readings)),
    };
  },
});

function describeQuorum(topology: Topology) {
  const { storage = "", ha, voters, needed, tolerance, recovery, entry, members } = topology;
  const open = members.filter(({ voter, state, health }) => voter && (state === "unsealed" || health === "healthy"));
  return {
    quorum: needed,
    // A new leader reports every member as unhealthy until that member responds, so the tolerance can be negative
    // although the cluster has a quorum.
    margin: recovery === "none" ? Math.max(0, tolerance) : tolerance,
    majority: recovery === "none",
    storage,
    ha,
    voters,
    voters_assumed: topology.isAssumed,
    unsealed_voters: open.length,
    sealed_voter_names: [...votersInState(topology, "sealed")],
    lost_voter_names: votersInState(topology, "unreachable", "stopped", ...WITHOUT_DATA).filter((name) =>
      open.every((member) => member.name !== name),
    ),
    non_member_names: [...topology.nonMembers],
    waiting_names: [...votersInState(topology, "waiting")],
    recovery,
    balancer: entry?.kind === "balancer" ? entry.name : "",
    hidden: entry?.hidesNodes === true,
  };
}

function throwIfNoneIsStopped(cluster: string, readings: readonly NodeReading[]): void {
  const refusing = describeRefusing(readings);
  if (refusing === undefined || readings.some(({ state }) => state !== "unreachable")) return;
  throw new FailureError({
    reason: "refused",
    retryable: true,
    message: `cannot ask any node of ${cluster} for its state: ${refusing}. Touch no data before they answer`,
  });
}

function namesOf(readings: readonly NodeReading[], state: NodeReading["state"]): string[] {
  return readings.filter((reading) => reading.state === state).map(({ node }) => node.name);
}

async function readProduct(context: ActionContext): Promise<Product> {
  const { cluster, services } = context;
  const reported = await unlessFailed(context, async () => await cluster.product(nodeRead(context)));
  if (reported !== undefined && reported !== "unknown") return reported;
  return (await services.lastProduct?.(cluster.name)) ?? "unknown";
}
