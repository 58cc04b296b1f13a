import { callBudget, type Deadline } from "../diagnosis/call-budget.ts";
import { maskForeignNodes } from "../diagnosis/picture.ts";
import { probeBalancers, createSharedReads, probeNodes, type SharedReads } from "../diagnosis/probe-nodes.ts";
import type { Reads } from "../diagnosis/reads.ts";
import type { Clock } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Endpoint } from "../vault/endpoint.ts";
import type { VaultNode } from "../vault/node.ts";
import type { CollectContext } from "./collector.ts";
import { nativeSamples, samplesWithin } from "./native/samples.ts";

/** What several collectors want of one cluster. Each read is made once per scrape, when the first of them asks. */
export type ClusterReads = Omit<CollectContext, "note">;

type ReadOptions = Deadline &
  Pick<Reads, "collectors"> & {
    readonly clock: Clock;
    /** Names of Vault's own metrics, without the prefix, that `native` returns. */
    readonly native: readonly string[];
  };

/** Creates the reads of one scrape, or of any other look at a cluster. No node is called yet. */
export function createReads(cluster: VaultCluster, { native: names, ...limits }: ReadOptions): ClusterReads {
  const options = { ...limits, cluster, ...createSharedReads(limits) };
  const everyProbe = once(async () => await probeNodes(options));
  const probes = once(async () => maskForeignNodes(cluster, await everyProbe()));
  const found = once(async () => await activeNode({ ...options, probes }));
  const active = once(async () => shareReads(await found()));
  const native = once(async () => await nativeSamples(await found(), names, limits));
  const slowNative: Reads["slowNative"] = async (call) => await samplesWithin(await found(), names, call);
  const balancerProbes = once(async () => await probeBalancers(options));
  return { ...limits, cluster, everyProbe, balancerProbes, probes, active, native, slowNative };
}

function once<T>(start: () => Promise<T>): () => Promise<T> {
  let started: Promise<T> | undefined;
  return () => (started ??= start());
}

/** The share of the deadline for finding the active node: small enough that one more call to it still fits. */
const SHARE = 0.4;

/**
 * Throws reason `no-leader`, or `wrong-cluster` if the node that says it is active belongs to another cluster. That
 * node must NEVER be called: it would receive our token and answer for our cluster.
 */
export async function activeNode(
  context: Pick<CollectContext, "cluster" | "probes" | "signal" | "timeoutMs"> & SharedReads,
): Promise<VaultNode> {
  const [active, probes] = await Promise.all([
    context.cluster.activeNode({
      ...callBudget(context, SHARE),
      leaderOf: context.leaderOf,
      healthOf: context.healthOf,
    }),
    context.probes(),
  ]);
  const failure = probes.find(({ node }) => node.name === active.name)?.failure;
  if (failure?.reason === "wrong-cluster") throw new FailureError(failure);
  return active;
}

/**
 * Wraps a node so that each read is made once, however many collectors want it. The first caller's time limit applies
 * to all.
 */
function shareReads(node: VaultNode): VaultNode {
  const reads = new Map<string, Map<unknown, Promise<unknown>>>();
  const once = async <T>(key: string, form: unknown, read: () => Promise<T>): Promise<T> => {
    const answers = reads.get(key) ?? new Map<unknown, Promise<unknown>>();
    reads.set(key, answers);
    const answer = answers.get(form) ?? read();
    answers.set(form, answer);
    return (await answer) as T;
  };
  return {
    ...node,
    // Two endpoints may have the same path and parse the answer differently.
    read: async <T>(endpoint: Endpoint<T>, options?: Parameters<VaultNode["read"]>[1]) => {
      const { answer, ...request } = endpoint;
      return await once(JSON.stringify(request), answer, async () => await node.read(endpoint, options));
    },
    raftConfiguration: async (options) =>
      await once("raft configuration", undefined, async () => await node.raftConfiguration(options)),
    irrevocableLeases: async (options) =>
      await once("irrevocable leases", undefined, async () => await node.irrevocableLeases(options)),
    autopilotState: async (options) =>
      await once("autopilot state", undefined, async () => await node.autopilotState(options)),
  };
}
