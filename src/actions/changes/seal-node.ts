import { z } from "zod";
import { usesAutoUnseal } from "../../diagnosis/observation/node-state.ts";
import type { Topology } from "../../diagnosis/observation/topology.ts";
import { describeVoters, tallyWithNodeDown } from "../../diagnosis/observation/topology.ts";
import { LIST_NODES } from "../../vocabulary/out-of-reach.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { nodeRead, orUnknown, pause, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readNodeState, type NodeReading } from "../shared/nodes.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";
import { RAFT_VIEW_POLICY, readRaftView, type RaftView } from "../shared/raft.ts";
import { unsealFact } from "../shared/seal.ts";

const CALL = { path: "sys/seal", capabilities: ["update", "sudo"] } as const satisfies PolicyRule;
const NAME = "vault.seal-node";

/**
 * Seals one node. This is NOT an emergency stop: a standby takes over at once and keeps serving secrets.
 * `vault.seal-cluster` stops the cluster.
 */
export const sealNode = defineAction({
  name: NAME,
  summary: "Seal one node, and no other",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    node: z.string().describe("The configured name of the node to seal. HashiCorp Vault seals only the active node."),
  }),
  output: z.object({ sealed: z.string().describe("The name of the node that was sealed.") }),
  policy: RAFT_VIEW_POLICY,
  grants: [CALL],
  explain: ({ node }) => ({
    call: `PUT sys/seal on ${node} itself`,
    cost: `${node} serves no requests until its key holders unseal it or, with auto-unseal, until it is restarted.`,
    proof: `${node} says in its own sys/seal-status that it is sealed.`,
  }),
  preconditions: async (context, { node }) => {
    const target = context.cluster.node(node);
    return await readActivePreconditions(context, async (active) => await readFacts(context, active, target));
  },
  perform: async (context, { node }) => {
    const target = context.cluster.node(node);
    const [active, product] = await Promise.all([readActive(context), context.cluster.product(nodeRead(context))]);
    if (product === "vault" && active.name !== node) {
      throw refusedCall(
        `cannot seal ${node}: it is a standby, and Vault seals the active node only; stop its process instead`,
      );
    }
    await target.seal({ signal: context.signal, pause: async (milliseconds) => await pause(context, milliseconds) });
    return { sealed: node };
  },
  manualCommand: async (context, { node }) =>
    await cliCommand(context, "operator seal", [], { node: context.cluster.node(node) }),
  probe: async (context, { node }) => {
    const target = context.cluster.node(node);
    return await orUnknown(context, async () => await probeSeal(context, target));
  },
  verifyWithinMs: 20_000,
});

async function readFacts(
  context: ActionContext,
  active: VaultNode,
  target: VaultNode,
): Promise<readonly Precondition[]> {
  const [view, seal, product, permitted] = await Promise.all([
    readRaftView(context, active),
    active.sealStatus(nodeRead(context)),
    context.cluster.product(nodeRead(context)),
    readPermittedPrecondition(context, active, [CALL], NAME),
  ]);
  const { name } = target;
  const { state } = view.readings.find(({ node }) => node.name === name) ?? (await readNodeState(context, target));
  return [
    unsealedFact(name, state),
    ...addressFacts(view.topology, name),
    acceptsFact({ name, takesIt: product !== "vault" || active.name === name }),
    remainingNodesFact(view, name),
    unsealFact(seal),
    permitted,
  ];
}

function unsealedFact(name: string, state: NodeReading["state"]): Precondition {
  const ok = state === "unsealed";
  const text = ok ? `${name} is unsealed` : `${name} is ${state}: there is nothing to seal, or it cannot be asked`;
  return { name: "open", ok, value: state, text };
}

function addressFacts({ entry }: Topology, node: string): readonly Precondition[] {
  if (entry === undefined || (entry.kind !== "balancer" && entry.name === node)) return [];
  const text = `the call could seal another node, because no configured address is that of ${node} alone: ${LIST_NODES}`;
  return [{ name: "address", ok: false, value: entry.name, text }];
}

function acceptsFact({ name, takesIt }: { readonly name: string; readonly takesIt: boolean }): Precondition {
  const text = takesIt
    ? `${name} accepts the call itself`
    : `${name} is a standby, and Vault seals the active node only: stop its process instead`;
  return { name: "accepts", ok: takesIt, value: takesIt, text };
}

/** Tells approvers whether the cluster keeps serving without this node. Never blocks. */
function remainingNodesFact({ topology }: RaftView, node: string): Precondition {
  const { voters, healthy } = topology;
  const { healthy: left, needed, tolerance } = tallyWithNodeDown(topology, node);
  const serves = tolerance >= 0;
  const description = serves
    ? "the others keep serving every secret: sealing one node does not seal the cluster"
    : "THE CLUSTER STOPS SERVING, for everybody, until enough nodes are unsealed";
  return {
    name: "left",
    ok: true,
    value: { voters, healthy, healthy_after: left, needed, serves_after: serves },
    text: `${describeVoters(topology)}; without ${node} ${left} healthy, ${needed} needed: ${description}`,
    ...(!serves && { warning: true }),
  };
}

async function probeSeal(context: ActionContext, target: VaultNode): Promise<Probe> {
  const seal = await target.sealStatus(nodeRead(context));
  const { name } = target;
  if (seal.sealed) return { verdict: "done", evidence: `${name} says that it is sealed` };
  const again = usesAutoUnseal(seal)
    ? `; with the seal ${seal.type} a restart may have unsealed it again: check its log`
    : "";
  return { verdict: "not-done", evidence: `${name} says that it is unsealed${again}` };
}
