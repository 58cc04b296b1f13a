import { hostAndPort } from "../../vocabulary/raft.ts";
import type { CallOptions } from "../call.ts";
import type { SysHealth, SysLeader } from "../endpoints/health.ts";
import type { VaultNode } from "../node.ts";
import { isSafeToProbe } from "./peers.ts";
import type { ListedPeer, Listing } from "./peers.ts";

type Peer = {
  readonly name: string;
  readonly address: string;
  /** The number of consecutive surveys in which it was not listed and did not respond. */
  readonly missed?: number;
};

/** The nodes found behind the only configured address. Plain JSON, so that other processes can reuse it. */
export type Survey = {
  readonly address: string;
  readonly hasRaft: boolean;
  /** How many nodes the cluster lists. */
  readonly size: number;
  /** The listed node whose own address it is; undefined for a load balancer, a proxy or a port forward. */
  readonly self: string | undefined;
  /** The other nodes, each of which has responded once. Empty unless all that the leader hears did. */
  readonly peers: readonly Peer[];
  /** Earlier peers that raft no longer lists. They are not watched, but a run that replaces one still names it. */
  readonly removed?: readonly Peer[];
};

export type SurveyContext = {
  readonly entry: VaultNode;
  readonly list: (call: CallOptions) => Promise<Listing>;
  readonly clusterId: string;
  readonly rotates: boolean;
  readonly expectedNodes: number | undefined;
  /** Sends no token; undefined without a response. */
  readonly healthAt: (peer: Peer) => Promise<SysHealth | undefined>;
};

/** A longer list is not that of one cluster. */
const MAX_NODES = 32;

/** An hour. */
const MAX_MISSED = 120;

export async function survey(
  context: SurveyContext,
  before: Pick<Survey, "size" | "peers" | "removed">,
  call: CallOptions,
): Promise<Survey> {
  const { entry, rotates, expectedNodes } = context;
  const [listed, reported] = await Promise.all([context.list(call), entry.leader(call)]);
  const known = [...before.peers, ...(before.removed ?? [])];
  const listing = listed.hasRaft ? listed : withKnownNames(listed, known);
  const room = listing.hasRaft ? 0 : (expectedNodes ?? before.size) - listing.peers.length;
  const absent = room > 0 ? (await findAbsentPeers(context, listing, known)).slice(0, room) : [];
  const size = listing.peers.length + absent.length;
  const self = rotates ? undefined : size === 1 ? listing.peers[0]?.name : findSelf(entry, listing, reported);
  const removed = listing.hasRaft ? withoutNames(known, listing.peers).slice(0, MAX_NODES) : [];
  const base = { address: entry.address, hasRaft: listing.hasRaft, size, self, removed };
  if (expectedNodes === 1 || size > MAX_NODES) return { ...base, peers: [] };
  const others = listing.peers.filter(({ name }) => name !== self);
  const found = await Promise.all(others.map(async (peer) => await locate(context, peer, known)));
  const isHidden = others.some(({ isHeard }, index) => isHeard && found[index] === undefined);
  return { ...base, peers: isHidden ? [] : [...found.filter((peer) => peer !== undefined), ...absent] };
}

export function withoutNames(peers: readonly Peer[], others: readonly Pick<Peer, "name">[]): readonly Peer[] {
  return peers.filter(({ name }) => others.every((other) => other.name !== name));
}

/** Whether a host name is unique depends on which nodes the leader hears. */
function withKnownNames(listing: Listing, known: readonly Peer[]): Listing {
  const nameOf = ({ name, addresses }: ListedPeer): string =>
    known.some((peer) => peer.name === name)
      ? name
      : (known.find(({ address }) => addresses.includes(address))?.name ?? name);
  return { ...listing, peers: listing.peers.map((peer) => ({ ...peer, name: nameOf(peer) })) };
}

function findSelf(entry: VaultNode, { peers }: Listing, reported: SysLeader): string | undefined {
  const self =
    peers.find(({ addresses }) => addresses.map(hostAndPort).includes(hostAndPort(entry.address))) ??
    peers.find(({ name }) => name === entry.raftNodeId);
  // A load balancer that was given one node's id betrays itself when another node leads.
  return reported.isSelf && hostAndPort(reported.leaderClusterAddress) !== self?.clusterAddress
    ? undefined
    : self?.name;
}

/** Without raft nothing lists a sealed or stopped node, and nothing says that one was retired. */
async function findAbsentPeers(
  { healthAt, expectedNodes }: SurveyContext,
  listing: Listing,
  known: readonly Peer[],
): Promise<readonly Peer[]> {
  const unlisted = withoutNames(known, listing.peers);
  const probed = await Promise.all(
    unlisted.map(async (peer) => ({
      ...peer,
      missed: (await healthAt(peer)) === undefined ? (peer.missed ?? 0) + 1 : 0,
    })),
  );
  return probed.filter(({ missed }) => expectedNodes !== undefined || missed <= MAX_MISSED);
}

async function locate(
  { entry, clusterId, healthAt }: SurveyContext,
  { name, addresses, isHeard }: ListedPeer,
  known: readonly Peer[],
): Promise<Peer | undefined> {
  if (name === entry.name) return undefined;
  const last = known.find((peer) => peer.name === name);
  if (last !== undefined && addresses.includes(last.address)) return { name, address: last.address };
  const safe = addresses.filter((address) => isSafeToProbe(address, entry.address));
  const responses = await Promise.all(safe.map(async (address) => await healthAt({ name, address })));
  const address =
    safe[responses.findIndex((health) => health?.clusterId === clusterId || (!isHeard && health?.sealed === true))];
  return address === undefined ? last : { name, address };
}
