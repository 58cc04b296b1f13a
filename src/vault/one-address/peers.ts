import { isDeepStrictEqual } from "node:util";
import { toFailure } from "../../lib/failure.ts";
import { hostAndPort } from "../../vocabulary/raft.ts";
import type { CallOptions } from "../call.ts";
import { sysHaStatus } from "../endpoints/health.ts";
import type { HaNode } from "../endpoints/health.ts";
import type { ResponseCache } from "../response-cache.ts";
import type { VaultNode } from "../node.ts";

/** A node as the cluster lists it. */
export type ListedPeer = {
  /** Its raft id; without raft its host name. */
  readonly name: string;
  readonly clusterAddress: string;
  /** Where its API may be, the likeliest first. */
  readonly addresses: readonly string[];
  /** The leader hears it, so it is unsealed. */
  readonly isHeard: boolean;
};

/** Only raft also lists the nodes that are sealed or stopped. */
export type Listing = { readonly peers: readonly ListedPeer[]; readonly hasRaft: boolean };

/**
 * Lists the nodes, which takes two audited requests. A list is reused while the same response on raft's members stays
 * cached: it is invalidated when a node or a member changes. The leader goes on listing a restarted node at its old
 * address for a while, so the list must have come twice, with every node heard.
 */
export function createLister(
  entry: VaultNode,
  cache: ResponseCache | undefined,
): (call: CallOptions) => Promise<Listing> {
  let last:
    { readonly members: object | undefined; readonly listing: Listing; readonly isSettled: boolean } | undefined;
  return async (call) => {
    const members = await cache?.members();
    const before = members !== undefined && members === last?.members ? last : undefined;
    if (before?.isSettled === true) return before.listing;
    const listing = await listPeers(entry, call);
    const isSettled = listing.peers.every(({ isHeard }) => isHeard) && isDeepStrictEqual(listing, before?.listing);
    last = { members, listing, isSettled };
    return listing;
  };
}

export async function listPeers(entry: VaultNode, call: CallOptions): Promise<Listing> {
  const [heard, raft] = await Promise.all([
    entry.read(sysHaStatus, call),
    entry.raftConfiguration(call).catch((error: unknown) => {
      if (toFailure(error).reason === "not-found") return undefined;
      throw error;
    }),
  ]);
  const uniqueOf = (node: HaNode | undefined, key: "apiAddress" | "hostname"): string | undefined =>
    heard.filter((other) => other[key] === node?.[key]).length === 1 ? node?.[key] : undefined;
  const members =
    raft?.servers ??
    heard.map((node) => ({
      nodeId: uniqueOf(node, "hostname") ?? hostAndPort(uniqueOf(node, "apiAddress") ?? node.clusterAddress),
      address: node.clusterAddress,
    }));
  const peers = members.map(({ nodeId, address }) => {
    const clusterAddress = hostAndPort(address);
    const node = heard.find((each) => hostAndPort(each.clusterAddress) === clusterAddress);
    // An `api_addr` that several nodes share is their load balancer's.
    const addresses = [uniqueOf(node, "apiAddress") ?? [], defaultApiAddress(clusterAddress, entry.address) ?? []];
    return { name: nodeId, clusterAddress, addresses: [...new Set(addresses.flat())], isHeard: node !== undefined };
  });
  return { peers, hasRaft: raft !== undefined };
}

function defaultApiAddress(clusterAddress: string, configured: string): string | undefined {
  if (!clusterAddress.endsWith(":8201")) return undefined;
  return `${new URL(configured).protocol}//${clusterAddress.replace(/1$/u, "0")}`;
}

const LINK_LOCAL = /^(?:169\.254\.|\[fe[89ab]|\[::ffff:)/u;
const THIS_MACHINE = /^(?:127\.|0\.0\.0\.0$|\[::1?\]$|localhost\.?$)/u;

/** Whether an address from a response may get a health check: no path, no less TLS, and nothing local to sealwatch. */
export function isSafeToProbe(address: string, configured: string): boolean {
  const [url, own] = [URL.parse(address), new URL(configured)];
  if (url === null || url.href !== `${url.origin}/` || !["https:", own.protocol].includes(url.protocol)) return false;
  return !LINK_LOCAL.test(url.hostname) && (!THIS_MACHINE.test(url.hostname) || THIS_MACHINE.test(own.hostname));
}
