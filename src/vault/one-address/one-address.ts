import { isDeepStrictEqual } from "node:util";
import { toFailure } from "../../lib/failure.ts";
import type { CallOptions, VaultTransport } from "../call.ts";
import { readSysHealth } from "../endpoints/health.ts";
import type { SysHealth } from "../endpoints/health.ts";
import type { ResponseCache } from "../response-cache.ts";
import type { LiveNodesOptions, NodeAddress } from "../live-nodes.ts";
import { createVaultNode } from "../node.ts";
import type { VaultNode } from "../node.ts";
import { createForwardedLeader, detectRotation } from "./forwarding.ts";
import { createLister, listPeers } from "./peers.ts";
import { survey, withoutNames } from "./survey.ts";
import type { Survey, SurveyContext } from "./survey.ts";
import { peerTransport, repeatUntilLeader, toLeader } from "./to-leader.ts";
import type { Rotation } from "./to-leader.ts";

/** The only configured address of a cluster that has more nodes. */
export type EntryAddress = {
  /** Its configured name. `VaultCluster.node` knows it even when `nodes` does not list it. */
  readonly name: string;
  /** `balancer`: it is no node's own address. That takes a token to tell, unless it rotates. */
  readonly kind: "node" | "balancer" | "unknown";
  readonly rotates: boolean;
  /** The other nodes were not found, so `VaultCluster.nodes` holds this address alone. */
  readonly hidesNodes: boolean;
};

/** Finds out what lies behind the only configured address. */
export type OneAddress = {
  /** Undefined while nothing shows that the cluster has more than one node. */
  readonly entry: () => EntryAddress | undefined;
  /** Never throws. Resolves to the time after which it is worth doing again. `isFresh`: no cached list is used. */
  readonly refresh: (signal?: AbortSignal, isFresh?: boolean) => Promise<number>;
  readonly survey: () => Survey | undefined;
  /** Takes over what another process has found: a cluster lists no addresses of sealed nodes. */
  readonly recall: (earlier: Survey | undefined) => void;
};

type Options = {
  readonly configured: NodeAddress;
  readonly expectedNodes: number | undefined;
  readonly open: (node: NodeAddress) => VaultTransport;
  readonly clusterId: () => string | undefined;
  readonly responseCache: ResponseCache | undefined;
};

type State = {
  survey: Survey | undefined;
  rotation: Rotation | undefined;
  samplings: number;
  sawStandby: boolean;
  hasRecalled: boolean;
  nodes: readonly NodeAddress[];
};

type Parts = {
  readonly oneAddress: OneAddress;
  readonly source: Omit<LiveNodesOptions, "report">;
  /** The node to call in place of one that only forwards to the leader. */
  readonly asLeader: (node: VaultNode) => VaultNode;
  readonly close: () => Promise<void>;
};

const REFRESH_MS = 30_000;

/** For a single server, and for a token that may not list the nodes: each try is an audit entry. */
const RARE_REFRESH_MS = 600_000;
const CALL_MS = 1500;

/** Other clients' requests can make one sampling of a round robin miss the leader. */
const SAMPLINGS = 3;

export function createOneAddress(options: Options): Parts {
  const { configured, open } = options;
  const state: State = {
    survey: undefined,
    rotation: undefined,
    samplings: 0,
    sawStandby: false,
    hasRecalled: false,
    nodes: [configured],
  };
  const rotation = (): Rotation | undefined => state.rotation;
  const transport = repeatUntilLeader({ transport: open(configured), rotation });
  const leader = toLeader({ transport, rotation });
  const plain = createVaultNode(transport, configured.raftNodeId ?? configured.name);
  const sources = { entry: plain, list: createLister(plain, options.responseCache) };
  const forwarded = createForwardedLeader(plain);
  const readLeader: VaultNode["leader"] = async (call) => {
    const reported = await (hasPeers(state) ? plain.leader(call) : forwarded(call));
    state.sawStandby ||= reported.forwards === true;
    return reported;
  };
  const isEntry = ({ name }: Pick<NodeAddress, "name">): boolean => name === configured.name;
  return {
    oneAddress: {
      entry: () => entryOf(configured, state),
      refresh: async (signal, isFresh = false) =>
        await refresh(options, state, isFresh ? uncached(plain) : sources, {
          timeoutMs: CALL_MS,
          ...(signal && { signal }),
        }).catch((error: unknown) =>
          toFailure(error).reason === "denied" && state.samplings >= SAMPLINGS ? RARE_REFRESH_MS : REFRESH_MS,
        ),
      survey: () => state.survey,
      recall: (earlier) => {
        if (state.hasRecalled || earlier?.address !== configured.address) return;
        state.hasRecalled = true;
        adopt(configured, state, join(options.expectedNodes === 1 ? { ...earlier, peers: [] } : earlier, state.survey));
      },
    },
    source: {
      configured: [],
      discovery: {
        nodes: () => state.nodes,
        recall: (name) => (isEntry({ name }) ? configured : findRemoved(state, name)),
      },
      transportFor: (node) =>
        isEntry(node) ? { ...transport, close: async () => {} } : peerTransport(open(node), leader),
      adapt: (node) => (isEntry(node) ? { ...node, leader: readLeader } : node),
    },
    asLeader: (node) => ({ ...createVaultNode(leader, node.raftNodeId, node.pod), leader: readLeader }),
    close: async () => await transport.close(),
  };
}

