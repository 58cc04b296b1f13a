import type { VaultCluster } from "../../vault/cluster.ts";
import type { VaultNode } from "../../vault/node.ts";

/**
 * Wraps a cluster so that every change, and the opening of a credential for one, calls `authorize` right before it is
 * sent. `authorize` throws to forbid it. Checks, preconditions and probes get an `authorize` that always throws; an
 * approved call gets one that checks whether the run still wants it.
 */
export function guardCluster(cluster: VaultCluster, authorize: () => Promise<void>): VaultCluster {
  const guarded = new WeakMap<VaultNode, VaultNode>();
  // Nodes come and go. A node stays the same object while it exists, and so must its guarded copy.
  const wrap = (node: VaultNode): VaultNode => guarded.getOrInsertComputed(node, () => guardNode(node, authorize));
  return {
    ...cluster,
    get nodes() {
      return cluster.nodes.map(wrap);
    },
    node: (name) => wrap(cluster.node(name)),
    activeNode: async (options) => wrap(await cluster.activeNode(options)),
    operator: {
      ...cluster.operator,
      open: async (call, options) => {
        await authorize();
        return await cluster.operator.open(call, options);
      },
    },
  };
}

/**
 * DO NOT SPREAD `node` HERE. Every member is listed, so that a new method of `VaultNode` does not compile until it is
 * sorted into the guarded or the unguarded ones.
 */
function guardNode(node: VaultNode, authorize: () => Promise<void>): VaultNode {
  const ifAuthorized = async <T>(call: () => Promise<T>): Promise<T> => {
    await authorize();
    return await call();
  };
  return {
    change: async (change, options) => await ifAuthorized(async () => await node.change(change, options)),
    seal: async (options) => await ifAuthorized(async () => await node.seal(options)),
    streamRaftSnapshot: async (options) => await ifAuthorized(async () => await node.streamRaftSnapshot(options)),

    name: node.name,
    raftNodeId: node.raftNodeId,
    address: node.address,
    pod: node.pod,
    read: node.read,
    stream: node.stream,
    health: node.health,
    leader: node.leader,
    sealStatus: node.sealStatus,
    raftConfiguration: node.raftConfiguration,
    autopilotState: node.autopilotState,
    irrevocableLeases: node.irrevocableLeases,
    probeListener: node.probeListener,
    operateCapabilities: node.operateCapabilities,
  };
}
