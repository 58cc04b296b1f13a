import { canElect, votersInState } from "../../diagnosis/observation/topology.ts";
import { stopwatch } from "../../lib/clock.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { refusedCall, nodeRead, pause, unlessFailed } from "./calls.ts";
import { readNodeStates } from "./nodes.ts";
import { sealNow, throwIfNothingWasSealed, untouched, type NodeSeal } from "./seal.ts";
import { readTopology } from "./topology.ts";

const PAUSE_MS = 500;

/** The time for an election, and then for the load balancer's health check to find the new leader. */
const HANDOVER_MS = 30_000;

/** The limit for the whole sealing loop. It must fit within the action's time limit for its call. */
const LONGEST_MS = 180_000;

/** The response does not say which node was sealed, so the nodes are queried afterwards. */
export async function sealThroughBalancer(context: ActionContext, balancer: VaultNode): Promise<readonly NodeSeal[]> {
  const before = await readNodeStates(context);
  const calls = await sealWhileItServes(context, balancer);
  throwIfNothingWasSealed(calls);
  const sealed = calls.find(({ result }) => result === "sealed");
  if (sealed === undefined)
    throw refusedCall(
      `cannot seal through ${balancer.name}: it reaches no unsealed node of ${context.cluster.name}; stop the processes on their machines`,
    );
  if (before.some(({ node }) => node.name === balancer.name)) return [sealed];
  const wasOpen = new Set(before.filter(({ state }) => state === "unsealed").map(({ node }) => node.name));
  return (await readNodeStates(context)).map((reading) =>
    reading.state === "sealed" && wasOpen.has(reading.node.name)
      ? { ...sealed, node: reading.node }
      : untouched(reading),
  );
}

async function sealWhileItServes(context: ActionContext, balancer: VaultNode): Promise<readonly NodeSeal[]> {
  const { clock } = context;
  const anew = { ...nodeRead(context), closesConnection: true };
  const clusterId = (await context.cluster.identity(nodeRead(context)))?.clusterId;
  const calls: NodeSeal[] = [];
  const elapsed = stopwatch(clock);
  let end = HANDOVER_MS;
  // Also limited by count, because the clock may be set back.
  for (let attempt = 0; attempt * PAUSE_MS < LONGEST_MS && elapsed() < end; attempt++) {
    const health = await unlessFailed(context, async () => await balancer.health(anew));
    if (health?.sealed === false && isIdentified(health.clusterId, clusterId)) {
      // A load balancer may fail over to another cluster, and a replica may accept the same token.
      if (health.clusterId !== clusterId) break;
      const call = await sealNow(context, balancer);
      calls.push(call);
      if (call.failure?.reason === "denied") break;
      if (call.result === "sealed") end = Math.min(LONGEST_MS, elapsed() + HANDOVER_MS);
      else if (await cannotElect(context)) break;
    } else if (health === undefined && (await cannotElect(context))) break;
    await pause(context, PAUSE_MS);
  }
  return calls;
}

async function cannotElect(context: ActionContext): Promise<boolean> {
  const topology = await readTopology(context, await readNodeStates(context));
  return (
    topology.entry?.hidesNodes === false && !canElect(topology, votersInState(topology, "unsealed", "unreachable"))
  );
}

/**
 * False while a node reports no cluster id, as during a takeover. The loop then neither seals that node nor treats it
 * as a node of another cluster.
 */
function isIdentified(reported: string | undefined, ours: string | undefined): boolean {
  return ours === undefined || (reported ?? "") !== "";
}
