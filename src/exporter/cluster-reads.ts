import { callBudget, type Deadline } from "../diagnosis/observation/call-budget.ts";
import { readAudited } from "../diagnosis/facts/audit.ts";
import { maskForeignNodes } from "../diagnosis/observation/observation.ts";
import {
  probeBalancers,
  createSharedReads,
  probeNodes,
  type NodeProbe,
  type SharedReads,
} from "../diagnosis/observation/probe-nodes.ts";
import type { Reads } from "../diagnosis/observation/reads.ts";
import type { Clock } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { sysMetrics } from "../vault/endpoints/server.ts";
import { tokenLookupSelf } from "../vault/endpoints/tokens.ts";
import type { CacheRequester, ReaderKind } from "../vault/response-cache.ts";
import type { VaultNode } from "../vault/node.ts";
import type { CollectContext } from "./collector.ts";
import { readInvalidationKey, signalsOf } from "./invalidation-keys.ts";
import { nativeSamples, samplesWithin } from "./native/samples.ts";
import { createCachedNode, readName, type CacheContext } from "./cached-node.ts";

/** The reads of one cluster that collectors share. Each is made once per scrape, on first use. */
export type ClusterReads = Omit<CollectContext, "note">;

export type ReadOptions = Deadline &
  Pick<Reads, "collectors"> & {
    readonly clock: Clock;
    /** Names of Vault's own metrics, without the prefix, that `native` returns. */
    readonly native: readonly string[];
    /** Supplies `native`, if something else reads the active node's metrics anyway. */
    readonly samplesOf?: ((cluster: string) => ReturnType<Reads["native"]>) | undefined;
    /** Default: `fresh`. */
    readonly reader?: ReaderKind;
  };

/** Creates the reads of one scrape, or of any other poll of a cluster. No node is called yet. */
export function createReads(cluster: VaultCluster, wanted: ReadOptions): ClusterReads {
  const { native: names, samplesOf, reader = "fresh", ...limits } = wanted;
  const { clock } = limits;
  const options = { ...limits, cluster, ...createSharedReads(limits) };
  const cache = cluster.responseCache?.isOn() === true ? cluster.responseCache : undefined;
  const requester = { reader, clock, at: cache === undefined ? 0 : clock.now() };
  let hasOtherStorage = false;
  const cacheContext: CacheContext = {
    cache,
    requester,
    readInvalidationKey: async (invalidationKey) => await readInvalidationKey(invalidationKey, reads, names),
    hasOtherStorage: () => hasOtherStorage,
    got: new Map(),
  };
  const withCache = (probe: NodeProbe): NodeProbe => ({
    ...probe,
    node: cache ? createCachedNode(probe.node, cacheContext) : probe.node,
  });
  const everyProbe = once(async () => {
    const all = await probeNodes(options);
    hasOtherStorage = all.some(({ seal }) => !["raft", "", undefined].includes(seal?.storageType));
    cache?.follow(signalsOf(cluster, all), clock.now());
    return all.map(withCache);
  });
  const probes = once(async () => maskForeignNodes(cluster, await everyProbe()));
  const found = once(async () => await activeNode({ ...options, probes }));
  const active = once(async () => createCachedNode(await found(), cacheContext));
  const reads: ClusterReads = {
    ...limits,
    cluster,
    isFresh: reader === "fresh" || cache === undefined,
    everyProbe,
    probes,
    active,
    balancerProbes: once(async () => (await probeBalancers(options)).map(withCache)),
    native: once(async () => await (samplesOf?.(cluster.name) ?? nativeSamples(await active(), names, limits))),
    slowNative: async (call, node) =>
      await samplesWithin(node === undefined ? await found() : cluster.node(node), names, call),
    nativeReusedFrom: async () => {
      if (cache === undefined) return undefined;
      const [node] = await Promise.all([active(), reads.native().catch(() => undefined)]);
      // The native passthrough reads the metrics page at the configured address, so that cache entry counts too.
      const pageOf = (name = ""): CacheRequester | undefined => cacheContext.got.get(readName(name, sysMetrics))?.by;
      const by = pageOf(node.name) ?? pageOf(cluster.oneAddress?.entry()?.name);
      return by === requester ? undefined : by?.at;
    },
    auditedRead: once(async () => {
      const node = await active();
      const result = await readAudited(node, clock, callBudget(limits, DEADLINE_SHARE));
      return { ...result, ms: cacheContext.got.get(readName(node.name, tokenLookupSelf))?.tookMs ?? result.ms };
    }),
  };
  return reads;
}

function once<T>(start: () => Promise<T>): () => Promise<T> {
  let started: Promise<T> | undefined;
  return () => (started ??= start());
}

/** The share of the deadline for finding the active node: small enough that one more call to it still fits. */
const DEADLINE_SHARE = 0.4;

/**
 * Throws reason `no-leader`, or `wrong-cluster` if the node that says it is active belongs to another cluster. That
 * node must NEVER be called: it would receive our token and respond for our cluster.
 */
export async function activeNode(
  context: Pick<CollectContext, "cluster" | "probes" | "signal" | "timeoutMs"> & SharedReads,
): Promise<VaultNode> {
  const [active, probes] = await Promise.all([
    context.cluster.activeNode({
      ...callBudget(context, DEADLINE_SHARE),
      leaderOf: context.leaderOf,
      healthOf: context.healthOf,
    }),
    context.probes(),
  ]);
  const failure = probes.find(({ node }) => node.name === active.name)?.failure;
  if (failure?.reason === "wrong-cluster") throw new FailureError(failure);
  return active;
}
