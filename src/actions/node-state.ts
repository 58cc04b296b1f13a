import type { NodeView, Word } from "../diagnosis/picture.ts";
import { withoutStrangers } from "../diagnosis/without-strangers.ts";
import { FailureError } from "../lib/failure.ts";
import type { SysHealth } from "../vault/endpoints/sys-health.ts";
import type { VaultNode } from "../vault/cluster.ts";
import type { ActionContext } from "./action.ts";
import { lookAtNode, lookAtNodes, type SeenNode } from "./look-at-nodes.ts";

/**
 * What a node is by its own word in `sys/health`. `unreachable` covers a refused connection and a time-out: the same to whoever is on
 * call, and stable. `unknown` answers, but not with its health (a quota, a proxy's page): never taken for alive nor for dead.
 */
export const NODE_STATES = ["unsealed", "sealed", "uninitialized", "removed", "unreachable", "unknown"] as const;

/** One of `NODE_STATES`. */
export type NodeState = (typeof NODE_STATES)[number];

/** A node's state with the answer or the failure that it was judged by. */
export type NodeReading = {
  readonly node: VaultNode;
  readonly view: NodeView;
  readonly state: NodeState;
  readonly health: SysHealth | undefined;
  readonly failure: FailureError | undefined;
};

/** Reads `sys/health` (no token) of one node; a failure is a state here, except that of an ended signal, which is thrown. */
export async function readNodeState(context: ActionContext, node: VaultNode): Promise<NodeReading> {
  return readingOf(await lookAtNode(context, node, ["sys/health"]));
}

/**
 * Reads the state of every configured node at once, in the configuration's order. One of another cluster is `unknown`, with reason
 * `wrong-cluster`: whatever it is, ours has one node fewer.
 */
export async function readNodeStates(context: ActionContext): Promise<readonly NodeReading[]> {
  const seen = await lookAtNodes(context, ["sys/health"]);
  const counted = withoutStrangers(context.cluster, seen);
  return seen.map(readingOf).map((reading, index) => {
    const failure = counted[index]?.failure;
    return failure?.reason === "wrong-cluster"
      ? { ...reading, state: "unknown", failure: new FailureError(failure) }
      : reading;
  });
}

/** The picture's words, as the checks' outputs have them. */
const STATES: Readonly<Record<Word["state"], NodeState>> = {
  active: "unsealed",
  standby: "unsealed",
  unsealed: "unsealed",
  sealed: "sealed",
  empty: "uninitialized",
  removed: "removed",
};

function readingOf({ node, health, view }: SeenNode): NodeReading {
  if (view.contact === "answers") return { node, view, health, state: STATES[view.word.state], failure: undefined };
  const state = view.why.reason === "unreachable" || view.why.reason === "timeout" ? "unreachable" : "unknown";
  return { node, view, health, state, failure: new FailureError(view.why) };
}
