import { z } from "zod";
import type { NodeState } from "../../diagnosis/observation/node-state.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { unlessFailed } from "../shared/calls.ts";
import { workloadOf } from "../shared/kubernetes/workload.ts";

/**
 * Time limit per node. It is short so that a hanging node does not delay the news that another one is unsealed: polled
 * every second, an unsealed node is noticed within four.
 */
const TIMEOUT_MS = 1500;

type NodeSealState = { readonly name: string; readonly is: Extract<NodeState, "unsealed" | "sealed" | "unreachable"> };

/**
 * Guards a cluster that was sealed on purpose, and is meant to be polled. Any unsealed node counts, leader or not,
 * because OpenBao's standbys serve reads without a leader.
 */
export const openNodes = defineCheck({
  name: "vault.open-nodes",
  summary: "Look quickly for nodes that are unsealed",
  input: z.strictObject({
    scaled_to_zero: z
      .boolean()
      .default(false)
      .describe("The cluster was closed by scaling its StatefulSet to 0, so Kubernetes is asked too."),
  }),
  output: z.object({
    open: z.boolean().describe("At least one node is unsealed, so a client with a token may get secrets."),
    open_nodes: z.array(z.string()).describe("The nodes that report being unsealed, leader or not."),
    shut: z.int().describe("How many nodes report being sealed or uninitialised."),
    shut_nodes: z.array(z.string()).describe("The names of the nodes that `shut` counts."),
    silent: z
      .int()
      .describe(
        "How many nodes gave no seal status within 1.5 s. They may be stopped, or only out of sealwatch's reach.",
      ),
    silent_nodes: z.array(z.string()).describe("The names of the nodes that `silent` counts."),
    expected: z.int().describe("How many nodes were asked: all that are configured or discovered."),
    scaled_up: z.boolean().describe("With `scaled_to_zero`: the StatefulSet has replicas again, sealed or not."),
    scale_unknown: z
      .boolean()
      .describe(
        "With `scaled_to_zero`: Kubernetes did not show the StatefulSet within 1.5 s, so `scaled_up` is unknown.",
      ),
  }),
  sentence: (result) =>
    `${result.shut} of ${formatCount(result.expected, "node")} sealed or not initialized.${labeledList("Unsealed", result.open_nodes)}${labeledList("Unreachable", result.silent_nodes)}${result.scaled_up ? " The StatefulSet is scaled up." : ""}`,
  policy: [],
  kubernetes: [PERMISSIONS.getStatefulSet],
  read: async (context, { scaled_to_zero: isScaledToZero }) => {
    const [states, replicas] = await Promise.all([
      Promise.all(context.cluster.nodes.map(async (node) => await readSealState(context, node))),
      isScaledToZero ? readReplicas(context) : 0,
    ]);
    const names = (is: NodeSealState["is"]): string[] =>
      states.filter((state) => state.is === is).map(({ name }) => name);
    return {
      open: names("unsealed").length > 0,
      open_nodes: names("unsealed"),
      shut: names("sealed").length,
      shut_nodes: names("sealed"),
      silent: names("unreachable").length,
      silent_nodes: names("unreachable"),
      expected: states.length,
      scaled_up: replicas !== undefined && replicas > 0,
      scale_unknown: replicas === undefined,
    };
  },
});

async function readSealState({ signal }: ActionContext, node: VaultNode): Promise<NodeSealState> {
  const said = await unlessFailed({ signal }, async () => await node.sealStatus({ signal, timeoutMs: TIMEOUT_MS }));
  if (said === undefined) return { name: node.name, is: "unreachable" };
  return { name: node.name, is: said.sealed || !said.initialized ? "sealed" : "unsealed" };
}

/** An unavailable API server must not hide what the nodes report. */
async function readReplicas(context: ActionContext): Promise<number | undefined> {
  const options = { signal: context.signal, timeoutMs: TIMEOUT_MS };
  return (await unlessFailed(context, async () => await workloadOf(context).statefulSet(options)))?.replicas;
}