function uncached(entry: VaultNode): Pick<SurveyContext, "entry" | "list"> {
  return { entry, list: async (call) => await listPeers(entry, call) };
}

function findRemoved({ survey: found }: State, name: string): NodeAddress | undefined {
  return found?.removed?.find((peer) => peer.name === name);
}

function hasPeers({ survey: found }: State): boolean {
  return found !== undefined && found.peers.length > 0;
}

function entryOf({ name }: NodeAddress, state: State): EntryAddress | undefined {
  const { survey: found, sawStandby } = state;
  const rotates = state.rotation !== undefined;
  if (found === undefined)
    return rotates || sawStandby
      ? { name, kind: rotates ? "balancer" : "unknown", rotates, hidesNodes: true }
      : undefined;
  if (found.size <= 1 && !sawStandby) return undefined;
  return { name, kind: found.self === undefined ? "balancer" : "node", rotates, hidesNodes: !hasPeers(state) };
}

async function refresh(
  options: Options,
  state: State,
  { entry, list }: Pick<SurveyContext, "entry" | "list">,
  call: CallOptions,
): Promise<number> {
  const { configured, expectedNodes, open } = options;
  const [{ clusterId }, { haEnabled }] = await Promise.all([entry.health(call), entry.leader(call)]);
  if (!haEnabled) return RARE_REFRESH_MS;
  // Another cluster must neither get our token nor supply our nodes.
  if (clusterId === undefined || clusterId !== (options.clusterId() ?? clusterId)) return REFRESH_MS;
  const isSampled = state.samplings++ >= SAMPLINGS && state.samplings % (RARE_REFRESH_MS / REFRESH_MS) !== 0;
  if (!isSampled) state.rotation ??= await detectRotation(entry, call);
  const healthAt = async (peer: NodeAddress): Promise<SysHealth | undefined> => {
    const direct = open(peer);
    const health = await readSysHealth(direct, call).catch(() => undefined);
    await direct.close();
    return health;
  };
  const rotates = state.rotation !== undefined;
  const found = await survey(
    { entry, list, clusterId, rotates, expectedNodes, healthAt },
    state.survey ?? { size: 0, peers: [] },
    call,
  );
  adopt(configured, state, found);
  return found.size > 1 || !isSampled ? REFRESH_MS : RARE_REFRESH_MS;
}

function adopt(configured: NodeAddress, state: State, found: Survey): void {
  state.survey = found;
  const { self, peers } = found;
  const own = self === undefined ? [] : [{ ...configured, raftNodeId: self }];
  const nodes =
    own.length + peers.length === 0
      ? [configured]
      : [
          ...own,
          ...peers
            .map(({ name, address }) => ({ name, address }))
            .toSorted((left, right) => left.name.localeCompare(right.name)),
        ];
  if (!isDeepStrictEqual(nodes, state.nodes)) state.nodes = nodes;
}

/** Earlier peers fill the places of those that are missing now. Nodes that this machine cannot reach stay hidden. */
function join(earlier: Survey, now: Survey | undefined): Survey {
  if (now === undefined) return earlier;
  if (now.peers.length === 0) return now.size === 1 && !now.hasRaft ? earlier : now;
  const size = now.hasRaft ? now.size : Math.max(now.size, earlier.size);
  const missing = earlier.peers.filter(
    ({ name }) => name !== now.self && now.peers.every((peer) => peer.name !== name),
  );
  const peers = [...now.peers, ...missing].slice(0, size - Number(now.self !== undefined));
  const removed = now.hasRaft ? withoutNames([...missing, ...(earlier.removed ?? [])], peers) : [];
  return { ...now, size, peers, removed };
}
