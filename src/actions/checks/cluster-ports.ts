import { z } from "zod";
import { readMembersOfStandbys } from "../../diagnosis/facts/layout.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { requiredService } from "../services.ts";
import { nodeRead } from "../shared/calls.ts";
import { readLeaderReports, leaderNamedBy, type ObservedNode } from "../shared/nodes.ts";
import { MEMBERS_POLICY } from "../shared/raft.ts";

const Names = z.array(z.string());
const CONNECT_MS = 2000;

type Port = { readonly name: string; readonly address: string };

/**
 * Opens a connection from sealwatch to each node's cluster port and sends nothing. The addresses come from raft's
 * configuration on any node, and from `sys/leader`, which needs no token but has only the leader's. An open port does
 * not prove that the other nodes can reach it; a closed one is a strong hint.
 */
export const clusterPorts = defineCheck({
  name: "vault.cluster-ports",
  summary: "Connect to the cluster port of every node",
  input: z.strictObject({}),
  output: z.object({
    ports: z
      .array(
        z.object({
          name: z.string().describe("The node's configured name; its raft id or address if it is not configured."),
          address: z.string().describe("The host and port that were tried."),
          reached: z
            .boolean()
            .describe("sealwatch could connect within 2 s. That does not prove that the other nodes can."),
          milliseconds: z.int().describe("How long the attempt to connect took."),
          failure: z.string().describe("Why the port was not reached; empty if it was."),
        }),
      )
      .describe("One entry for each cluster address that any node reported, sorted by name."),
    reached_names: Names.describe("Nodes whose cluster port took the connection."),
    unreached_names: Names.describe("Nodes whose cluster port did not take the connection within 2 s."),
    closed_names: Names.describe(
      "Unreached nodes that are unsealed and whose API answers: the network is at fault, not the node.",
    ),
    unknown_names: Names.describe("Configured nodes whose cluster address no node reported."),
  }),
  sentence: (result) =>
    `Cluster ports that accept connections from sealwatch: ${formatList(result.reached_names)}.${labeledList("No connection", result.unreached_names)}${labeledList("Address unknown", result.unknown_names)}`,
  policy: MEMBERS_POLICY,
  read: async (context) => {
    const { services, signal, cluster } = context;
    const connectPort = requiredService(services.connectPort, {
      task: "try the cluster ports",
      lack: "this sealwatch process cannot open connections",
      advice: "try them by hand",
    });
    const reports = await readLeaderReports(context);
    const addresses = await readAddresses(context, reports);
    const tried = await Promise.all(
      addresses.map(async ({ name, address }) => {
        const result = await connectPort(address, { signal, timeoutMs: CONNECT_MS });
        return { name, address, ...result, milliseconds: Math.round(result.milliseconds) };
      }),
    );
    // Sorted by name, because raft lists members in the order in which they joined.
    const ports = tried.toSorted((left, right) => (left.name < right.name ? -1 : 1));
    const open = ports.filter(({ reached }) => reached).map(({ name }) => name);
    const closed = ports.map(({ name }) => name).filter((name) => !open.includes(name));
    const alive = reports.filter(({ leader }) => leader !== undefined).map(({ node }) => node.name);
    const namesWithAddress = new Set(addresses.map(({ name }) => name));
    return {
      ports,
      reached_names: open,
      unreached_names: closed,
      closed_names: closed.filter((name) => alive.includes(name)),
      unknown_names: cluster.nodes.map(({ name }) => name).filter((name) => !namesWithAddress.has(name)),
    };
  },
});

async function readAddresses(context: ActionContext, reports: readonly ObservedNode[]): Promise<readonly Port[]> {
  const listed = await readMembersOfStandbys(
    context,
    reports.map(({ view }) => view),
    nodeRead(context),
  );
  const members = (listed ?? []).map(({ id, node, address }) => ({ name: node ?? id, address }));
  const named = reports.flatMap((report) => {
    const address = report.leader?.leaderClusterAddress.replace(/^https?:\/\//u, "") ?? "";
    return address === "" ? [] : [{ name: leaderNamedBy(report, reports), address }];
  });
  const byName = new Map([...named, ...members].map(({ name, address }) => [name, address] as const));
  return [...byName].map(([name, address]) => ({ name, address }));
}
