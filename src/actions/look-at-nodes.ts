import { judgeKin, viewNode, type NodeView } from "../diagnosis/picture.ts";
import { askNode, type NodeProbe, type Question } from "../diagnosis/probe-nodes.ts";
import { FailureError } from "../lib/failure.ts";
import type { VaultNode } from "../vault/cluster.ts";
import type { ActionContext } from "./action.ts";
import { unauditedRead } from "./node-read.ts";

/** A node's answers, with what the diagnosis makes of them. */
export type SeenNode = NodeProbe & { readonly view: NodeView };

/**
 * Takes the diagnosis' picture of the nodes, with only the questions that a step needs (no token), in the configuration's order. A node that
 * does not answer is a result; an ended signal is thrown. Without `listener` a silent or a stopped node is only `unreached`.
 */
export async function lookAtNodes(context: ActionContext, only: readonly Question[]): Promise<readonly SeenNode[]> {
  const { cluster } = context;
  const probes = await Promise.all(cluster.nodes.map(async (node) => await ask(context, node, only)));
  const kinOf = judgeKin(cluster, probes);
  return probes.map((probe) => ({ ...probe, view: viewNode(probe, kinOf(probe)) }));
}

/** The same of one node. Whose node it is cannot be told without the others. */
export async function lookAtNode(
  context: ActionContext,
  node: VaultNode,
  only: readonly Question[],
): Promise<SeenNode> {
  const probe = await ask(context, node, only);
  return { ...probe, view: viewNode(probe, "unsaid") };
}

async function ask(context: ActionContext, node: VaultNode, only: readonly Question[]): Promise<NodeProbe> {
  const probe = await askNode(node, { clock: context.clock, call: unauditedRead(context), only });
  const [refusal] = probe.refusals;
  if (context.signal.aborted && refusal !== undefined) throw new FailureError(refusal);
  return probe;
}
