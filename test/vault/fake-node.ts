import type { ListenerProbe, VaultRequest } from "../../src/vault/call.ts";
import type { VaultCluster } from "../../src/vault/cluster.ts";
import type { SysHealth, SysLeader } from "../../src/vault/endpoints/health.ts";
import type { SysSealStatus } from "../../src/vault/endpoints/seal.ts";
import { createVaultNode, type VaultNode } from "../../src/vault/node.ts";
import { unusedOperator } from "./minting/fake-operator.ts";

/** The server behind a fake node: it gives the JSON of its response (for a stream, its text or bytes), or throws. */
export type FakeServer = (request: VaultRequest, how: "request" | "stream") => Promise<FakeResponse>;
export type FakeResponse = { readonly body: unknown; readonly statusCode?: number };

export const NO_LISTENER: ListenerProbe = {
  resolveMs: undefined,
  connectMs: undefined,
  tlsMs: undefined,
  certificate: undefined,
};

/** The real node over a fake server, but for the members that a test gives. Without a server, every other call fails. */
export function fakeNode(
  name: string,
  members: Partial<VaultNode> = {},
  server: FakeServer = unexpectedCall,
): VaultNode {
  const node = createVaultNode(
    {
      nodeName: name,
      address: `http://${name}:8200`,
      request: async (request) => ({ statusCode: 200, headers: {}, text: "", ...(await server(request, "request")) }),
      stream: async (request) => ({
        headers: {},
        body: bytesOf(await server({ ...request, method: "GET" }, "stream")),
      }),
      probeListener: async () => unexpectedCall(),
      close: async () => {},
    },
    name,
  );
  // Keeps the getters of a test whose node changes while it runs.
  return Object.defineProperties(node, Object.getOwnPropertyDescriptors(members));
}

/** A cluster of these nodes that fails every call but those that a test gives. */
export function fakeClusterOf(
  name: string,
  nodes: readonly VaultNode[],
  members: Partial<VaultCluster> = {},
): VaultCluster {
  return {
    name,
    nodes,
    expectedNodes: nodes.length,
    node: unexpectedCall,
    activeNode: unexpectedCall,
    identity: unexpectedCall,
    knownIdentity: unexpectedCall,
    operator: unusedOperator,
    product: unexpectedCall,
    close: unexpectedCall,
    ...members,
  };
}

function unexpectedCall(): never {
  throw new Error("this test does not expect this call to Vault");
}

/** Text comes in pieces that end in the middle of lines, as those of a socket do. */
async function* bytesOf({ body }: FakeResponse): AsyncGenerator<Uint8Array> {
  if (typeof body !== "string") yield* body as AsyncIterable<Uint8Array>;
  else for (let at = 0; at < body.length; at += 7) yield Buffer.from(body.slice(at, at + 7));
}

/** A standby's `sys/leader` that knows of no leader, with changes. */
export function leader(changes: Partial<SysLeader> = {}): SysLeader {
  return {
    haEnabled: true,
    isSelf: false,
    activeTime: undefined,
    leaderAddress: "",
    leaderClusterAddress: "",
    raftCommittedIndex: 1,
    raftAppliedIndex: 1,
    ...changes,
  };
}

/** A standby's `sys/health`, with changes. */
export function health(changes: Partial<SysHealth> = {}): SysHealth {
  return {
    statusCode: 429,
    initialized: true,
    sealed: false,
    standby: true,
    serverTimeSeconds: 1,
    version: "2.7.2",
    clusterName: "prod",
    clusterId: "id-1",
    removedFromCluster: undefined,
    haConnectionHealthy: undefined,
    performanceStandby: undefined,
    enterprise: false,
    hasVaultOnlyKeys: false,
    ...changes,
  };
}

/** An unsealed node's `sys/seal-status`, with changes. */
export function sealStatus(changes: Partial<SysSealStatus> = {}): SysSealStatus {
  return {
    type: "shamir",
    initialized: true,
    sealed: false,
    threshold: 3,
    shares: 5,
    progress: 0,
    nonce: "",
    version: "2.6.2",
    migration: false,
    recoverySeal: false,
    storageType: "raft",
    ...changes,
  };
}
