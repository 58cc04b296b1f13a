import { hostAndPort } from "../../lib/raft.ts";
import type { CallOptions } from "../call.ts";
import type { SysHealth, SysLeader } from "../endpoints/health.ts";
import type { VaultNode } from "../node.ts";
import { isSafeToAsk, listPeers } from "./peers.ts";
import type { ListedPeer, Listing } from "./peers.ts";

type Peer = { readonly name: string; readonly address: string };

/** What lies behind the only configured address. Plain JSON, so that other processes can recall it. */
export type Survey = {
  readonly address: string;
  readonly hasRaft: boolean;
  /** How many nodes the cluster lists. */
  readonly size: number;
  /** The listed node whose own address it is; undefined for a load balancer, a proxy or a port forward. */
  readonly self: string | undefined;
  /** The other nodes, each of which has answered once. Empty unless all that the leader hears did. */
  readonly peers: readonly Peer[];
};

export type Surveying = {
  readonly entry: VaultNode;
  readonly clusterId: string;
  readonly rotates: boolean;
  readonly expectedNodes: number | undefined;
  /** Sends no token; undefined without an answer. */
  readonly healthAt: (peer: Peer) => Promise<SysHealth | undefined>;
};

/** A longer list is not that of one cluster. */
const MOST_NODES = 32;

export async function survey(surveying: Surveying, before: Survey | undefined, call: CallOptions): Promise<Survey> {
  const { entry, rotates, expectedNodes } = surveying;
  const [listing, said] = await Promise.all([listPeers(entry, call), entry.leader(call)]);
  const size = listing.hasRaft
    ? listing.peers.length
    : Math.max(listing.peers.length, expectedNodes ?? before?.size ?? 0);
  const self = rotates ? undefined : size === 1 ? listing.peers[0]?.name : findSelf(entry, listing, said);
  const told = { address: entry.address, hasRaft: listing.hasRaft, size, self };
  if (expectedNodes === 1 || size > MOST_NODES) return { ...told, peers: [] };
  return { ...told, peers: await findPeers(surveying, listing, { ...told, peers: before?.peers ?? [] }) };
}

function findSelf(entry: VaultNode, { peers }: Listing, said: SysLeader): string | undefined {
  const self =
    peers.find(({ addresses }) => addresses.map(hostAndPort).includes(hostAndPort(entry.address))) ??
    peers.find(({ name }) => name === entry.raftNodeId);
  // A load balancer that was given one node's id betrays itself when another node leads.
  return said.isSelf && hostAndPort(said.leaderClusterAddress) !== self?.clusterAddress ? undefined : self?.name;
}

async function findPeers(
  surveying: Surveying,
  listing: Listing,
  { size, self, peers: known }: Survey,
): Promise<readonly Peer[]> {
  const others = listing.peers.filter(({ name }) => name !== self);
  const found = await Promise.all(others.map(async (peer) => await locate(surveying, peer, known)));
  if (others.some(({ isHeard }, index) => isHeard && found[index] === undefined)) return [];
  // Without raft a sealed or stopped node is not listed. It stays until another has taken its place.
  const away = known.filter(({ name }) => listing.peers.every((peer) => peer.name !== name));
  return [...found.filter((peer) => peer !== undefined), ...away.slice(0, size - listing.peers.length)];
}

async function locate(
  { entry, clusterId, healthAt }: Surveying,
  { name, addresses, isHeard }: ListedPeer,
  known: readonly Peer[],
): Promise<Peer | undefined> {
  if (name === entry.name) return undefined;
  const last = known.find((peer) => peer.name === name);
  if (last !== undefined && addresses.includes(last.address)) return last;
  const safe = addresses.filter((address) => isSafeToAsk(address, entry.address));
  const answers = await Promise.all(safe.map(async (address) => await healthAt({ name, address })));
  const address =
    safe[answers.findIndex((health) => health?.clusterId === clusterId || (!isHeard && health?.sealed === true))];
  return address === undefined ? last : { name, address };
}
